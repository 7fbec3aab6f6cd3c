// What an invariant sees beside the nodes: what the harness did, how it settled
// them, and what clients were told.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/types.h"

namespace invariants {

// What the harness itself did, for the milestones.
enum class Event : uint8_t {
  kReadRefused,          // A node that knows no leader refused a read.
  kProposalDropped,      // A node refused a proposal.
  kUnsyncedLost,         // A crash took what was not synced.
  kDiskFailed,           // A write failed.
  kChangeRefused,        // A membership change was made before, or overtaken.
  kRepeatedCommand,      // A command came a second time.
  kSnapshotReported,     // A leader heard that its snapshot did not arrive.
  kCampaignForced,       // A node was told to campaign, and did.
  kUnreachableReported,  // A leader heard that a message was lost.
  kLeaderForgotten,      // A follower forgot its leader.
  kSegmentCut,           // A log went on in a new file.
  kDiskFull,             // A write failed for want of space.
  kKillSurvived,         // A node started from what a killed one had written.
  kTailCut,              // It cut off what a power cut had torn.
  kOlderSnapshotServed,  // The newest one was not recorded.
  kReplicationResumed,   // A leader sent something because a read had ended.
};

// How a settle phase ended.
struct Settled {
  uint64_t rounds = 0;  // In each of which every node ticked once.
  uint64_t bound = 0;   // How many it could have had.
  std::string missing;  // One line; empty if all that is demanded was there.
  std::string key = {};  // The Violation::key for `missing`.
};

// A client's call that was answered in this step.
struct Answer {
  uint64_t client = 0;
  uint64_t sequence = 0;
  bool is_read = false;
  // What the answer rests on: for a write, the index of its entry; for a read,
  // how far the state machine that answered had applied the log.
  raft::Index index = 0;
};

// A read request. A client's retries of a read are equal to it.
struct ReadId {
  raft::NodeId origin = raft::kNone;  // The node that the client asked.
  uint64_t client = 0;
  uint64_t sequence = 0;
  friend bool operator==(const ReadId&, const ReadId&) = default;
};

// What happened to reads on a node in one step.
struct ReadActivity {
  std::optional<ReadId> requested;  // By a client, or by a follower.
  std::optional<ReadId> granted;    // By a delivered MsgReadIndexResp.
  std::vector<ReadId> confirmed;    // To the application, or to a follower.
  uint64_t echo = 0;  // The hash of a delivered heartbeat response's context.
};

// How much of something a node holds, at a moment when the limit must be met.
struct Resource {
  std::string_view key;   // For Violation::key.
  std::string_view name;  // A plural noun.
  uint64_t used = 0;
  uint64_t limit = 0;
};

}  // namespace invariants
