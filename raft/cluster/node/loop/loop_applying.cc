// What a node's loop hands to the apply thread, and snapshots.
#include <algorithm>
#include <memory>
#include <string>

#include "raft/base/check.h"
#include "raft/cluster/node/loop.h"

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

uint64_t BytesOfResults(const std::vector<std::string>& results) {
  uint64_t bytes = 0;
  for (const std::string& result : results) bytes += result.size();
  return bytes;
}

}  // namespace

// StateMachine::Accepts runs in the loop and reads the state, so a membership
// change waits until the apply thread is idle. The driver sees to its batches.
bool Loop::ChangeMustWait() const {
  if (batches_out_ > 0 || !(reads_.querying() || taking_picture_)) return false;
  const EntryList& entries = driver_.applying().front().entries;
  const auto next =
      std::ranges::upper_bound(entries, driver_.applied(), {}, &Entry::index);
  return next != entries.end() && next->type != EntryType::kNormal;
}

void Loop::HandOut() {
  while (restoring_ == 0 && batches_out_ < options_.batches_max &&
         driver_.CanStartApplying() && !ChangeMustWait()) {
    Batch batch;
    change_.reset();
    const std::span<const Entry> entries = driver_.StartApplying(*this);
    RAFT_CHECK(
        entries.empty() ||
            change_.has_value() == (entries.front().type != EntryType::kNormal),
        "entry {} {} a membership change", entries.front().index,
        change_ ? "came with" : "came without");
    batch.entries.assign(entries.begin(), entries.end());
    batch.members = driver_.conf_state();
    if (change_) change_->members = batch.members;
    if (change_) last_change_ = entries.front().index;
    batch.change = std::move(change_);
    ++batches_out_;
    apply_.PostInSteps([this, next = size_t{0},
                        whole = std::make_shared<const Batch>(
                            std::move(batch))](uint64_t room) mutable {
      const size_t first = next;
      auto answers = applier_.Apply(*whole, first, room);
      next = answers ? first + answers->size() : whole->entries.size();
      const uint64_t bytes = answers ? BytesOfResults(*answers) : 0;
      apply_.Deliver(
          bytes, [this, whole, first, answers = std::move(answers)]() mutable {
            Applied(*whole, first, std::move(answers));
          });
      return next == whole->entries.size();
    });
  }
}

bool Loop::Accepts(const Entry& entry, const ConfChangeV2& change) {
  change_ = {.change = change, .made = machine_.Accepts(entry, change)};
  if (!change_->made) change_->refusal = "the application rejected the change";
  return change_->made;
}

void Loop::ChangeFailed(const Entry& /*entry*/, const Error& error) {
  if (!change_) change_.emplace();
  change_->made = false;
  change_->refusal = error.Text();
}

// `answers` are those of the entries from position `first` on. A result that no
// call waits for is dropped here.
void Loop::Applied(const Batch& batch, size_t first,
                   Result<std::vector<std::string>> answers) {
  RAFT_CHECK(batches_out_ > 0, "apply completed with no batch pending");
  if (ended_) return;
  if (!answers) {
    Halt(answers.error());
    return;
  }
  const size_t end = first + answers->size();
  RAFT_CHECK(end <= batch.entries.size(), "{} results for {} entries", end,
             batch.entries.size());
  if (end == batch.entries.size()) FinishBatch(batch);
  for (size_t i = first; i < end && !ended_; ++i) {
    const Entry& entry = batch.entries[i];
    Answer answer = {.outcome = Outcome::kApplied,
                     .place = {entry.term, entry.index},
                     .value = std::move((*answers)[i - first])};
    if (i == 0 && batch.change && !batch.change->made) {
      answer.outcome = Outcome::kRefused;
      answer.reason = Reason::kRejected;
      answer.detail = batch.change->refusal;
    }
    calls_.Meet(entry, answer);
  }
}

