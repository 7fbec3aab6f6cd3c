// The protocol's names for the values of enumerations.
#pragma once

#include <array>
#include <string_view>

#include "raft/types.h"

namespace harness::subject {

// Each list is in the order of its enumeration.
inline constexpr auto kRequestNames = std::to_array<std::string_view>(
    {"begin", "start", "stop", "tick", "deliver", "call", "read", "flushed",
     "compact", "change", "transfer", "link", "fail", "lost", "stacks"});
inline constexpr auto kEventNames = std::to_array<std::string_view>(
    {"send", "apply", "restore", "answer", "refuse", "panic", "write", "sync",
     "flush", "storage_error", "abort", "shutdown", "note", "violation"});
inline constexpr auto kRoleNames = std::to_array<std::string_view>(
    {"follower", "candidate", "leader", "pre_candidate"});
inline constexpr auto kChangeNames =
    std::to_array<std::string_view>({"voter", "remove", "learner"});
inline constexpr auto kNetworkNames =
    std::to_array<std::string_view>({"datagrams", "calls", "connections"});
inline constexpr auto kAppliesNames =
    std::to_array<std::string_view>({"at_most_once", "at_least_once"});

// The labels `kind`, and the message types that stand for them in traces.
inline constexpr auto kMessageKindNames = std::to_array<std::string_view>(
    {"append", "append_reply", "heartbeat", "heartbeat_reply", "vote",
     "vote_reply", "pre_vote", "pre_vote_reply", "read", "read_reply",
     "snapshot", "timeout_now", "other"});
inline constexpr auto kMessageKindTypes = std::to_array<raft::MessageType>(
    {raft::MessageType::kApp, raft::MessageType::kAppResp,
     raft::MessageType::kHeartbeat, raft::MessageType::kHeartbeatResp,
     raft::MessageType::kVote, raft::MessageType::kVoteResp,
     raft::MessageType::kPreVote, raft::MessageType::kPreVoteResp,
     raft::MessageType::kReadIndex, raft::MessageType::kReadIndexResp,
     raft::MessageType::kSnap, raft::MessageType::kTimeoutNow,
     raft::MessageType::kProp});

// Returns the name of `value` in one of the lists above.
template <typename Names, typename Enum>
constexpr std::string_view NameIn(const Names& names, Enum value) {
  return names[static_cast<size_t>(value)];
}

}  // namespace harness::subject
