#include "raft/cluster/node/loop/disk_health.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "raft/base/logger.h"
#include "raft/quorum/joint.h"
#include "raft/tracker/progress.h"
#include "raft/transport/node_messages.h"

namespace raft {
namespace {

// All in election timeouts. A member is stalled later than it is slow, so that
// leadership does not move between disks that are about equally slow.
constexpr uint64_t kSlowTimeouts = 1;
constexpr uint64_t kStalledTimeouts = 3;
constexpr uint64_t kUnfitTimeouts = 10;
constexpr uint64_t kHungTimeouts = 10;
// An unfit member may be the only one whose log can win an election, or all
// members may be unfit. The healthy ones have campaigned by this time.
constexpr uint64_t kUnfitCampaignTimeouts = 2;
// A leader accepts no proposals during a transfer, so it repeats failed ones
// ever less often, at most this many doublings apart.
constexpr uint64_t kBackoffDoublingsMax = 5;

}  // namespace

bool DiskHealth::HasWriteOlderThan(uint64_t timeouts) const {
  return !write_ticks_.empty() &&
         (now_ - write_ticks_.front()) > timeouts * timeout();
}

bool DiskHealth::IsStalled() const {
  return HasWriteOlderThan(kStalledTimeouts);
}

void DiskHealth::OnApplyProgress(const ApplyProgress& progress) {
  const bool waits = progress.expected && progress == apply_;
  apply_ticks_ = waits ? apply_ticks_ + 1 : 0;
  apply_ = progress;
}

// A follower may take as long as it needs to restore a snapshot.
bool DiskHealth::IsApplyStalled() const {
  if (apply_.restoring && core().role() != Role::kLeader) return false;
  return apply_ticks_ >= kStalledTimeouts * timeout();
}

void DiskHealth::OnWantedSnapshot(bool saved) {
  ++snapshot_failures_;
  if (saved) snapshot_failures_ = snapshot_yields_ = 0;
}

// A follower cannot tell whether a snapshot would fit on its disk. In case none
// has the room, a member tries twice as long in each leadership.
bool DiskHealth::CannotSnapshot() const {
  constexpr uint64_t kFailuresMax = 8;
  return (snapshot_failures_ >> snapshot_yields_) >= kFailuresMax;
}

DiskHealth::Condition DiskHealth::OwnCondition() const {
  if (!options_.yields_when_sick) return Condition::kHealthy;
  if (HasWriteOlderThan(kSlowTimeouts)) return Condition::kSlow;
  if (apply_ticks_ >= kSlowTimeouts * timeout()) return Condition::kUnfit;
  return now_ < unfit_until_ ? Condition::kUnfit : Condition::kHealthy;
}

// A hung disk is not measured again after writes have used up its room.
bool DiskHealth::IsLowOnSpace() const {
  return log_.low_on_space() || log_.room().until_low == 0;
}

uint64_t DiskHealth::OwnReport() const {
  const bool is_stalled = options_.yields_when_sick && IsApplyStalled();
  return std::to_underlying(OwnCondition()) |
         (IsLowOnSpace() ? MemberCondition::kLowOnSpace : 0) |
         (is_stalled ? MemberCondition::kApplyStalled : 0);
}

// Beside members of etcd, messages stay exactly as theirs.
void DiskHealth::ReportIn(Message& heartbeat_response) const {
  if (options_.old_changes) return;
  HeartbeatResponseFields fields = ResponseFieldsIn(heartbeat_response);
  fields.condition = OwnReport();
  fields.applied = apply_.applied;
  SetFields(fields, heartbeat_response);
}

void DiskHealth::ReportInVote(Message& vote) const {
  if (!options_.old_changes) AddConditionToVote(OwnReport(), vote);
}

void DiskHealth::OnVote(const Message& vote) {
  if (vote.term != core().term() ||
      core().tracker().progress().Find(vote.from) == nullptr) {
    return;
  }
  loop_state::PeerRecord& peer = peers()[vote.from];
  peer.reported = {now_};
  peer.condition = ConditionInVote(vote);
}

void DiskHealth::OnHeartbeatResponse(const Message& response) {
  if (core().role() != Role::kLeader || response.term != core().term() ||
      core().tracker().progress().Find(response.from) == nullptr) {
    return;
  }
  loop_state::PeerRecord& peer = peers()[response.from];
  peer.reported = {now_};
  const HeartbeatResponseFields fields = ResponseFieldsIn(response);
  peer.condition = fields.condition;
  peer.applied = fields.applied;
}

std::optional<uint64_t> DiskHealth::ReportOf(NodeId id) const {
  const auto peer = peers().find(id);
  if (peer == peers().end() ||
      !peer->second.reported.IsWithin(timeout() + 1, now_))
    return std::nullopt;
  return peer->second.condition;
}

// A later version may have more conditions.
bool DiskHealth::IsSick(NodeId id) const {
  const uint64_t report =
      id == core().id() ? OwnReport() : ReportOf(id).value_or(0);
  return report > MemberCondition::kUnfit;
}

IdList DiskHealth::VotersLowOnSpace() const {
  IdList ids;
  for (const auto& [id, peer] : peers()) {
    if ((peer.condition & MemberCondition::kLowOnSpace) != 0 &&
        core().tracker().voters().Contains(id)) {
      ids.push_back(id);
    }
  }
  return ids;
}

bool DiskHealth::QuorumLacksSpace() const {
  if (core().role() != Role::kLeader || VotersLowOnSpace().empty())
    return false;
  // The space on a hung disk is of no use.
  constexpr uint64_t kCannotStore =
      MemberCondition::kLowOnSpace | MemberCondition::kSlow;
  const auto has_space = [this](NodeId id) -> uint64_t {
    const std::optional<uint64_t> report =
        id == core().id() ? OwnReport() : ReportOf(id);
    return report && (*report & kCannotStore) == 0;
  };
  return CommittedIndex(core().tracker().voters(), has_space) != 1;
}

std::string DiskHealth::SpaceProblem() const {
  if (!QuorumLacksSpace()) return {};
  return fmt::format(
      "no quorum has free disk space; the voters that are low on it: {}",
      fmt::join(VotersLowOnSpace(), ", "));
}

void DiskHealth::Tick() {
  ++now_;
  const bool is_low =
      IsLowOnSpace() || now_ < no_room_until_ || CannotSnapshot();
  if (core().role() != Role::kLeader) {
    if (CannotSnapshot()) ++snapshot_yields_;
    snapshot_failures_ = 0;
  }
  full_ticks_ = is_low ? full_ticks_ + 1 : 0;
  if (full_ticks_ > 0 || HasWriteOlderThan(kSlowTimeouts)) {
    MarkUnfit();
  }
  const bool leads = core().role() == Role::kLeader;
  const bool is_sick = IsStalled() || IsFull() || IsApplyStalled();
  if (leads && options_.yields_when_sick && is_sick) {
    TransferLeadership();
  } else {
    attempts_ = 0;
    tried_in_.clear();
  }
}

uint64_t DiskHealth::TimeoutsBeforeCampaign() const {
  const Condition condition = OwnCondition();
  // A slow member would depose a leader, and could not store its own vote.
  if (condition == Condition::kSlow) return kUnlimited;
  const bool defers =
      condition == Condition::kUnfit && !core().tracker().IsSingleton();
  return defers ? kUnfitCampaignTimeouts : 1;
}

// The other voters must be able to elect the successor without this member.
// Voters take turns: a change that this member has not applied may have removed
// all but one of them.
//
// A leader that has hung for long also counts the voters that it does not hear.
// They may reach the successor, whom its heartbeats keep from campaigning or
// voting. If only its state machine hangs, it can vote itself. A full leader
// does not take that risk: it commits deletes, and as a follower that is needed
// for the quorum it would use up its reserve.
NodeId DiskHealth::Successor() const {
  const Tracker& tracker = core().tracker();
  const bool hangs = HasWriteOlderThan(kHungTimeouts) ||
                     apply_ticks_ > kHungTimeouts * timeout();
  const auto can_vote = [&](NodeId id) -> uint64_t {
    if (id == core().id()) return hangs && OwnCondition() != Condition::kSlow;
    const std::optional<uint64_t> report = ReportOf(id);
    return report ? (*report & MemberCondition::kSlow) == 0 : hangs;
  };
  if (CommittedIndex(tracker.voters(), can_vote) != 1) return kNone;
  // A member of etcd reports nothing, but it has to show a faster disk as well,
  // unless the stalled write has no entries.
  const Progress* const own = tracker.progress().Find(core().id());
  const Index match_min =
      IsStalled() && own != nullptr
          ? std::min(own->match + 1, core().log().LastIndex())
          : 0;
  // The entry itself may take that long, on every member.
  const Index applied_min =
      IsStalled() || IsFull()
          ? 0
          : std::min(apply_.applied + 1, core().log().committed());
  NodeId best = kNone;
  std::pair<uint64_t, Index> best_rank;
  for (const auto& [id, peer] : peers()) {
    const Progress* const progress = tracker.progress().Find(id);
    if (!IsHealthyPeer(id) || !tracker.voters().Contains(id) ||
        progress == nullptr || progress->state != ProgressState::kReplicate ||
        progress->match < match_min || peer.applied < applied_min) {
      continue;
    }
    const auto tried = tried_in_.find(id);
    const std::pair rank(
        tried == tried_in_.end() ? attempts_ : attempts_ - tried->second,
        progress->match);
    if (best != kNone && rank <= best_rank) continue;
    best = id;
    best_rank = rank;
  }
  return best;
}

void DiskHealth::TransferLeadership() {
  if (core().lead_transferee() != kNone ||
      (attempts_ > 0 && now_ < next_attempt_)) {
    return;
  }
  const NodeId successor = Successor();
  if (successor == kNone) return;
  Log(options_.config.logger, LogLevel::kWarn,
      "transferring leadership to member {}, because {}", successor, Problem());
  // A successor with equally slow flushes must not pass the leadership back.
  MarkUnfit();
  tried_in_[successor] = ++attempts_;
  next_attempt_ =
      now_ + (timeout() << std::min(attempts_, kBackoffDoublingsMax));
  Announce(options_.watcher, DriverInput::kCall);
  node_.TransferLeader(successor);
}

std::string DiskHealth::Problem() const {
  if (IsStalled()) {
    return fmt::format(
        "the disk of this member has not completed a write for more than {} "
        "election timeouts",
        kStalledTimeouts);
  }
  if (IsFull()) return "the disk of this member is nearly full";
  if (!IsApplyStalled()) return {};
  return fmt::format(
      "the state machine of this member has made no progress after entry {} "
      "for more than {} election timeouts",
      apply_.applied, kStalledTimeouts);
}

void DiskHealth::MarkUnfit() {
  unfit_until_ = now_ + (kUnfitTimeouts * timeout());
}

bool DiskHealth::IsHealthyPeer(NodeId id) const { return ReportOf(id) == 0U; }

std::vector<NodeId> DiskHealth::SickPeers() const {
  std::vector<NodeId> ids;
  for (const auto& [id, peer] : peers()) {
    if (ReportOf(id).value_or(0) != 0) ids.push_back(id);
  }
  return ids;
}

}  // namespace raft