void Loop::FinishBatch(const Batch& batch) {
  --batches_out_;
  if (const Result<void> applied = ApplyToIdentity(batch); !applied) {
    Halt(applied.error());
    return;
  }
  driver_.FinishApplying(*this);
  reads_.OnApplied();
  applied_sizes_.Add(batch.entries);
  unapplied_sizes_.DropThrough(driver_.applied());
  // Who joins has nothing: where the log has lost its beginning it needs a
  // snapshot, and one that names it.
  snapshot_wanted_ |= batch.change && core().role() == Role::kLeader &&
                      log_.view().FirstIndex() > 1 &&
                      !NamesAll(log_.view(), batch.members);
}

void Loop::Install(const Snapshot& snapshot) {
  ++snapshot_counts_.received;
  Restore(std::make_shared<const Snapshot>(snapshot),
          store_ == nullptr ? nullptr : store_->TakeAccepted(snapshot.index));
}

// `file`, unless it is null, has the data.
void Loop::Restore(const SnapshotPtr& snapshot, SnapshotFilePtr file) {
  RAFT_CHECK(snapshot->index > snapshot_,
             "the snapshot at index {} is not newer than the one at {}",
             snapshot->index, snapshot_);
  snapshot_ = snapshot->index;
  snapshot_bytes_ = file == nullptr ? snapshot->data.size() : file->size();
  applied_sizes_.DropThrough(snapshot_);
  identity_.SetMembers(snapshot->conf_state, snapshot_);
  ++restoring_;
  calls_.SkipTo(snapshot->index);
  apply_.Post([this, snapshot, file = std::move(file)] {
    auto restored = applier_.Install(*snapshot, file.get());
    workers_.loop.Post([this, restored = std::move(restored)] {
      RAFT_CHECK(restoring_ > 0, "restore completed with no snapshot pending");
      --restoring_;
      if (!restored) Halt(restored.error());
    });
  });
}

// A peer that a snapshot does not name would ignore it, and get it again for
// ever. It waits for a new one.
void Loop::Send(Message&& message) {
  RAFT_CHECK(message.type != MessageType::kSnap || message.snapshot != nullptr,
             "MsgSnap to node {:x} has no snapshot", message.to);
  if (message.type == MessageType::kSnap &&
      !Names(message.snapshot->conf_state, message.to)) {
    unnamed_.push_back(message.to);
    return;
  }
  if (message.type == MessageType::kSnap) {
    contacts_[message.to].snapshot = message.snapshot->index;
  }
  if (message.type == MessageType::kHeartbeatResp) {
    AddToHeartbeatResponse(message);
  }
  if (options_.watcher != nullptr) options_.watcher->Said(message);
  if (message.type == MessageType::kSnap) {
    message.context = Payload(identity_.SnapshotContext());
    ++snapshot_counts_.sent;
    if (store_ != nullptr && message.snapshot->data.empty()) {
      const bool chunked = identity_.HasAnnounced(message.to);
      return sender_.Send(std::move(message), chunked);
    }
  }
  if (message.type == MessageType::kProp) MarkForwarded(message);
  SendOrDefer(std::move(message));
}

void Loop::ReportUnnamed() {
  for (const NodeId id : std::exchange(unnamed_, {})) {
    snapshot_wanted_ = true;
    driver_.node().ReportSnapshot(id, SnapshotStatus::kFailed);
  }
}

// By default the log between two snapshots is as large as a snapshot, so each
// byte of log costs one byte of snapshot whatever the size of the state.
bool Loop::IsSnapshotDue() const {
  const Index applied = driver_.applied();
  const Index last = std::max(snapshot_, tried_);
  if (options_.snapshot_every == 0 || applied <= last) return false;
  if (log_.low_on_space() &&
      now_ >= tried_tick_ + options_.config.election_tick) {
    return true;
  }
  if (options_.snapshot_every != kSnapshotAutomatically) {
    return applied - last >= options_.snapshot_every;
  }
  const bool last_failed = tried_ > snapshot_;
  return applied_sizes_.BytesAfter(last) >=
         std::max(options_.snapshot_log_bytes_min,
                  last_failed ? snapshot_bytes_ / 8 : snapshot_bytes_);
}

