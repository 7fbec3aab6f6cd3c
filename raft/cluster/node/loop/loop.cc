#include "raft/cluster/node/loop.h"

#include <algorithm>
#include <string>

#include "raft/base/check.h"
#include "raft/cluster/node/executor.h"
#include "raft/wire/conf_change_codec.h"

namespace raft {

Loop::Loop(const NodeOptions& options, Driver driver, LogStore& log,
           Transport& transport, StateMachine& machine, Workers workers,
           IdentityKeeper* identity)
    : options_(options),
      driver_(std::move(driver)),
      log_(log),
      transport_(transport),
      machine_(machine),
      workers_(workers),
      applier_(machine),
      no_identity_(options.config.id, {}, 1),
      identity_(identity != nullptr ? *identity : no_identity_),
      // Forwarded proposals count as queued messages while they wait, and must
      // leave room for the acknowledgements.
      batcher_(options.messages_max / 2,
               std::min(options.config.max_size_per_message,
                        options.message_bytes_max / 2)) {
  identity_.SetUnused(core().log().LastEntryId().term <= 1);
}

void Loop::Begin() {
  RAFT_CHECK(!begun_, "node {:x} started twice", core().id());
  begun_ = true;
  const Result<SnapshotPtr> snapshot = log_.view().Snapshot();
  if (!snapshot) {
    Halt(snapshot.error());
  } else if ((*snapshot)->index > 0) {
    RestoreAtStart(*snapshot);
  }
}

void Loop::Stop() { End("the node has stopped"); }

void Loop::End(const std::string& why) {
  if (ended_) return;
  ended_ = true;
  reads_.Clear();
  transfers_.clear();
  calls_.FailAll(Reason::kStopped, why);
  batcher_.Close();
  Publish();
}

void Loop::Halt(const Error& error) {
  if (ended_) return;
  complaint_ = error.Text();
  End(complaint_);
  if (!std::exchange(failure_reported_, true)) options_.on_failure(error);
}

void Loop::Abort(const Error& error) {
  const bool stopped_in_order = ended_ && complaint_.empty();
  if (!std::exchange(ended_, true)) complaint_ = error.Text();
  calls_.FailAll(Reason::kStopped, complaint_);
  batcher_.Close();
  {
    const std::lock_guard lock(glance_mutex_);
    glance_.stopped = true;
    glance_.complaint = complaint_;
  }
  if (stopped_in_order || std::exchange(failure_reported_, true)) return;
  // The node has ended, so nothing is left to stop if this throws too.
  CatchInto([](const Error&) {}, [&] { options_.on_failure(error); });
}

void Loop::Work() {
  RAFT_CHECK(workers_.loop.IsThisThread(),
             "node {:x} ran outside its loop thread", core().id());
  if (!begun_ || ended_) return;
  // Ids that came with a message are stored before the entries that did.
  SaveIdentity();
  if (ended_) return;
  RunBatch(/*early=*/false);
  PublishIds();
  reads_.RequestConfirmation();
  do {
    while (driver_.CanHear()) driver_.Hear();
    while (driver_.CanTake()) driver_.Take(*this);
    HandOut();
    ReportUnnamed();
  } while (driver_.CanTake() || driver_.CanHear());
  if (driver_.halted()) {
    Halt(write_failure_ ? *write_failure_ : *driver_.node().failure());
  }
  if (ended_) return;
  proposed_bytes_ = 0;
  reads_.StartQueries();
  EndTransfers();
  MakeSnapshot();
  // Who joins may ask for a snapshot before the one for it can be begun.
  const bool changing = last_change_ > driver_.applied();
  log_.Turn(core().log().applied(), making_wanted_ || changing);
  Publish();
}

void Loop::Tick(uint64_t missed) {
  if (ended_) return;
  RunBatch(/*early=*/true);  // Deadlines count from this tick.
  ++now_;
  // Leases end in real time, whoever was paused. Nobody else is told of the
  // past all at once, or he would campaign against a leader who is there.
  const Config& config = options_.config;
  const bool leased = config.read_only_option == ReadOnlyOption::kLeaseBased;
  for (missed = std::min(missed, 2 * config.election_tick);
       leased && missed > 0 && core().role() == Role::kLeader; --missed) {
    driver_.node().Tick();
  }
  TickHealthAndPromise();
  driver_.node().Tick();
  calls_.Expire(now_);
  EndSupersededCalls();
  identity_.Tick();
  commits_.Tick();
  sender_.Tick();
  receiver_.Tick();
  reads_.Tick();
}

void Loop::Deliver(Message&& message) {
  if (!ended_ && message.to == core().id() && TakeTransferMessage(message)) {
    return;
  }
  // What a node says only to itself nobody else has to say: an acknowledgement
  // of its own stands for a write that is durable.
  if (ended_ || message.to != core().id() || message.from == core().id() ||
      IsLocalMessage(message.type) || IsLocalTarget(message.from)) {
    return;
  }
  if (message.type == MessageType::kProp ||
      (message.type == MessageType::kReadIndexResp && message.reject)) {
    return TakeForwarded(message);
  }
  if (core().tracker().progress().Find(message.from) != nullptr) {
    contacts_[message.from].awaited_until =
        now_ + 2 * options_.config.election_tick;
  }
  if (message.type == MessageType::kSnap) {
    identity_.TakeSnapshotContext(std::exchange(message.context, {}).view());
  }
  if (options_.watcher != nullptr) options_.watcher->Heard(message);
  if (ShowsLostData(message)) return SaveIdentity();
  if (message.type == MessageType::kHeartbeatResp) {
    TakeHeartbeatResponse(message);
  }
  // An error means that the node has no use for it.
  (void)driver_.node().Step(std::move(message));
}

LogLoad Loop::Load(uint64_t command_bytes) const {
  const LogRoom room = log_.room();
  return {.unapplied_bytes =
              unapplied_sizes_.BytesAfter(driver_.applied()) + proposed_bytes_,
          .low_on_space = log_.low_on_space() ||
                          proposed_bytes_ >= room.until_low ||
                          proposed_bytes_ + command_bytes > room.until_full,
          .large_snapshots = AllowsLargeSnapshots()};
}

Result<void> Loop::Admit(const Payload& command) {
  if (options_.admit == nullptr || command.empty()) return {};
  Result<void> admitted = options_.admit(command.view(), Load(command.size()));
  if (admitted) proposed_bytes_ += command.size() + LogSizes::kOverheadBytes;
  return admitted;
}

void Loop::Unreachable(NodeId id) {
  if (!ended_) driver_.node().ReportUnreachable(id);
}

void Loop::SnapshotEnded(NodeId id, bool arrived) {
  if (ended_ || sender_.OnSent(id, arrived)) return;
  driver_.node().ReportSnapshot(
      id, arrived ? SnapshotStatus::kFinished : SnapshotStatus::kFailed);
}

void Loop::Written(const Result<size_t>& writes) {
  if (ended_) return;
  if (!writes) {
    if (driver_.CanSync()) driver_.Failed();
    Halt(writes.error());
    return;
  }
  RAFT_CHECK(*writes <= driver_.unsynced(),
             "{} writes completed, but {} were pending", *writes,
             driver_.unsynced());
  for (size_t i = 0; i < *writes; ++i) {
    health_.OnWriteDurable();
    driver_.Durable(*this);
  }
}

CallId Loop::Open(uint64_t ticks, Reply reply) {
  ticks = std::clamp<uint64_t>(ticks, 1, kUnlimited - now_);
  return calls_.Add(std::move(reply), now_ + ticks);
}

// The node has taken a proposal: its call waits for the entry.
void Loop::Await(const Payload& data, uint64_t ticks, Reply reply) {
  reply.SetBegun();
  const CallId call = Open(ticks, std::move(reply));
  if (core().role() == Role::kLeader) {
    const EntryId place = core().log().LastEntryId();
    RAFT_CHECK(place.term == core().term(),
               "a proposal in term {} became entry {} of term {}",
               core().term(), place.index, place.term);
    calls_.AwaitAt(place, call);
  } else {
    calls_.AwaitCopy(data, call, core().term());
  }
}

void Loop::Refuse(Reply reply, const Error& error) const {
  if (error.code != ErrorCode::kProposalDropped) {
    reply.Fail(Reason::kRejected, std::string(error.Text()));
  } else if (core().lead() == kNone) {
    reply.Fail(Reason::kNoLeader, "no leader is known");
  } else if (core().role() != Role::kLeader) {
    reply.Fail(Reason::kNoLeader, "another node is the leader");
  } else {
    reply.Fail(Reason::kBusy,
               "the leader is transferring leadership or has too many "
               "uncommitted entries");
  }
}

void Loop::Propose(Payload data, uint64_t ticks, Reply reply) {
  if (ended_) return;
  if (data.empty()) {
    reply.Fail(Reason::kRejected, "the command is empty");
    return;
  }
  if (data.size() > options_.command_bytes_max) {
    reply.Fail(Reason::kRejected, "a command of " +
                                      std::to_string(data.size()) +
                                      " bytes is too long");
    return;
  }
  if (IsLibraryEntry(data.view())) {
    reply.Fail(Reason::kRejected,
               "the command has the prefix of the library's own entries");
    return;
  }
  if (const Result<void> admitted = Admit(data); !admitted) {
    reply.Fail(Reason::kNoSpace, std::string(admitted.error().Text()));
    return;
  }
  const Result<void> proposed = driver_.node().Propose(data);
  if (!proposed) {
    Refuse(std::move(reply), proposed.error());
  } else {
    Await(data, ticks, std::move(reply));
  }
}

void Loop::Change(const ConfChangeV2& change, uint64_t ticks, Reply reply) {
  if (ended_) return;
  if (options_.old_changes && change.changes.size() != 1) {
    reply.Fail(Reason::kRejected,
               "a ConfChange (v1) must change exactly one node");
    return;
  }
  ConfChange old;
  if (options_.old_changes) {
    old = {.id = life_ + ++old_changes_,
           .type = change.changes[0].type,
           .node_id = change.changes[0].node_id,
           .context = change.context};
  }
  const Payload data(options_.old_changes ? wire::Encode(old)
                                          : wire::Encode(change));
  // The leader measures a forwarded change by its encoded size.
  if (data.size() > options_.command_bytes_max) {
    reply.Fail(Reason::kRejected, "the context of the change is too long");
    return;
  }
  const Result<void> proposed = options_.old_changes
                                    ? driver_.node().ProposeConfChange(old)
                                    : driver_.node().ProposeConfChange(change);
  if (!proposed) {
    Refuse(std::move(reply), proposed.error());
  } else if (core().role() == Role::kLeader &&
             core().pending_conf_index() != core().log().LastIndex()) {
    // An empty entry went into the log in its place.
    const bool waits = core().pending_conf_index() > core().log().applied();
    reply.Fail(waits ? Reason::kBusy : Reason::kRejected,
               waits ? "another membership change is in progress"
                     : "the change does not fit the current membership");
  } else {
    Await(data, ticks, std::move(reply));
  }
}

void Loop::Read(std::string question, uint64_t ticks, Reply reply) {
  if (ended_) return;
  reads_.AddLinearizable({Open(ticks, std::move(reply)), std::move(question)});
}

void Loop::ReadLocally(std::string question, uint64_t ticks, Reply reply) {
  if (ended_) return;
  reads_.AddLocal({Open(ticks, std::move(reply)), std::move(question)});
}

void Loop::Transfer(NodeId to, uint64_t ticks, Reply reply) {
  if (ended_) return;
  if (core().lead() == kNone) {
    reply.Fail(Reason::kNoLeader, "no leader is known");
    return;
  }
  if (!core().tracker().voters().Contains(to)) {
    reply.Fail(Reason::kRejected, "only a voter can become leader");
    return;
  }
  reply.SetBegun();
  transfers_.push_back({to, Open(ticks, std::move(reply))});
  if (core().lead() != to) driver_.node().TransferLeader(to);
}

void Loop::EndTransfers() {
  std::erase_if(transfers_, [this](const loop_state::Handover& transfer) {
    if (core().lead() == transfer.to) {
      calls_.Give(transfer.call,
                  {.outcome = Outcome::kApplied, .place = {core().term(), 0}});
    } else if (core().role() == Role::kLeader &&
               core().lead_transferee() != transfer.to) {
      calls_.Fail(
          transfer.call, Reason::kDeadline,
          "the leadership transfer did not finish within an election timeout");
    }
    return !calls_.Has(transfer.call);
  });
}

Result<Status> Loop::GetStatus() const {
  if (ended_) return Fail(ErrorCode::kStopped);
  return driver_.node().GetStatus();
}

Result<void> Loop::Write(const SnapshotPtr& snapshot,
                         std::span<const Entry> entries,
                         const HardState* hard_state, bool waits) {
  RAFT_CHECK(begun_ && !ended_, "node {:x} wrote {} entries {}", core().id(),
             entries.size(), ended_ ? "after it stopped" : "before it started");
  if (options_.watcher != nullptr) {
    options_.watcher->Wrote(snapshot, entries, hard_state);
  }
  unapplied_sizes_.Add(entries);
  if (waits) health_.OnWriteBegan();
  Result<void> written = log_.Write(snapshot, entries, hard_state, waits);
  if (!written) write_failure_ = written.error();
  return written;
}

}  // namespace raft
