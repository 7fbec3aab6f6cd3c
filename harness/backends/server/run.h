// Run: what all parts of one simulation share.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/timeline.h"
#include "harness/backends/causes/table.h"
#include "harness/backends/node/events.h"
#include "harness/backends/server/os/heap_ledger.h"
#include "harness/backends/server/os/tcp.h"
#include "harness/backends/server/settings.h"
#include "harness/world/heap_owner.h"

namespace harness::server_sim {

using invariants::Milestone;
using raft::NodeId;

// See invariants/server_invariants.cc.
inline constexpr std::string_view kMessagesArriveOnce = "messages_arrive_once";
inline constexpr std::string_view kLossesAreReported = "losses_are_reported";
inline constexpr std::string_view kConnectionsAreManaged =
    "connections_are_managed";
inline constexpr std::string_view kResponsesAreValid = "responses_are_valid";
inline constexpr std::string_view kMembersMatchRequests =
    "members_match_requests";
inline constexpr std::string_view kProgressUnderLoad = "progress_under_load";
inline constexpr std::string_view kStalledLeadersYield =
    "stalled_leaders_yield";
inline constexpr std::string_view kHeartbeatsPassBulkData =
    "heartbeats_pass_bulk_data";

// A member's machine has the number of its id.
inline constexpr size_t kClientMachine = 0;
inline constexpr uint16_t kPeerPort = 2380;
inline constexpr uint16_t kClientPort = 2379;

// Each member runs with --allow-host and --allow-origin for these.
inline constexpr std::string_view kAllowedHost = "kv.example";
inline constexpr std::string_view kAllowedOriginHost = "app.example";

// At the first or the second address of the machine.
std::string PeerUrl(NodeId id, bool second = false);
// As in `1.250 s`.
std::string SecondsText(Micros time);

struct Run {
  explicit Run(const Settings& chosen);

  Micros now() const { return clock.now(); }
  // Returns a generator for one purpose, which no other draw disturbs.
  Random Stream(std::string_view purpose, uint64_t number = 0) const;
  // The bytes that other members have transmitted to `id`.
  uint64_t BytesTo(NodeId id);

  // Both return early after a violation. The second returns whether `done`
  // became true within `limit`.
  void Wait(Micros time);
  bool WaitUntil(Micros limit, const std::function<bool()>& done);

  // Those that are noted next get the present time.
  causes::Facts& facts();
  // The time of the facts from `age` ago on.
  causes::Facts::Time Ago(Micros age) const {
    return 1 + now() - std::min(age, now());
  }
  // Notes the fact at both ends.
  void NoteLink(NodeId a, NodeId b, causes::PeerFact fact, bool holds = true);
  // A fault strikes a member or its connections now. kNone stands for the
  // clients' machine. Each note of Timeline::Kind::kFault calls this.
  void Strike(NodeId id);
  // Reports the cost unless it has a cause. The text describes it.
  template <typename... Args>
  void Demand(causes::Cost cost, const causes::Evidence& evidence,
              fmt::format_string<Args...> format, Args&&... args) {
    if (uncaused || HasCause(cost, evidence)) return;
    ReportLast(
        evidence.node,
        WithoutCause(cost, fmt::format(format, std::forward<Args>(args)...)));
  }
  // Sets `uncaused`, unless an earlier cost has.
  void ReportLast(NodeId id, invariants::Violation violation);

  template <typename... Args>
  void Note(Timeline::Kind kind, NodeId id, fmt::format_string<Args...> format,
            Args&&... args) {
    if (kind == Timeline::Kind::kFault) Strike(id);
    if (!events.takes_notes()) return;
    const HeapOwner harness;
    timeline.events.push_back(
        {now() / kMillisecond, action, kind, id,
         fmt::format(format, std::forward<Args>(args)...)});
  }
  void Measure(std::string name, uint64_t value) {
    if (!events.violated()) measurements.push_back({std::move(name), value});
  }

  const Settings settings;
  node_sim::Events events;
  EventQueue clock;
  Tcp tcp;
  uint64_t action = 0;  // The number of the one that runs.
  HeapLedger heap;      // It counts only in a soak test.
  Timeline timeline;
  std::vector<Measurement> measurements;
  // The first cost without a cause. It is reported when the run ends, because
  // any other violation names the bug more precisely.
  std::optional<invariants::Violation> uncaused;

 private:
  causes::Facts facts_{settings.setup.total()};
};

// Calls `send` about `per_second` times a second, whatever became of earlier
// calls, until it has made `calls_max` calls or is destroyed.
class Arrivals {
 public:
  Arrivals(Run& run, std::string_view name, uint64_t per_second,
           std::function<void(Random&)> send, uint64_t calls_max = UINT64_MAX);

 private:
  Random random_;
  uint64_t calls_left_;
  Alarm alarm_;
};

}  // namespace harness::server_sim
