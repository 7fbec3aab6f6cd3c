// What a node's loop hands to the apply thread, and snapshots.
#include <algorithm>
#include <memory>
#include <string>
#include <variant>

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

}  // namespace

void Loop::HandOut() {
  while (restoring_ == 0 && batches_out_ < options_.batches_max &&
         driver_.CanStartApplying()) {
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
    workers_.apply.Post([this, batch = std::move(batch)]() mutable {
      auto answers = applier_.Apply(batch);
      workers_.loop.Post([this, batch = std::move(batch),
                          answers = std::move(answers)]() mutable {
        Applied(batch, std::move(answers));
      });
    });
  }
}

bool Loop::Accepts(const Entry& entry, const ConfChangeV2& change) {
  change_ = {.change = change, .made = machine_.Accepts(entry, change)};
  if (!change_->made) change_->refusal = "the application does not accept it";
  return change_->made;
}

void Loop::ChangeFailed(const Entry& /*entry*/, const Error& error) {
  if (!change_) change_.emplace();
  change_->made = false;
  change_->refusal = error.Text();
}

void Loop::Applied(const Batch& batch,
                   Result<std::vector<std::string>> answers) {
  RAFT_CHECK(batches_out_ > 0, "applied what was not handed out");
  --batches_out_;
  if (ended_) return;
  if (!answers) {
    Halt(answers.error());
    return;
  }
  RAFT_CHECK(answers->size() == batch.entries.size(),
             "{} answers to {} entries", answers->size(),
             batch.entries.size());
  driver_.FinishApplying(*this);
  // Who joins has nothing: where the log has lost its beginning it needs a
  // snapshot, and one that names it.
  snapshot_wanted_ |= batch.change && core().role() == Role::kLeader &&
                      log_.view().FirstIndex() > 1 &&
                      !NamesAll(log_.view(), batch.members);
  for (size_t i = 0; i < batch.entries.size(); ++i) {
    const Entry& entry = batch.entries[i];
    Answer answer = {.outcome = Outcome::kApplied,
                     .place = {entry.term, entry.index},
                     .value = std::move((*answers)[i])};
    if (i == 0 && batch.change && !batch.change->made) {
      answer.outcome = Outcome::kRefused;
      answer.reason = Reason::kRejected;
      answer.detail = batch.change->refusal;
    }
    calls_.Meet(entry, answer);
  }
}

void Loop::Install(const Snapshot& snapshot) {
  Restore(std::make_shared<const Snapshot>(snapshot));
}

void Loop::Restore(const SnapshotPtr& snapshot) {
  RAFT_CHECK(snapshot->index > snapshot_,
             "a snapshot at {} takes the place of one at {}", snapshot->index,
             snapshot_);
  snapshot_ = snapshot->index;
  ++restoring_;
  calls_.SkipTo(snapshot->index);
  workers_.apply.Post([this, snapshot] {
    auto restored = applier_.Install(*snapshot);
    workers_.loop.Post([this, restored = std::move(restored)] {
      RAFT_CHECK(restoring_ > 0, "restored what was not handed out");
      --restoring_;
      if (!restored) Halt(restored.error());
    });
  });
}

// A peer that a snapshot does not name would ignore it, and get it again for
// ever. It waits for a new one.
void Loop::Send(Message&& message) {
  RAFT_CHECK(message.type != MessageType::kSnap || message.snapshot != nullptr,
             "node {:x} is sent a snapshot that is none", message.to);
  if (message.type == MessageType::kSnap &&
      !Names(message.snapshot->conf_state, message.to)) {
    unnamed_.push_back(message.to);
    return;
  }
  if (message.type == MessageType::kSnap) {
    contacts_[message.to].snapshot = message.snapshot->index;
  }
  if (options_.watcher != nullptr) options_.watcher->Said(message);
  transport_.Send(std::move(message));
}

void Loop::ReportUnnamed() {
  for (const NodeId id : std::exchange(unnamed_, {})) {
    snapshot_wanted_ = true;
    driver_.node().ReportSnapshot(id, SnapshotStatus::kFailed);
  }
}

void Loop::MakeSnapshot() {
  const Index applied = driver_.applied();
  const Index last = std::max(snapshot_, tried_);
  const bool due =
      options_.snapshot_every > 0 && applied >= last + options_.snapshot_every;
  if (making_snapshot_ || restoring_ > 0 || applied <= snapshot_ ||
      !(due || snapshot_wanted_)) {
    return;
  }
  making_snapshot_ = true;
  making_wanted_ = std::exchange(snapshot_wanted_, false);
  tried_ = applied;
  workers_.apply.Post([this] {
    workers_.pictures.Post([this, taken = applier_.TakePicture()] {
      Result<SnapshotPtr> saved = Save(taken);
      workers_.loop.Post(
          [this, saved = std::move(saved)] { Saved(saved); });
    });
  });
}

Result<SnapshotPtr> Loop::Save(const PictureAt& taken) {
  RAFT_CHECK(taken.place.index != 0, "a snapshot is of no entry");
  Snapshot head;
  head.index = taken.place.index;
  head.term = taken.place.term;
  head.conf_state = taken.members;
  const auto* const bytes = std::get_if<StateMachine::Bytes>(&taken.picture);
  if (bytes == nullptr) {
    return log_.Save(std::move(head),
                     std::get<StateMachine::Pieces>(taken.picture));
  }
  const Result<std::string> all = (*bytes)();
  if (!all) return std::unexpected(all.error());
  return log_.Save(std::move(head),
                   [&](const StateMachine::Put& put) -> Result<void> {
                     put(*all);
                     return {};
                   });
}

void Loop::Saved(const Result<SnapshotPtr>& saved) {
  RAFT_CHECK(making_snapshot_, "a snapshot was saved that nobody has made");
  making_snapshot_ = false;
  making_wanted_ = false;
  if (ended_) return;
  complaint_ = saved ? "" : saved.error().Text();
  if (!saved || (*saved)->index <= snapshot_) return;
  RAFT_CHECK((*saved)->index <= driver_.applied(),
             "a snapshot at {} is of a state at {}", (*saved)->index,
             driver_.applied());
  snapshot_ = (*saved)->index;
  log_.Compact(*saved, LogToKeep(snapshot_));
}

// Who is being brought up to date must find what follows on what it has, or
// will have when its snapshot has arrived; else the next snapshot would
// overtake that one, for ever. And the node itself looks at the entries that it
// does not know to be applied: it hears of whole messages only (raft/driver.h).
uint64_t Loop::LogToKeep(Index end) const {
  Index first = end + 1 - std::min(end, options_.log_kept);
  if (core().role() == Role::kLeader) {
    for (const auto& [id, contact] : contacts_) {
      const Progress* const progress = core().tracker().progress().Find(id);
      if (progress == nullptr || now_ >= contact.awaited_until) continue;
      const Index has = std::max(progress->match, contact.snapshot);
      if (has + 1 >= log_.view().FirstIndex()) first = std::min(first, has + 1);
    }
  }
  RAFT_CHECK(first > 0 && first <= end + 1,
             "the log is kept from {} on behind a snapshot at {}", first, end);
  const Index applied = std::min(core().log().applied(), end);
  return std::max(std::min(end + 1 - first, options_.log_kept_max),
                  end - applied);
}

}  // namespace raft
