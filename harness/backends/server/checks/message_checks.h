// MessageChecks: compares what nodes give to their transports with what
// arrives.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "harness/backends/causes/process_observer.h"
#include "harness/backends/server/run.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace harness::server_sim {

class MessageChecks {
 public:
  explicit MessageChecks(Run& run) : run_(run) {}

  // Returns a transport for node `id` that passes all calls on to `inner`, and
  // shows them to this object and to `observer`, which outlives it. It does not
  // use `inner` when it is destroyed.
  std::unique_ptr<raft::PeerTransport> Watch(NodeId id,
                                             raft::PeerTransport& inner,
                                             causes::ProcessObserver& observer);

  // Returns a violation if a message from before `time` has neither arrived nor
  // been reported as lost, or if a snapshot has no outcome.
  std::optional<invariants::Violation> FindUnreported(Micros time) const;

  // True if node `from` has last called RemoveMember for `id`.
  bool WasRemoved(NodeId from, NodeId id) {
    return channels_[{from, id}].was_removed;
  }
  // The same for SetMember.
  bool IsMember(NodeId from, NodeId id) {
    return channels_[{from, id}].is_member;
  }
  // Of the messages so far, without pre-votes.
  raft::Term highest_term() const { return highest_term_; }
  // The number of snapshots that were begun for `id`.
  uint64_t snapshots_to(NodeId id) { return snapshots_to_[id]; }
  Micros last_heartbeat_of(NodeId id) { return last_heartbeat_[id]; }
  // The longest way of a heartbeat, a vote or a response since the last call.
  Micros TakeLongestDelay() { return std::exchange(longest_delay_, 0); }

 private:
  class Tap;
  enum class Lane : uint8_t { kSmall, kProposals, kAppends, kSnapshots };
  struct Delivery {
    uint64_t number = 0;
    Micros time = 0;
    uint64_t bytes = 0;
  };
  struct Backlog {
    uint64_t messages = 0;
    uint64_t bytes = 0;
  };
  // From one node to another. Messages are numbered as they are sent.
  struct Channel {
    bool is_member = false;
    bool was_removed = false;
    uint64_t reported = 0;       // Messages up to this one may be lost.
    uint64_t last_proposal = 0;  // That was delivered.
    uint64_t open_snapshots = 0;
    uint64_t taken_snapshots = 0;  // By the receiver, and not yet reported.
    std::map<Lane, std::vector<Delivery>> deliveries;
    // The messages that have neither arrived nor been reported as lost.
    std::map<Lane, Backlog> backlogs;
  };
  struct Sent {
    raft::Message message;
    NodeId from = raft::kNone;
    Channel* channel = nullptr;
    uint64_t number = 0;
    Micros time = 0;
    bool has_twin = false;  // An equal message was on its way meanwhile.
    bool is_reported() const { return number <= channel->reported; }
  };

  static Lane LaneOf(const raft::Message& message);
  void MarkTwins(Sent& sent, NodeId to);
  void OnSend(NodeId from, const raft::Message& message);
  // Returns null after a violation.
  Channel* OnDeliver(NodeId to, const raft::Message& message);
  void OnSnapshotEnded(NodeId from, NodeId to, bool arrived);
  void OnUnreachable(NodeId from, NodeId to);
  void CheckSize(NodeId from, const raft::Message& message);
  bool LimitsOutbox() const {
    return run_.settings.outbox_messages != 0 ||
           run_.settings.outbox_bytes != 0;
  }
  bool Overflows(const Backlog& backlog) const;
  void CheckBacklog(const Sent& sent);

  Run& run_;
  std::map<std::pair<NodeId, NodeId>, Channel> channels_;
  std::multimap<uint64_t, Sent> undelivered_;  // By a hash.
  uint64_t sent_ = 0;
  raft::Term highest_term_ = 0;
  std::map<NodeId, uint64_t> snapshots_to_;
  std::map<NodeId, Micros> last_heartbeat_;
  Micros longest_delay_ = 0;
};

}  // namespace harness::server_sim
