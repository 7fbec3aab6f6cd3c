// DiskHealth: notices that a member's disk is stalled or full, or that its
// state machine hangs, and keeps such a member from leading while another can
// (docs/operations.md, "A sick member").
//
// Members report their MemberCondition in their votes, and with their applied
// index in their HeartbeatResponseFields.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/loop_state.h"
#include "raft/cluster/node/node_options.h"
#include "raft/raw_node.h"
#include "raft/types.h"

namespace raft {

// What a state machine has done so far.
struct ApplyProgress {
  Index applied = 0;
  uint64_t queries = 0;
  bool expected = false;  // It has more to do.
  bool restoring = false;
  friend bool operator==(const ApplyProgress&, const ApplyProgress&) = default;
};

// Belongs to the node's loop.
class DiskHealth {
 public:
  // The references outlive it.
  DiskHealth(const NodeOptions& options, RawNode& node, const LogStore& log,
             std::shared_ptr<loop_state::PeerRecords> peers =
                 std::make_shared<loop_state::PeerRecords>())
      : options_(options), node_(node), log_(log), peers_(std::move(peers)) {}

  loop_state::PeerRecords& peers() const { return *peers_; }

  // Writes become durable in the order in which they began.
  void OnWriteBegan() { write_ticks_.push_back(now_); }
  void OnWriteDurable() { write_ticks_.pop_front(); }
  // A command was refused, and it would not have fitted on the disk.
  void OnNoRoom() { no_room_until_ = now_ + (2 * timeout()); }
  // A snapshot that a peer waits for was saved, or has met an I/O error.
  void OnWantedSnapshot(bool saved);

  void ReportIn(Message& heartbeat_response) const;
  void OnHeartbeatResponse(const Message& response);
  void ReportInVote(Message& vote) const;
  void OnVote(const Message& vote);

  // Both are called before each tick of the core.
  void OnApplyProgress(const ApplyProgress& progress);
  void Tick();
  // For CampaignTimer::Tick.
  uint64_t TimeoutsBeforeCampaign() const;

  // Empty unless this member is sick.
  std::string Problem() const;
  bool HasSickDisk() const { return IsStalled() || IsFull(); }
  bool IsApplyStalled() const;
  // On a leader, the peers that have reported that they should not lead.
  std::vector<NodeId> SickPeers() const;
  // True if `id` has reported good health within the last election timeout.
  bool IsHealthyPeer(NodeId id) const;
  // True if `id` has reported anything within that time.
  bool HasResponded(NodeId id) const { return ReportOf(id).has_value(); }
  // True if the member, which may be this one, is slow, low on space or stalled
  // now. One that was so only lately is not.
  bool IsSick(NodeId id) const;
  // True on a leader if a voter has last reported low space, and the responding
  // voters that are neither low nor slow are no quorum. Writes would then fill
  // the disks of members that the cluster needs.
  bool QuorumLacksSpace() const;
  // Empty unless that is so.
  std::string SpaceProblem() const;
  // For a while, this member reports that it should not lead.
  void MarkUnfit();

 private:
  // The values are those of MemberCondition.
  enum class Condition : uint8_t {
    kHealthy = 0,
    kUnfit =
        1,      // It can vote, but was lately slow or full, or applies nothing.
    kSlow = 2,  // A write has taken an election timeout, and is not done.
  };

  const Raft& core() const { return node_.core(); }
  uint64_t timeout() const { return options_.config.election_tick; }
  bool HasWriteOlderThan(uint64_t timeouts) const;
  bool IsStalled() const;
  bool IsFull() const { return full_ticks_ > timeout(); }
  bool CannotSnapshot() const;
  Condition OwnCondition() const;
  bool IsLowOnSpace() const;
  uint64_t OwnReport() const;
  // The MemberCondition that `id` has reported within the last election
  // timeout.
  std::optional<uint64_t> ReportOf(NodeId id) const;
  IdList VotersLowOnSpace() const;
  NodeId Successor() const;
  void TransferLeadership();

  const NodeOptions& options_;
  RawNode& node_;
  const LogStore& log_;
  std::shared_ptr<loop_state::PeerRecords> peers_;
  uint64_t now_ = 0;                  // All times are in ticks.
  std::deque<uint64_t> write_ticks_;  // When each pending write began.
  uint64_t full_ticks_ = 0;           // For how long space has been low.
  ApplyProgress apply_;
  uint64_t apply_ticks_ = 0;  // For how long progress has been expected.
  uint64_t no_room_until_ = 0;
  uint64_t unfit_until_ = 0;
  uint64_t snapshot_failures_ = 0;  // In a row, as leader.
  uint64_t snapshot_yields_ = 0;    // Leaderships that ended with too many.
  // Of transfers since this member was last healthy or a follower.
  uint64_t attempts_ = 0;
  uint64_t next_attempt_ = 0;
  std::map<NodeId, uint64_t> tried_in_;  // Each successor's last attempt.
};

}  // namespace raft
