#include "raft/driver.h"

#include <algorithm>
#include <utility>

#include "raft/base/check.h"
#include "raft/base/fingerprint.h"
#include "raft/core/message_hash.h"
#include "raft/tracker/tracker.h"
#include "raft/wire/conf_change_codec.h"

namespace raft {

HardState RepairedHardState(const HardState& hard_state,
                            const Storage& storage) {
  HardState repaired = hard_state;
  const Result<Term> last_term = storage.TermAt(storage.LastIndex());
  if (last_term.has_value() && *last_term > repaired.term) {
    repaired.term = *last_term;
    repaired.vote = kNone;
  }
  // The log may begin before the snapshot.
  const Result<SnapshotPtr> snapshot = storage.Snapshot();
  repaired.commit = std::max({repaired.commit, storage.FirstIndex() - 1,
                              snapshot ? (*snapshot)->index : 0});
  return repaired;
}

Driver::Driver(RawNode node)
    : node_(std::move(node)),
      applied_(node_.core().log().applied()),
      conf_state_(ToConfState(node_.core().tracker().configuration())) {}

Driver::Driver(const Driver& other, const Storage& storage)
    : node_(other.node_, storage),
      ready_(other.ready_),
      stage_(other.stage_),
      appends_(other.appends_),
      applies_(other.applies_),
      started_(other.started_),
      finished_(other.finished_),
      applying_(other.applying_),
      answers_(other.answers_),
      reads_(other.reads_),
      applied_(other.applied_),
      conf_state_(other.conf_state_) {}

bool Driver::CanTake() const {
  return stage_ == Stage::kIdle &&
         (node_.HasReady() || node_.failure() != nullptr);
}

bool Driver::CanSync() const {
  return stage_ == Stage::kWriting || !appends_.empty();
}

bool Driver::CanApply() const {
  return stage_ == Stage::kApplying ||
         (!applies_.empty() && !CanFinishApplying());
}

bool Driver::CanStartApplying() const {
  if (started_.message == applies_.size()) return false;
  const Message& apply = applies_[started_.message];
  return apply.entries[started_.entry].type == EntryType::kNormal ||
         !CanFinishApplying();
}

size_t Driver::unsynced() const {
  return stage_ == Stage::kWriting ? 1 : appends_.size();
}

void Driver::Take(Effects& effects) {
  RAFT_CHECK(CanTake(), "no Ready to take");
  node_.TakeReady(ready_);
  if (node_.failure() != nullptr) {
    Halt();
    return;
  }
  if (async()) {
    TakeAsync(effects);
    return;
  }
  const HardState* hard_state =
      ready_.hard_state.has_value() ? &*ready_.hard_state : nullptr;
  // A commit index alone may be lost: the log says it again.
  const bool waits = ready_.must_sync || ready_.snapshot != nullptr;
  if (waits || hard_state != nullptr) {
    if (!effects.Write(ready_.snapshot, ready_.entries, hard_state, waits)) {
      Halt();
      return;
    }
  }
  stage_ = Stage::kWriting;
  if (!waits) AdvanceTo(Stage::kApplying, effects);
}

void Driver::TakeAsync(Effects& effects) {
  QueueReads(effects);
  for (Message& message : ready_.messages) {
    if (message.to == kLocalAppendThread) {
      if (!Append(std::move(message), effects)) {
        Halt();
        return;
      }
    } else if (message.to == kLocalApplyThread) {
      applies_.push_back(std::move(message));
    } else {
      effects.Send(std::move(message));
    }
  }
  ready_.messages.clear();
}

// A commit index alone may be lost, here too. Who waits for such a write waits
// for the one before it, if there is one.
Result<void> Driver::Append(Message&& append, Effects& effects) {
  const HardState hard_state{append.term, append.vote, append.commit};
  const bool waits = ready_.must_sync || ready_.snapshot != nullptr;
  if (waits || !hard_state.empty()) {
    Result<void> written =
        effects.Write(append.snapshot, append.entries,
                      hard_state.empty() ? nullptr : &hard_state, waits);
    if (!written) return written;
  }
  if (waits) {
    appends_.push_back(std::move(append));
  } else if (appends_.empty()) {
    Spread(append.responses, effects);
  } else {
    for (Message& response : append.responses) {
      appends_.back().responses.push_back(std::move(response));
    }
  }
  return {};
}

void Driver::Failed() {
  RAFT_CHECK(CanSync(), "no write is pending");
  Halt();
}

void Driver::Halt() {
  stage_ = Stage::kHalted;
  appends_.clear();
  applies_.clear();
  started_ = {};
  finished_ = {};
  answers_.clear();
  reads_.clear();
}

void Driver::Synced(Effects& effects) {
  RAFT_CHECK(CanSync(), "no write is pending");
  if (!async()) {
    AdvanceTo(Stage::kApplying, effects);
    return;
  }
  Durable(effects);
  while (CanHear()) Hear();
}

void Driver::Durable(Effects& effects) {
  RAFT_CHECK(async() && CanSync(), "no write is pending");
  Message append = std::move(appends_.front());
  appends_.erase(appends_.begin());
  InstallSnapshot(append.snapshot, effects);
  Spread(append.responses, effects);
}

// Sends what waited for a write, or keeps it for the node to hear.
void Driver::Spread(MessageList& responses, Effects& effects) {
  for (Message& response : responses) {
    if (response.to == node_.core().id()) {
      answers_.push_back(std::move(response));
    } else {
      effects.Send(std::move(response));
    }
  }
}

void Driver::Hear() {
  RAFT_CHECK(CanHear(), "no write completion is pending");
  Message answer = std::move(answers_.front());
  answers_.erase(answers_.begin());
  Answer(std::move(answer));
}

// What the Ready wrote is durable: goes on to what waited for that.
void Driver::AdvanceTo(Stage stage, Effects& effects) {
  RAFT_CHECK(stage_ == Stage::kWriting,
             "a Ready became durable in stage {}, which has no write",
             static_cast<int>(stage_));
  stage_ = stage;
  InstallSnapshot(ready_.snapshot, effects);
  SendAll(ready_.messages, effects);
  QueueReads(effects);
  if (ready_.committed_entries.empty()) {
    stage_ = Stage::kIdle;
    node_.Advance();
  }
}

void Driver::ApplyNext(Effects& effects) {
  RAFT_CHECK(CanApply(), "there is nothing to apply");
  if (!async()) {
    Apply(ready_.committed_entries, effects);
    if (halted()) return;
    stage_ = Stage::kIdle;
    node_.Advance();
    return;
  }
  MessageList responses;
  do {
    for (const Entry& entry : StartApplying(effects)) effects.Apply(entry);
    if (halted()) return;
    responses = FinishBatch();
  } while (finished_.entry > 0);
  AnswerReads(effects);
  for (Message& response : responses) Answer(std::move(response));
}

std::span<const Entry> Driver::StartApplying(Effects& effects) {
  RAFT_CHECK(CanStartApplying(), "there is nothing to apply");
  std::span<const Entry> batch = BatchAt(started_);
  started_.entry += batch.size();
  if (started_.entry == applies_[started_.message].entries.size()) {
    started_ = {.message = started_.message + 1};
  }
  while (!batch.empty() && Covered(batch.front())) batch = batch.subspan(1);
  if (batch.empty()) return batch;
  if (batch.front().type != EntryType::kNormal &&
      !ApplyMembership(batch.front(), effects)) {
    return {};
  }
  applying_ = batch.back().index;
  return batch;
}

void Driver::FinishApplying(Effects& effects) {
  MessageList responses = FinishBatch();
  AnswerReads(effects);
  for (Message& response : responses) Answer(std::move(response));
}

// The entries from `place` to the next membership change behind it, or to the
// end of its message.
std::span<const Entry> Driver::BatchAt(const Place& place) const {
  RAFT_CHECK(place.message < applies_.size(),
             "batch {} is out of range: {} are queued", place.message,
             applies_.size());
  const EntryList& entries = applies_[place.message].entries;
  size_t end = place.entry + 1;
  while (end < entries.size() && entries[end].type == EntryType::kNormal) ++end;
  return {entries.begin() + place.entry, entries.begin() + end};
}

// The oldest batch that was handed out is applied. Returns what the node is to
// hear, if that was the last of its message.
MessageList Driver::FinishBatch() {
  RAFT_CHECK(CanFinishApplying(), "nothing is being applied");
  const std::span<const Entry> batch = BatchAt(finished_);
  // Of a batch that a snapshot covers nothing was handed out.
  applied_ = std::max(applied_, std::min(applying_, batch.back().index));
  finished_.entry += batch.size();
  if (finished_.entry < applies_.front().entries.size()) return {};
  RAFT_CHECK(started_.message > 0,
             "{} entries finished applying before they started", batch.size());
  MessageList responses = std::move(applies_.front().responses);
  applies_.erase(applies_.begin());
  finished_.entry = 0;
  --started_.message;
  return responses;
}

void Driver::Run(Effects& effects) {
  for (;;) {
    if (CanTake()) {
      Take(effects);
    } else if (CanSync()) {
      Synced(effects);
    } else if (CanApply()) {
      ApplyNext(effects);
    } else if (CanHear()) {
      Hear();
    } else {
      return;
    }
  }
}

void Driver::SendAll(std::vector<Message>& messages, Effects& effects) {
  for (Message& message : messages) effects.Send(std::move(message));
  messages.clear();
}

// What a storage thread has to say to the node itself when it is done: an error
// would be a bug of the node or of the storage.
void Driver::Answer(Message&& response) {
  const auto stepped = node_.Step(std::move(response));
  // An own vote or acknowledgement from before the node left the configuration
  // finds no peer any more.
  RAFT_CHECK(stepped.has_value() || node_.failure() != nullptr ||
                 stepped.error().code == ErrorCode::kStepPeerNotFound,
             "a self-addressed response failed: {}", stepped.error().Text());
}

void Driver::InstallSnapshot(const SnapshotPtr& snapshot, Effects& effects) {
  if (snapshot == nullptr || snapshot->index <= applied_) return;
  effects.Install(*snapshot);
  applied_ = snapshot->index;
  conf_state_ = snapshot->conf_state;
  AnswerReads(effects);
}

void Driver::Apply(std::span<const Entry> entries, Effects& effects) {
  for (const Entry& entry : entries) {
    if (Covered(entry)) continue;
    if (entry.type != EntryType::kNormal && !ApplyMembership(entry, effects)) {
      return;
    }
    effects.Apply(entry);
    applied_ = entry.index;
  }
  AnswerReads(effects);
}

// True if a snapshot has the entry: one that was installed meanwhile, or one
// that the node goes by already and that will be.
bool Driver::Covered(const Entry& entry) const {
  const SnapshotPtr& pending = node_.core().log().unstable().snapshot();
  return entry.index <=
         std::max(applied_, pending == nullptr ? 0 : pending->index);
}

// False if the node could not read its storage: nobody knows what has become of
// the change, and nothing is applied any more.
bool Driver::ApplyMembership(const Entry& entry, Effects& effects) {
  const Result<ConfChangeV2> change = wire::DecodeConfChangeEntry(entry);
  if (!change) {
    effects.ChangeFailed(entry, change.error());
    return true;
  }
  if (!effects.Accepts(entry, *change)) return true;
  Result<ConfState> made = node_.ApplyConfChange(*change);
  if (node_.failure() != nullptr) {
    Halt();
    return false;
  }
  if (!made) {
    effects.ChangeFailed(entry, made.error());
    return true;
  }
  conf_state_ = std::move(*made);
  return true;
}

void Driver::QueueReads(Effects& effects) {
  for (ReadState& read : ready_.read_states) reads_.push_back(std::move(read));
  ready_.read_states.clear();
  AnswerReads(effects);
}

void Driver::AnswerReads(Effects& effects) {
  std::erase_if(reads_, [&](const ReadState& read) {
    if (read.index > applied_) return false;
    effects.Read(read.context);
    return true;
  });
}

void Driver::AddTo(Fingerprint& fingerprint) const {
  fingerprint.Add(node_.GetFingerprint(fingerprint));
  fingerprint.Add(static_cast<uint64_t>(stage_));
  fingerprint.Add(applied_);
  raft::AddTo(fingerprint, conf_state_);
  if (stage_ != Stage::kIdle) {
    raft::AddTo(fingerprint, ready_.messages);
    fingerprint.Add(ready_.committed_entries.size());
    fingerprint.Add(ready_.snapshot == nullptr ? 0 : ready_.snapshot->index);
  }
  for (const auto* queue : {&appends_, &applies_, &answers_}) {
    raft::AddTo(fingerprint, *queue);
  }
  if (started_ != Place()) {
    fingerprint.Add(applying_);
    for (const Place& place : {started_, finished_}) {
      fingerprint.Add(place.message);
      fingerprint.Add(place.entry);
    }
  }
  fingerprint.Add(reads_.size());
  for (const ReadState& read : reads_) {
    fingerprint.Add(read.index);
    fingerprint.Add(read.context.Hash());
  }
}

}  // namespace raft
