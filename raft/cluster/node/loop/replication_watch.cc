#include "raft/cluster/node/loop/replication_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "raft/base/logger.h"
#include "raft/cluster/node/watcher.h"
#include "raft/quorum/joint.h"
#include "raft/transport/node_messages.h"

namespace raft {
namespace {

// All in election timeouts. A follower reports a slow disk after 1.
constexpr uint64_t kStallReportedTimeouts = 2;
constexpr uint64_t kStepDownTimeouts = 3;
constexpr uint64_t kNoCampaignTimeouts = 6;
constexpr uint64_t kStepDownReportedTimeouts = 10;
// Every member's links may be as bad, so each step-down doubles the next wait.
constexpr uint64_t kStepDownDoublingsMax = 5;
constexpr uint64_t kStepDownForgottenTimeouts = 1000;

}  // namespace

// Beside members of etcd, messages stay exactly as theirs.
void ReplicationWatch::ReportIn(Message& heartbeat_response) const {
  if (transport_ == nullptr || options_.old_changes) return;
  const std::optional<uint64_t> bytes =
      transport_->BulkBytesFrom(heartbeat_response.to);
  if (!bytes) return;
  HeartbeatResponseFields fields = ResponseFieldsIn(heartbeat_response);
  fields.bulk_report = *bytes + 1;
  SetFields(fields, heartbeat_response);
}

void ReplicationWatch::OnHeartbeatResponse(const Message& response) {
  if (!followers_.contains(response.from) || response.term != core().term())
    return;
  loop_state::PeerRecord& peer = health_.peers()[response.from];
  const uint64_t report = ResponseFieldsIn(response).bulk_report;
  if (std::exchange(peer.bulk_report, report) != report) peer.moved = {now_};
}

// DiskHealth watches the leader's own disk, so that counts as up to date.
Index ReplicationWatch::ReplicatedIndex() const {
  return CommittedIndex(core().tracker().voters(), [this](NodeId id) {
    return id == core().id() ? core().log().LastIndex()
                             : core().tracker().progress().Find(id)->match;
  });
}

// It is well below half of the 5 s after which a hung connection is replaced.
bool ReplicationWatch::IsMoving(const loop_state::PeerRecord& peer) const {
  uint64_t ticks = timeout() / 2;
  if (options_.tick.count() > 0)
    ticks = std::min<uint64_t>(ticks, std::chrono::seconds(1) / options_.tick);
  return peer.moved.IsWithin(ticks + options_.config.heartbeat_tick + 1, now_);
}

uint64_t ReplicationWatch::StepDownTicks() const {
  return (kStepDownTimeouts * timeout())
         << std::min(step_downs_, kStepDownDoublingsMax);
}

// With `waits`, the same entry is pending as at the last tick.
void ReplicationWatch::TickFollowers(bool waits, bool makes_snapshot) {
  const Tracker& tracker = core().tracker();
  std::erase_if(followers_, [&](const auto& one) {
    return !tracker.voters().Contains(one.first);
  });
  for (const auto& [id, progress] : tracker.progress()) {
    if (id == core().id() || !tracker.voters().Contains(id)) continue;
    loop_state::PeerRecord& peer = health_.peers()[id];
    // The report of an earlier leadership may come from another process.
    if (!followers_.contains(id)) peer.bulk_report = 0;
    Follower& follower = followers_[id];
    const bool advanced =
        std::exchange(follower.match, progress.match) < progress.match;
    if (advanced && waits) peer.moved = {now_};
    if (!waits || progress.match > replicated_) {
      follower.stalled = 0;
    } else if (IsMoving(peer) ||
               (makes_snapshot && progress.next < core().log().FirstIndex())) {
      follower.stalled -= std::min<uint64_t>(follower.stalled, 1);
    } else {
      follower.stalled = std::min(follower.stalled + 1, StepDownTicks());
    }
  }
}

// Progress of too few voters commits nothing.
uint64_t ReplicationWatch::StallOfBestQuorum() const {
  const auto health = [this](NodeId id) {
    return kUnlimited - (id == core().id() ? 0 : followers_.at(id).stalled);
  };
  return kUnlimited - CommittedIndex(core().tracker().voters(), health);
}

bool ReplicationWatch::OthersCanLead() const {
  const auto is_able = [this](NodeId id) -> uint64_t {
    return health_.IsHealthyPeer(id) && health_.peers().at(id).bulk_report != 0;
  };
  return CommittedIndex(core().tracker().voters(), is_able) == 1;
}

void ReplicationWatch::Tick(bool makes_snapshot) {
  ++now_;
  if (!SteppedDownWithin(kStepDownForgottenTimeouts)) step_downs_ = 0;
  if (core().role() != Role::kLeader) {
    followers_.clear();
    stalled_ = replaceable_ = 0;
    return;
  }
  const Index before = std::exchange(replicated_, ReplicatedIndex());
  TickFollowers(replicated_ == before && replicated_ < core().log().LastIndex(),
                makes_snapshot);
  stalled_ = StallOfBestQuorum();
  replaceable_ = stalled_ > 0 && OthersCanLead() ? replaceable_ + 1 : 0;
  if (options_.yields_when_sick &&
      std::min(stalled_, replaceable_) >= StepDownTicks())
    StepDown();
}

void ReplicationWatch::StepDown() {
  Log(options_.config.logger, LogLevel::kWarn, "stepping down, because {}",
      Problem());
  ++step_downs_;
  stepped_down_at_ = now_;
  stalled_ = 0;
  health_.MarkUnfit();
  Announce(options_.watcher, DriverInput::kCall);
  node_.StepDown();
}

bool ReplicationWatch::SteppedDownWithin(uint64_t timeouts) const {
  return step_downs_ > 0 && now_ - stepped_down_at_ < timeouts * timeout();
}

bool ReplicationWatch::DefersCampaign() const {
  return SteppedDownWithin(kNoCampaignTimeouts);
}

std::string ReplicationWatch::Problem() const {
  if (core().role() != Role::kLeader) {
    if (!SteppedDownWithin(kStepDownReportedTimeouts)) return {};
    return "this member stepped down, because its heartbeats reached the "
           "others and its entries did not: check its links, such as their MTU";
  }
  if (stalled_ < kStallReportedTimeouts * timeout()) return {};
  return fmt::format(
      "entry {} of this leader has not reached a quorum, and has made no "
      "progress for {} election timeouts or more",
      std::max(replicated_, core().log().committed()) + 1,
      kStallReportedTimeouts);
}

}  // namespace raft