void Loop::MakeSnapshot() {
  const Index applied = driver_.applied();
  if (making_snapshot_ || restoring_ > 0 || applied <= snapshot_ ||
      !(snapshot_wanted_ || IsSnapshotDue())) {
    return;
  }
  making_snapshot_ = true;
  taking_picture_ = true;
  making_wanted_ = std::exchange(snapshot_wanted_, false);
  tried_ = applied;
  tried_tick_ = now_;
  const uint64_t bytes_max =
      AllowsLargeSnapshots() ? kUnlimited : options_.snapshot_bytes_max;
  apply_.Post([this, bytes_max] {
    if (applier_.failed()) return;
    PictureAt taken = applier_.TakePicture();
    workers_.loop.Post([this] { taking_picture_ = false; });
    workers_.pictures.Post([this, bytes_max, taken = std::move(taken)] {
      auto saved = SavePicture(log_, taken, bytes_max);
      workers_.loop.Post([this, saved = std::move(saved)] { Saved(saved); });
    });
  });
}

void Loop::Saved(const Result<SavedSnapshot>& saved) {
  RAFT_CHECK(making_snapshot_, "snapshot saved with none in progress");
  making_snapshot_ = false;
  making_wanted_ = false;
  // The ids must be stored before the entries that published them are dropped.
  if (!ended_) SaveIdentity();
  if (ended_) return;
  complaint_ = saved ? "" : saved.error().Text();
  ++(saved ? snapshot_counts_.saved : snapshot_counts_.failed);
  // The leader's snapshot has overtaken this one. The log removes its file.
  if (saved && saved->snapshot->index < snapshot_) {
    log_.Compact(saved->snapshot, kUnlimited);
  }
  if (!saved || saved->snapshot->index <= snapshot_) return;
  RAFT_CHECK(saved->snapshot->index <= driver_.applied(),
             "snapshot index {} exceeds applied index {}",
             saved->snapshot->index, driver_.applied());
  snapshot_ = saved->snapshot->index;
  snapshot_bytes_ = saved->data_bytes;
  log_.Compact(saved->snapshot, LogToKeep(snapshot_));
  applied_sizes_.DropThrough(log_.view().FirstIndex() - 1);
}

// Who is being brought up to date must find what follows on what it has, or
// will have when its snapshot has arrived; else the next snapshot would
// overtake that one, for ever. And the node itself looks at the entries that it
// does not know to be applied: it hears of whole messages only (raft/driver.h).
uint64_t Loop::LogToKeep(Index end) const {
  Index first =
      std::max(end + 1 - std::min(end, options_.log_kept),
               applied_sizes_.FirstWithin(end, options_.log_kept_bytes));
  if (core().role() == Role::kLeader) {
    for (const auto& [id, contact] : contacts_) {
      const Progress* const progress = core().tracker().progress().Find(id);
      if (progress == nullptr || now_ >= contact.awaited_until) continue;
      const Index has = std::max(progress->match, contact.snapshot);
      if (has + 1 >= log_.view().FirstIndex()) first = std::min(first, has + 1);
    }
  }
  const uint64_t bytes_max =
      log_.low_on_space()
          ? 0
          : std::max(options_.log_kept_bytes_max, 2 * snapshot_bytes_);
  first = std::max(first, applied_sizes_.FirstWithin(end, bytes_max));
  RAFT_CHECK(first > 0 && first <= end + 1,
             "first log index {} does not fit the snapshot at {}", first, end);
  const Index applied = std::min(core().log().applied(), end);
  return std::max(std::min(end + 1 - first, options_.log_kept_max),
                  end - applied);
}

}  // namespace raft
