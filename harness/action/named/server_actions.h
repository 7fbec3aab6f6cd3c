// The faults and requests of drive=server. server_actions.cc has their tables.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/action/named/named_action.h"
#include "harness/world/named_values.h"

namespace harness::server_sim {

// The `option` of the action `fail`. Traces store these numbers.
enum class Fault : uint8_t {
  kReset = 0,
  kSilence = 1,
  kResetNext = 2,
  kSilenceNext = 3,
  kEndStream = 4,
  kHangLargeFrames = 5,
  kSlowWorker = 6,
  kSlowClient = 7,
  kStop = 8,
  kLeaderDies = 9,
  kLongValue = 10,
  kFlipBit = 11,
  kSoak = 12,
  kRevive = 13,
  kDelay = 14,
  kDelayNext = 15,
  kRequestBurst = 16,
  kFileFault = 17,
};

// The `option` of a `propose` that writes many keys, of a `read` that lists the
// members, and of a `change` that gives a member another address.
inline constexpr uint64_t kPutMany = 5;
inline constexpr uint64_t kListMembers = 1;
inline constexpr uint64_t kChangeAddress = 4;
inline constexpr uint64_t kRemoveMember = 5;  // Of a `change`.
// Further options of a `read`.
inline constexpr uint64_t kListKeys = 6;
inline constexpr uint64_t kReadStatus = 7;
inline constexpr uint64_t kReadMetrics = 8;
inline constexpr uint64_t kUseOwnKeys = 9;
inline constexpr uint64_t kSendFixed = 10;

// Returns nothing unless `action` is a `fail`. A phase ignores a fault that it
// lacks.
inline std::optional<Fault> FaultOf(const Action& action) {
  if (action.verb != Verb::kFail || action.option > UINT8_MAX)
    return std::nullopt;
  return static_cast<Fault>(action.option);
}
inline Action ActionOf(Fault fault) {
  return {.verb = Verb::kFail, .option = std::to_underlying(fault)};
}

namespace parameter {

// In the order of Purpose, SlowClient::Habit and the handler's workers.
inline constexpr auto kStreams = std::to_array<std::string_view>(
    {"messages", "appends", "snapshot_post", "other_post", "probe", "client"});
inline constexpr auto kHabits = std::to_array<std::string_view>(
    {"stops_in_head", "stops_in_body", "trickles", "reads_nothing", "pipelines",
     "closes_in_body", "ignores_refusal"});
inline constexpr auto kWorkers =
    std::to_array<std::string_view>({"read", "append", "snapshot", "apply"});
inline constexpr auto kFileEffects =
    std::to_array<std::string_view>({"error", "disk_fills", "power_cut"});
inline constexpr auto kEnds =
    std::to_array<std::string_view>({"dialling", "accepting"});
inline constexpr auto kEndings =
    std::to_array<std::string_view>({"kill", "power_cut"});
inline constexpr auto kMembers =
    std::to_array<std::string_view>({"follower", "leader"});

constexpr Parameter Choice(std::string_view name, uint64_t Action::* field,
                           std::span<const std::string_view> choices) {
  return {.name = name, .field = field, .choices = choices};
}
// One of 2 choices, in a bit of `nth`.
constexpr Parameter Flag(std::string_view name, uint64_t bit,
                         std::span<const std::string_view> choices = kOffOn) {
  return {name, &Action::nth, bit, 2, 0, choices};
}

inline constexpr Parameter kPeer = {"peer", &Action::peer};
inline constexpr Parameter kWaitMs = {"ms", &Action::option};
inline constexpr Parameter kKey = {"key", &Action::key};
inline constexpr Parameter kValueBytes = {"value_bytes", &Action::index};
inline constexpr Parameter kHeadBytes = {"head_bytes", &Action::index};
inline constexpr Parameter kMember = {"member", &Action::peer};
inline constexpr std::array<std::string_view, 3> kRanges = {"all", "prefix",
                                                            "after"};
inline constexpr Parameter kRange = Choice("range", &Action::nth, kRanges);
inline constexpr Parameter kLimit = {"limit", &Action::index};
inline constexpr Parameter kRepeats = {"repeats", &Action::nth};
inline constexpr Parameter kForce = Flag("force", 1);
inline constexpr Parameter kRequests = {"requests", &Action::nth};
inline constexpr Parameter kScript = {"script", &Action::key};
inline constexpr Parameter kLastsMs = {"ms", &Action::term};

inline constexpr Parameter kStream = Choice("stream", &Action::key, kStreams);
inline constexpr Parameter kAfterBytes = {"after_bytes", &Action::index};
inline constexpr Parameter kResetAfterMs = {"reset_after_ms", &Action::term};
inline constexpr Parameter kEnd = Flag("end", 1, kEnds);
inline constexpr Parameter kConnection = {"connection", &Action::nth, 2};
inline constexpr Parameter kBit = {"bit", &Action::nth, 1, 8};
inline constexpr Parameter kBitConnection = {"connection", &Action::nth, 8};
inline constexpr Parameter kFirstPasses = Flag("first_packet_passes", 1);
inline constexpr Parameter kWorker = Choice("worker", &Action::key, kWorkers);
inline constexpr Parameter kRoundMs = {"round_ms", &Action::index};
inline constexpr Parameter kHabit = Choice("habit", &Action::key, kHabits);
inline constexpr Parameter kFileEffect =
    Choice("effect", &Action::term, kFileEffects);
inline constexpr Parameter kNthCall = {"nth", &Action::nth, 1, 0, 1};
inline constexpr Parameter kFreeBytes = {"free_bytes", &Action::option};

inline constexpr Parameter kFollower = {"follower", &Action::key};
inline constexpr Parameter kDownMs = {"down_ms", &Action::option};
inline constexpr Parameter kOutage = Choice("outage", &Action::nth, kOffOn);
inline constexpr Parameter kEnding = Flag("by", 1, kEndings);
inline constexpr Parameter kPutAt = Flag("at", 1, kMembers);
inline constexpr Parameter kFollowerDies = Flag("follower_dies", 2);
inline constexpr Parameter kStreamsReset = Flag("streams_reset", 4);

// For one draw of all of a fault's flags, its bit and its connection.
inline constexpr Parameter kVariant = {"", &Action::nth};

}  // namespace parameter

const ActionTable& FaultPhaseActions();
const ActionTable& LoadPhaseActions();
const ActionTable& SoakPhaseActions();

}  // namespace harness::server_sim
