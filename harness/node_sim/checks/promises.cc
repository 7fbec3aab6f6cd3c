#include "harness/node_sim/checks/promises.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace harness::node_sim {

void Promises::Sent(const raft::Message& message, Events& events) {
  if (message.type == raft::MessageType::kHeartbeatResp) {
    lease_ticks_ = message.reject_hint;
    lease_term_ = message.term;
    lease_end_ = ticks_ + lease_ticks_;
  }
  // Only a campaign for a leadership transfer has a context.
  const bool campaigns = (message.type == raft::MessageType::kVote ||
                          message.type == raft::MessageType::kPreVote) &&
                         message.context.empty();
  if (campaigns && lease_ticks_ == 0 && message.term == lease_term_ + 1 &&
      ticks_ < lease_end_) {
    events.Violate("persists_before_sending", "node.lease",
                   "node {} has restarted, and campaigns {} ticks before the "
                   "end of its lease promise",
                   message.from, lease_end_ - ticks_);
  }
  const bool votes = message.type == raft::MessageType::kVoteResp;
  // An acknowledgement of index 0 only tells an old leader the term.
  const bool acknowledges =
      message.type == raft::MessageType::kAppResp && message.index > 0;
  if (!(votes || acknowledges) || message.reject || message.term < term_) {
    return;
  }
  if (message.term > term_) {
    vote_ = raft::kNone;
    acknowledged_ = 0;
  }
  term_ = message.term;
  if (votes) vote_ = message.to;
  if (acknowledges) acknowledged_ = std::max(acknowledged_, message.index);
}

void Promises::Restarted(uint64_t timeout, Events& events) {
  if (std::exchange(lease_ticks_, 0) > timeout) {
    events.Reach(invariants::Milestone::kPromiseOutlivedTimeout);
  }
}

void Promises::Check(raft::NodeId id, const raft::HardState& state,
                     const raft::Storage& log, Events& events) const {
  constexpr std::string_view kInvariant = "persists_before_sending";
  if (state.term > term_) return;
  if (state.term < term_) {
    events.Violate(kInvariant, "node.term",
                   "node {} restarts in term {}, but it responded in term {}",
                   id, state.term, term_);
  } else if (vote_ != raft::kNone && state.vote != vote_) {
    events.Violate(kInvariant, "node.vote",
                   "node {} restarts without its vote for node {} in term {}",
                   id, vote_, term_);
  } else if (log.LastIndex() < acknowledged_) {
    events.Violate(kInvariant, "node.entries",
                   "node {} restarts with a log that ends at index {}, but it "
                   "acknowledged index {} in term {}",
                   id, log.LastIndex(), acknowledged_, term_);
  }
}

}  // namespace harness::node_sim
