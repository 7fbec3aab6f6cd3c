#include "raft/cluster/node/loop/snapshot_schedule.h"

#include <algorithm>

#include "raft/base/check.h"

namespace raft {
namespace {

bool Names(const ConfState& members, NodeId id) {
  const auto has = [id](const IdList& ids) {
    return std::find(ids.begin(), ids.end(), id) != ids.end();
  };
  return has(members.voters) || has(members.learners) ||
         has(members.voters_outgoing);
}

// True if the newest snapshot of `log` does.
bool NamesAll(const Storage& log, const ConfState& members) {
  const Result<InitialState> begin = log.Load();
  const auto named = [&](NodeId id) {
    return begin.has_value() && Names(begin->conf_state, id);
  };
  return std::ranges::all_of(members.voters, named) &&
         std::ranges::all_of(members.learners, named);
}

}  // namespace

void SnapshotSchedule::OnApplied(const Batch& batch) {
  applied_sizes_.Add(batch.entries);
  // Who joins has nothing: where the log has lost its beginning it needs a
  // snapshot, and one that names it.
  snapshot_wanted_ |= batch.change && loop_.core().role() == Role::kLeader &&
                      loop_.log.view().FirstIndex() > 1 &&
                      !NamesAll(loop_.log.view(), batch.members);
}

void SnapshotSchedule::OnRestore(Index index, uint64_t bytes) {
  RAFT_CHECK(index > snapshot_,
             "the snapshot at index {} is not newer than the one at {}", index,
             snapshot_);
  snapshot_ = index;
  snapshot_bytes_ = bytes;
  applied_sizes_.DropThrough(snapshot_);
}

void SnapshotSchedule::OnContact(NodeId peer) {
  contacts_[peer].awaited_until =
      loop_.now + 2 * loop_.options.config.election_tick;
}

// A peer that a snapshot does not name would ignore it, and get it again for
// ever. It waits for a new one.
bool SnapshotSchedule::MaySend(const Message& message) {
  RAFT_CHECK(message.snapshot != nullptr,
             "MsgSnap to node {:x} has no snapshot", message.to);
  if (!Names(message.snapshot->conf_state, message.to)) {
    unnamed_.push_back(message.to);
    return false;
  }
  contacts_[message.to].snapshot = message.snapshot->index;
  ++counts_.sent;
  return true;
}

void SnapshotSchedule::ReportUnnamed() {
  for (const NodeId id : std::exchange(unnamed_, {})) {
    snapshot_wanted_ = true;
    Announce(loop_.options.watcher, DriverInput::kCall);
    loop_.driver.node().ReportSnapshot(id, SnapshotStatus::kFailed);
  }
}

// By default the log between two snapshots is as large as a snapshot, so each
// byte of log costs one byte of snapshot whatever the size of the state.
bool SnapshotSchedule::IsSnapshotDue() const {
  const Index applied = loop_.driver.applied();
  const Index last = std::max(snapshot_, tried_);
  if (loop_.options.snapshot_every == 0 || applied <= last) return false;
  if (loop_.log.low_on_space() &&
      loop_.now >= tried_tick_ + loop_.options.config.election_tick) {
    return true;
  }
  if (loop_.options.snapshot_every != kSnapshotAutomatically) {
    return applied - last >= loop_.options.snapshot_every;
  }
  const bool last_failed = tried_ > snapshot_;
  return applied_sizes_.BytesAfter(last) >=
         std::max(loop_.options.snapshot_log_bytes_min,
                  last_failed ? snapshot_bytes_ / 8 : snapshot_bytes_);
}

bool SnapshotSchedule::IsReady() const {
  return !making_snapshot_ && !apply_.restoring() &&
         loop_.driver.applied() > snapshot_ &&
         (snapshot_wanted_ || IsSnapshotDue());
}

void SnapshotSchedule::Make(uint64_t bytes_max) {
  const Index applied = loop_.driver.applied();
  making_snapshot_ = true;
  taking_picture_ = true;
  making_wanted_ = std::exchange(snapshot_wanted_, false);
  tried_ = applied;
  tried_tick_ = loop_.now;
  apply_.queue().Post([this, bytes_max] {
    if (apply_.applier().failed()) return;
    PictureAt taken = apply_.applier().TakePicture();
    loop_.workers.loop.Post([this] { taking_picture_ = false; });
    loop_.workers.pictures.Post([this, bytes_max, taken = std::move(taken)] {
      auto saved = SavePicture(loop_.log, taken, bytes_max);
      loop_.workers.loop.Post(
          [this, saved = std::move(saved)] { Saved(saved); });
    });
  });
}

void SnapshotSchedule::Saved(const Result<SavedSnapshot>& saved) {
  RAFT_CHECK(making_snapshot_, "snapshot saved with none in progress");
  making_snapshot_ = false;
  making_wanted_ = false;
  if (!loop_.stopped) on_saved_(saved);
  if (loop_.stopped) return;
  ++(saved ? counts_.saved : counts_.failed);
  // The leader's snapshot has overtaken this one. The log removes its file.
  if (saved && saved->snapshot->index < snapshot_) {
    loop_.log.Compact(saved->snapshot, kUnlimited);
  }
  if (!saved || saved->snapshot->index <= snapshot_) return;
  RAFT_CHECK(saved->snapshot->index <= loop_.driver.applied(),
             "snapshot index {} exceeds applied index {}",
             saved->snapshot->index, loop_.driver.applied());
  snapshot_ = saved->snapshot->index;
  snapshot_bytes_ = saved->data_bytes;
  loop_.log.Compact(saved->snapshot, LogToKeep(snapshot_));
  applied_sizes_.DropThrough(loop_.log.view().FirstIndex() - 1);
}

// Who is being brought up to date must find what follows on what it has, or
// will have when its snapshot has arrived; else the next snapshot would
// overtake that one, for ever. And the node itself looks at the entries that it
// does not know to be applied: it hears of whole messages only (raft/driver.h).
uint64_t SnapshotSchedule::LogToKeep(Index end) const {
  Index first =
      std::max(end + 1 - std::min(end, loop_.options.log_kept),
               applied_sizes_.FirstWithin(end, loop_.options.log_kept_bytes));
  if (loop_.core().role() == Role::kLeader) {
    for (const auto& [id, contact] : contacts_) {
      const Progress* const progress =
          loop_.core().tracker().progress().Find(id);
      if (progress == nullptr || loop_.now >= contact.awaited_until) continue;
      const Index has = std::max(progress->match, contact.snapshot);
      if (has + 1 >= loop_.log.view().FirstIndex())
        first = std::min(first, has + 1);
    }
  }
  const uint64_t bytes_max =
      loop_.log.low_on_space()
          ? 0
          : std::max(loop_.options.log_kept_bytes_max, 2 * snapshot_bytes_);
  first = std::max(first, applied_sizes_.FirstWithin(end, bytes_max));
  RAFT_CHECK(first > 0 && first <= end + 1,
             "first log index {} does not fit the snapshot at {}", first, end);
  const Index applied = std::min(loop_.core().log().applied(), end);
  return std::max(std::min(end + 1 - first, loop_.options.log_kept_max),
                  end - applied);
}

}  // namespace raft
