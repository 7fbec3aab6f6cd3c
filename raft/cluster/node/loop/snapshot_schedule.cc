#include "raft/cluster/node/loop/snapshot_schedule.h"

#include <algorithm>
#include <optional>
#include <string>

#include "raft/base/check.h"
#include "raft/base/logger.h"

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
  if (loop_.state_on_disk()) return AdvanceCheckpoint(batch);
  // Who joins has nothing: where the log has lost its beginning it needs a
  // snapshot, and one that names it.
  snapshot_wanted_ |= batch.change && loop_.core().role() == Role::kLeader &&
                      loop_.log.view().FirstIndex() > 1 &&
                      !NamesAll(loop_.log.view(), batch.members);
}

// A checkpoint ends just before the last entry that the state machine has seen.
void SnapshotSchedule::AdvanceCheckpoint(const Batch& batch) {
  const std::vector<Entry>& entries = batch.entries;
  if (entries.empty()) return;
  size_t seen = entries.size();
  while (seen > 0 && !ReachesStateMachine(entries[seen - 1])) --seen;
  if (seen == 1) {
    checkpoint_.place = applied_;
    checkpoint_.members = applied_members_;
  } else if (seen > 1) {
    checkpoint_.place = {entries[seen - 2].term, entries[seen - 2].index};
    checkpoint_.members = batch.members;
  }
  applied_ = {entries.back().term, entries.back().index};
  applied_members_ = batch.members;
}

void SnapshotSchedule::OnRestore(Index index, uint64_t bytes) {
  RAFT_CHECK(index > snapshot_,
             "the snapshot at index {} is not newer than the one at {}", index,
             snapshot_);
  newest_is_checkpoint_ = snapshot_ == 0 && loop_.durable.from_checkpoint;
  snapshot_ = index;
  newest_is_damaged_ = false;
  snapshot_bytes_ = bytes;
  applied_sizes_.DropThrough(snapshot_);
}

void SnapshotSchedule::OnDamaged(const Error& error) {
  if (std::exchange(newest_is_damaged_, true)) return;
  Log(loop_.options.config.logger, LogLevel::kWarn,
      "{}. This member makes a new snapshot; check its disk", error.Text());
}

void SnapshotSchedule::Tick() {
  retention_.Tick();
  if (loop_.core().role() != Role::kLeader) failures_ = {};
  reports_failure_ = failures_.count > 0 && retention_.PeerNeedsSnapshot();
  problem_ = reports_failure_ ? failures_.last : retention_.Problem();
}

// Each attempt serializes the whole state. I/O errors are retried sooner,
// because DiskHealth gives up the leadership after 8 of them or more.
void SnapshotSchedule::BackOff(const Error& error) {
  constexpr uint64_t kQuickAttempts = 8;
  constexpr uint64_t kDoublingsMax = 6;
  const uint64_t timeout = loop_.options.config.election_tick;
  uint64_t ticks = timeout << std::min(failures_.count++, kDoublingsMax);
  if (error.code == ErrorCode::kIo) {
    ticks = std::min(ticks, failures_.count / kQuickAttempts * timeout / 2);
  }
  failures_.retry_tick = loop_.now + ticks;
  failures_.last = error.Text();
  if (ticks > 0) snapshot_wanted_ = false;
}

// A peer that a snapshot does not name would ignore it, and get it again for
// ever. It waits for a new one, as does a peer that would get a checkpoint or
// a damaged file.
bool SnapshotSchedule::MaySend(const Message& message) {
  RAFT_CHECK(message.snapshot != nullptr,
             "MsgSnap to node {:x} has no snapshot", message.to);
  const bool may_be_checkpoint =
      loop_.state_on_disk() &&
      (newest_is_checkpoint_ || message.snapshot->index != snapshot_);
  if (may_be_checkpoint || newest_is_damaged_ ||
      !Names(message.snapshot->conf_state, message.to)) {
    unnamed_.push_back(message.to);
    return false;
  }
  retention_.OnSnapshotSent(message.to, message.snapshot->index);
  ++counts_.sent;
  return true;
}

