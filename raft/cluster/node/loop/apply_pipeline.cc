#include "raft/cluster/node/loop/apply_pipeline.h"

#include <algorithm>
#include <memory>
#include <span>

#include "raft/base/check.h"

namespace raft {
namespace {

uint64_t BytesOfResults(const std::vector<std::string>& results) {
  uint64_t bytes = 0;
  for (const std::string& result : results) bytes += result.size();
  return bytes;
}

}  // namespace

bool ApplyPipeline::NextIsChange() const {
  const EntryList& entries = loop_.driver.applying().front().entries;
  const auto next = std::ranges::upper_bound(entries, loop_.driver.applied(),
                                             {}, &Entry::index);
  return next != entries.end() && next->type != EntryType::kNormal;
}

// StateMachine::Accepts runs in the loop and reads the state, so a membership
// change waits until the apply thread is idle. The driver sees to its batches.
void ApplyPipeline::HandOut(Effects& effects, bool others_use_machine) {
  if (held_) return;
  while (restoring_ == 0 && batches_out_ < loop_.options.batches_max &&
         loop_.driver.CanStartApplying() &&
         !(batches_out_ == 0 && others_use_machine && NextIsChange())) {
    Batch batch;
    change_.reset();
    Announce(loop_.options.watcher, DriverInput::kStartApplying);
    const std::span<const Entry> entries = loop_.driver.StartApplying(effects);
    RAFT_CHECK(
        entries.empty() ||
            change_.has_value() == (entries.front().type != EntryType::kNormal),
        "entry {} {} a membership change", entries.front().index,
        change_ ? "came with" : "came without");
    batch.entries.assign(entries.begin(), entries.end());
    batch.members = loop_.driver.conf_state();
    if (change_) change_->members = batch.members;
    if (change_) last_change_ = entries.front().index;
    batch.change = std::move(change_);
    if (loop_.options.watcher != nullptr)
      loop_.options.watcher->HandedOut(batch);
    ++batches_out_;
    const bool changes_voters =
        batch.change && batch.change->made && ChangesVoters(entries.front());
    if (changes_voters) voters_changed_at_ = last_change_;
    const bool is_refused = std::exchange(must_store_refusal_, false);
    if (!is_refused && (!changes_voters || last_change_ <= commit_at_start_)) {
      Post(std::move(batch));
      continue;
    }
    held_ = {std::move(batch), loop_.driver.unsynced()};
    if (const Result<void> stored = StoreChange(last_change_, is_refused);
        !stored) {
      loop_.halt(stored.error());
    }
    return;
  }
}

// Each initial member is created with the initial entries committed.
bool ApplyPipeline::ChangesVoters(const Entry& entry) const {
  return voters_before_ != loop_.core().tracker().voters() &&
         (entry.term > 1 || entry.type != EntryType::kConfChange);
}

// A log reports no completion for its identity, but stores it before any later
// write.
Result<void> ApplyPipeline::StoreChange(Index index, bool is_refused) {
  LogStore& log = loop_.log;
  if (is_refused) {
    identity_.AddRefusedChange(index, log.view().FirstIndex());
    Result<void> saved = log.SaveIdentity(identity_.TakeUnsaved().value());
    if (!saved) return saved;
  }
  const Result<InitialState> state = log.view().Load();
  if (!state) return std::unexpected(state.error());
  RAFT_CHECK(state->hard_state.commit >= index,
             "entry {} is applied, but the log has the commit index {}", index,
             state->hard_state.commit);
  return log.Write(nullptr, {}, &state->hard_state, /*waits=*/true);
}

bool ApplyPipeline::TakeOwnWrite() {
  if (!held_ || held_->earlier_writes-- > 0) return false;
  Post(std::move(held_->batch));
  held_.reset();
  return true;
}

void ApplyPipeline::Post(Batch batch) {
  queue_.PostInSteps([this, next = size_t{0},
                      whole = std::make_shared<const Batch>(
                          std::move(batch))](uint64_t room) mutable {
    const size_t first = next;
    auto answers = applier_.Apply(*whole, first, room);
    next = answers ? first + answers->size() : whole->entries.size();
    const uint64_t bytes = answers ? BytesOfResults(*answers) : 0;
    queue_.Deliver(
        bytes, [this, whole, first, answers = std::move(answers)]() mutable {
          Applied(*whole, first, std::move(answers));
        });
    return next == whole->entries.size();
  });
}

bool ApplyPipeline::Accepts(const Entry& entry, const ConfChangeV2& change) {
  voters_before_ = loop_.core().tracker().voters();
  const bool replayed = entry.index <= loop_.durable.index.value_or(0);
  change_ = {.change = change,
             .made = replayed ? !identity_.IsRefusedChange(entry.index)
                              : machine_.Accepts(entry, change)};
  must_store_refusal_ = loop_.state_on_disk() && !replayed && !change_->made;
  if (!change_->made) change_->refusal = "the application rejected the change";
  return change_->made;
}

void ApplyPipeline::ChangeFailed(const Error& error) {
  if (!change_) change_.emplace();
  change_->made = false;
  change_->refusal = error.Text();
}

// `answers` are those of the entries from position `first` on. A result that no
// call waits for is dropped here.
void ApplyPipeline::Applied(const Batch& batch, size_t first,
                            Result<std::vector<std::string>> answers) {
  RAFT_CHECK(batches_out_ > 0, "apply completed with no batch pending");
  if (loop_.stopped) return;
  if (!answers) {
    loop_.halt(answers.error());
    return;
  }
  const size_t end = first + answers->size();
  RAFT_CHECK(end <= batch.entries.size(), "{} results for {} entries", end,
             batch.entries.size());
  if (end == batch.entries.size()) {
    --batches_out_;
    finish_(batch);
  }
  for (size_t i = first; i < end && !loop_.stopped; ++i) {
    const Entry& entry = batch.entries[i];
    Answer answer = {.outcome = Outcome::kApplied,
                     .place = {entry.term, entry.index},
                     .value = std::move((*answers)[i - first])};
    if (i == 0 && batch.change && !batch.change->made) {
      answer.outcome = Outcome::kRefused;
      answer.reason = Reason::kRejected;
      answer.detail = batch.change->refusal;
    }
    loop_.calls.Meet(entry, answer);
  }
}

ApplyProgress ApplyPipeline::Progress(bool querying) const {
  const bool has_work = querying || !loop_.driver.applying().empty();
  return {.applied = signals_.applied,
          .queries = signals_.queries,
          .expected = restoring() || (has_work && !held_),
          .restoring = restoring()};
}

void ApplyPipeline::Restore(const SnapshotPtr& snapshot, SnapshotFilePtr file) {
  loop_.calls.SkipTo(snapshot->index);
  voters_changed_at_ = std::max(voters_changed_at_, snapshot->index);
  if (restoring()) {
    next_snapshot_ = snapshot;
    std::swap(next_file_, file);
    if (file != nullptr) store_->Release(std::move(file));
    return;
  }
  ++restoring_;
  queue_.Post([this, snapshot, file = std::move(file)] {
    auto restored = applier_.Install(*snapshot, file.get());
    loop_.workers.loop.Post([this, restored = std::move(restored)] {
      RAFT_CHECK(restoring_ > 0, "restore completed with no snapshot pending");
      --restoring_;
      if (!restored) loop_.halt(restored.error());
      if (!holds_snapshot() || loop_.stopped) return;
      Restore(std::exchange(next_snapshot_, nullptr), std::move(next_file_));
    });
  });
}

}  // namespace raft