void SnapshotSchedule::ReportUnnamed() {
  for (const NodeId id : std::exchange(unnamed_, {})) {
    snapshot_wanted_ |= loop_.now >= failures_.retry_tick;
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

bool SnapshotSchedule::IsRequested() const {
  return !requests_.empty() && requests_.rbegin()->second > snapshot_;
}

void SnapshotSchedule::EndRequests() {
  std::erase_if(requests_, [this](const auto& request) {
    if (request.second <= snapshot_) {
      const Term term = loop_.log.view().TermAt(snapshot_).value_or(0);
      loop_.calls.Give(request.first, {.outcome = Outcome::kApplied,
                                       .place = {term, snapshot_}});
    }
    return !loop_.calls.Has(request.first);
  });
}

// A checkpoint must not replace a snapshot that a peer has yet to receive. For a
// silent peer that snapshot stays until the next one is due, which then is a
// checkpoint.
bool SnapshotSchedule::NeedsFullSnapshot() const {
  if (!loop_.state_on_disk() || snapshot_wanted_ || IsRequested()) return true;
  return !newest_is_checkpoint_ &&
         (retention_.PeerNeedsSnapshot() ||
          (retention_.TransferMayResume() && !IsSnapshotDue()));
}

// A start verifies the newest snapshot, so a large one is replaced at once.
bool SnapshotSchedule::IsCheckpointDue() const {
  const NodeOptions& options = loop_.options;
  const Index last = std::max(snapshot_, checkpoint_tried_);
  const Index end = checkpoint_.place.index;
  if (options.snapshot_every == 0 || end <= last) return false;
  if (last == snapshot_ && bytes() > options.snapshot_log_bytes_min) {
    return true;
  }
  if (loop_.log.low_on_space() &&
      loop_.now >= tried_tick_ + options.config.election_tick) {
    return true;
  }
  return options.snapshot_every == kSnapshotAutomatically
             ? applied_sizes_.BytesAfter(last) >= options.snapshot_log_bytes_min
             : end - last >= options.snapshot_every;
}

// Without a new entry, a damaged file is written again under its name.
bool SnapshotSchedule::IsReady() const {
  const Index applied_min = snapshot_ + (newest_is_damaged_ ? 0 : 1);
  return !making_snapshot_ && !apply_.restoring() &&
         loop_.driver.applied() >= applied_min && !loop_.replaying() &&
         (snapshot_wanted_ || IsRequested() ||
          (NeedsFullSnapshot() ? IsSnapshotDue() : IsCheckpointDue()));
}

bool SnapshotSchedule::FlushStateOnDisk() {
  if (!loop_.state_on_disk()) return true;
  const Result<void> flushed = apply_.applier().Flush();
  if (flushed) return true;
  loop_.workers.loop.Post([this, flushed] { loop_.halt(flushed.error()); });
  return false;
}

void SnapshotSchedule::Make(uint64_t bytes_max) {
  const Index applied = loop_.driver.applied();
  making_checkpoint_ = !NeedsFullSnapshot();
  size_is_limited_ = bytes_max != kUnlimited;
  std::optional<PictureAt> checkpoint;
  if (making_checkpoint_) {
    checkpoint = checkpoint_;
    checkpoint->picture = []() -> Result<std::string> {
      return std::string(kCheckpointData);
    };
    checkpoint_tried_ = checkpoint_.place.index;
    bytes_max = kUnlimited;
  }
  making_snapshot_ = true;
  taking_picture_ = true;
  making_wanted_ = std::exchange(snapshot_wanted_, false);
  tried_ = applied;
  tried_tick_ = loop_.now;
  apply_.queue().Post([this, bytes_max, checkpoint = std::move(checkpoint)] {
    if (apply_.applier().failed()) return;
    if (!FlushStateOnDisk()) return;
    PictureAt taken = checkpoint ? *checkpoint : apply_.applier().TakePicture();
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
  if (!loop_.stopped) on_saved_(saved);
  if (saved && !making_checkpoint_) failures_ = {};
  if (!saved && making_wanted_) BackOff(saved.error());
  making_wanted_ = false;
  if (loop_.stopped) return;
  uint64_t& made = making_checkpoint_ ? counts_.checkpoints : counts_.saved;
  ++(saved ? made : counts_.failed);
  // A peer that still lacks a snapshot asks again, and a spare one is costly.
  if (loop_.state_on_disk() && !making_checkpoint_) snapshot_wanted_ = false;
  if (!saved && !making_checkpoint_) {
    for (const auto& [call, index] : std::exchange(requests_, {})) {
      loop_.calls.Give(
          call, Refused(Reason::kRejected, std::string(saved.error().Text())));
    }
  }
  // The leader's snapshot has overtaken this one. The log removes its file.
  if (saved && saved->snapshot->index < snapshot_) {
    loop_.log.Compact(saved->snapshot, kUnlimited);
  }
  if (saved && saved->snapshot->index >= snapshot_ &&
      std::exchange(newest_is_damaged_, false))
    snapshot_wanted_ = false;
  if (!saved || saved->snapshot->index <= snapshot_) return;
  RAFT_CHECK(saved->snapshot->index <= loop_.driver.applied(),
             "snapshot index {} exceeds applied index {}",
             saved->snapshot->index, loop_.driver.applied());
  snapshot_ = saved->snapshot->index;
  newest_is_checkpoint_ = making_checkpoint_;
  if (!making_checkpoint_) snapshot_bytes_ = saved->data_bytes;
  const bool for_absent = loop_.state_on_disk() && size_is_limited_;
  const uint64_t keep =
      retention_.LogToKeep(snapshot_, snapshot_bytes_, for_absent);
  loop_.log.Compact(saved->snapshot, keep);
  applied_sizes_.DropThrough(loop_.log.view().FirstIndex() - 1);
}

}  // namespace raft
