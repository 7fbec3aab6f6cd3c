#include "harness/world/replica.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "harness/world/replica_bytes.h"
#include "harness/world/replica_effects.h"
#include "raft/base/check.h"
#include "raft/base/inlining.h"
#include "raft/describe/describe.h"
#include "raft/tracker/tracker.h"

namespace harness {

Replica::Replica(const Setup& setup, raft::NodeId id, bool empty,
                 raft::Logger* logger)
    : DrivenMember(setup, id,
                   Disk(setup, id,
                        empty ? raft::MemoryStorage() : FirstDisk(setup, id))),
      logger_(logger) {
  if (setup.sessions_kept != 0) {
    sessions_.emplace(setup.sessions_kept, setup.clients);
  }
  Output output;
  Start(output);
}

Replica::Replica(const Setup& setup, raft::NodeId id,
                 const std::string& why_broken)
    : DrivenMember(setup, id, Disk(Setup(), id, raft::MemoryStorage())) {
  Break(why_broken);
}

raft::Result<void> Replica::LoadState(const raft::Payload& image) {
  auto loaded = DecodeImage(image);
  if (!loaded) return std::unexpected(loaded.error());
  last_change_ = loaded->last_change;
  store_ = std::move(loaded->store);
  if (sessions_) return sessions_->Restore(loaded->sessions);
  return {};
}

void Replica::Break(const std::string& why) {
  broken_ = std::make_shared<const std::string>(why);
  End();
}

// Does something that may panic; whatever is thrown is evidence, and the end of
// this node.
template <typename Function>
void Replica::Guarded(Output& output, Function function) {
  output.took_effect = true;
  try {
    function();
    EndTurn(output);
  } catch (const std::exception& thrown) {
    output.panic = thrown.what();
    Break(output.panic);
  }
}

// What was in its memory is gone.
void Replica::End() {
  driver_.reset();
  shown_driver_ = nullptr;
  up_ = false;
  handed_out_ = {};
  work_ = 0;
}

RAFT_INLINE bool Replica::TurnDisk(Output& output) {
  const raft::Result<bool> has_read =
      disk_.Turn(driver_->node().core().log().applied());
  return has_read.has_value() && (!*has_read || ResumeReplication(output));
}

RAFT_COLD bool Replica::ResumeReplication(Output& output) {
  const size_t messages = driver_->node().core().messages().size();
  driver_->node().ResumeReplication();
  if (driver_->node().core().messages().size() > messages) {
    output.Note(invariants::Event::kReplicationResumed);
  }
  Settle(output);
  return !HasFailed();
}

// A process whose disk fails ends, also in the middle of what it does.
RAFT_INLINE void Replica::EndTurn(Output& output) {
  if (!driver_) return;
  if (!HasFailed() && TurnDisk(output)) {
    work_ = FindWork();
    return;
  }
  End();
  disk_.Stop();
  output.halted = true;
  output.Note(invariants::Event::kDiskFailed);
}

void Replica::Note(const raft::Result<void>& stepped, Output& output) {
  if (!stepped && stepped.error().code == raft::ErrorCode::kProposalDropped) {
    output.Note(invariants::Event::kProposalDropped);
  }
  if (!stepped && stepped.error().code == raft::ErrorCode::kImpossible) {
    output.impossible = stepped.error().Text();
  }
}

// After an input: all that follows, if the drive says so.
void Replica::Settle(Output& output) {
  if (setup_.drive != static_cast<uint64_t>(Drive::kAtomic)) return;
  Effecter effects(*this, output);
  driver_->Run(effects);
}

void Replica::Start(Output& output, std::optional<uint64_t> fails) {
  Guarded(output, [&] {
    if (!disk_.Open(output, fails)) return;
    const raft::SnapshotPtr snapshot = *disk_.storage().Snapshot();
    if (snapshot->index == 0) {
      store_ = kv::Store();
      last_change_ = 0;
      if (sessions_) sessions_.emplace(setup_.sessions_kept, setup_.clients);
    } else {
      const auto loaded = LoadState(snapshot->data);
      RAFT_CHECK(loaded.has_value(), "cannot load snapshot {}: {}",
                 snapshot->index, loaded.error().Text());
    }
    raft::Config config = CoreConfigOf(setup_, id_);
    config.applied = snapshot->index;
    config.logger = logger_;
    auto node = raft::RawNode::Create(config, disk_.node_storage());
    RAFT_CHECK(node.has_value(), "cannot start node {}: {}", id_,
               node.error().Text());
    shown_driver_ = &driver_.emplace(std::move(*node));
    up_ = true;
    Settle(output);
    shown_membership_ = std::make_shared<raft::ConfState>(membership());
  });
}

void Replica::Deliver(raft::Message&& message, Output& output) {
  if (!up()) return;
  Guarded(output, [&] {
    if (message.type == raft::MessageType::kProp) {
      output.NoteProposed(message.entries);
    }
    Note(driver_->node().Step(std::move(message)), output);
    Settle(output);
  });
}

void Replica::Tick(uint64_t count, Output& output) {
  if (!up() || count == 0) return;
  Guarded(output, [&] {
    disk_.Tick();
    for (uint64_t i = 0; i < count; ++i) driver_->node().Tick();
    Settle(output);
  });
}

void Replica::Propose(const kv::Command& command, Output& output) {
  if (!up()) return;
  Guarded(output, [&] {
    // A dropped proposal is one that the client retries, or not.
    Note(driver_->node().Propose(raft::Payload(kv::Encode(command))), output);
    Settle(output);
  });
}

void Replica::Propose(std::span<const Proposal> proposals, Output& output) {
  if (!up()) return;
  Guarded(output, [&] {
    raft::EntryList entries;
    for (const Proposal& proposal : proposals) {
      entries.push_back(EntryOf(proposal, OldForms()));
    }
    output.NoteProposed(entries);
    Note(driver_->node().ProposeAll(std::move(entries)), output);
    Settle(output);
  });
}

void Replica::Change(const raft::ConfChangeV2& change, Output& output) {
  if (!up()) return;
  Guarded(output, [&] {
    output.proposed.push_back(EntryOf(change, OldForms()));
    if (OldForms() && HasOldForm(change)) {
      Note(driver_->node().ProposeConfChange(OldForm(change)), output);
    } else {
      Note(driver_->node().ProposeConfChange(change), output);
    }
    Settle(output);
  });
}

void Replica::Read(const CallId& call, Output& output) {
  if (!up()) return;
  Guarded(output, [&] {
    if (driver_->node().core().lead() == raft::kNone) {
      output.Note(invariants::Event::kReadRefused);
    }
    driver_->node().ReadIndex(EncodeCall(call));
    Settle(output);
  });
}

void Replica::Take(Output& output) {
  if (!CanTake()) return;
  Guarded(output, [&] {
    Effecter effects(*this, output);
    driver_->Take(effects);
    HearAll(output);
  });
}

void Replica::Sync(Output& output) {
  if (!CanSync()) return;
  Guarded(output, [&] {
    Effecter effects(*this, output);
    if (!disk_.Sync(output)) {
      driver_->Failed();
    } else if (driver_->appending().empty()) {
      driver_->Synced(effects);
    } else {
      driver_->Durable(effects);
      HearAll(output);
    }
  });
}

// What the drive late makes actions of.
void Replica::HearAll(Output& output) {
  if (setup_.drive == static_cast<uint64_t>(Drive::kLate)) return;
  while (driver_->CanHear()) {
    output.NoteHeard({&driver_->answers().front(), 1});
    driver_->Hear();
  }
}

void Replica::Hear(Output& output) {
  if (!CanHear()) return;
  Guarded(output, [&] {
    output.NoteHeard({&driver_->answers().front(), 1});
    driver_->Hear();
  });
}

void Replica::Apply(Output& output) {
  if (!CanApply()) return;
  Guarded(output, [&] {
    if (HasThreads()) {
      ApplyInParts(output);
      return;
    }
    Effecter effects(*this, output);
    if (!driver_->applying().empty()) {
      for (const raft::Entry& entry : driver_->applying().front().entries) {
        if (entry.index > driver_->applied()) break;
        output.skipped_bytes += entry.data.size();
      }
    }
    driver_->ApplyNext(effects);
  });
}

void Replica::Transfer(raft::NodeId to, Output& output) {
  if (!up()) return;
  Guarded(output, [&] {
    driver_->node().TransferLeader(to);
    Settle(output);
  });
}

void Replica::Forget(Output& output) {
  if (!up()) return;
  Guarded(output, [&] {
    const bool followed = driver_->node().core().lead() != raft::kNone;
    driver_->node().ForgetLeader();
    if (followed && driver_->node().core().lead() == raft::kNone) {
      output.Note(invariants::Event::kLeaderForgotten);
    }
    Settle(output);
  });
}

void Replica::Campaign(Output& output) {
  if (!up()) return;
  const bool led = leads();  // It is told all the same, and ignores it.
  Guarded(output, [&] {
    (void)driver_->node().Campaign();  // A refusal changes nothing.
    if (!led && driver_->node().core().role() != raft::Role::kFollower) {
      output.Note(invariants::Event::kCampaignForced);
    }
    Settle(output);
  });
}

void Replica::Report(raft::NodeId peer, bool well, Output& output) {
  if (!leads()) return;
  Guarded(output, [&] {
    driver_->node().ReportSnapshot(peer, well ? raft::SnapshotStatus::kFinished
                                              : raft::SnapshotStatus::kFailed);
    if (!well) output.Note(invariants::Event::kSnapshotReported);
    Settle(output);
  });
}

void Replica::Unreachable(raft::NodeId peer, Output& output) {
  if (!leads()) return;
  Guarded(output, [&] {
    driver_->node().ReportUnreachable(peer);
    output.Note(invariants::Event::kUnreachableReported);
    Settle(output);
  });
}

void Replica::Compact(uint64_t keep, Output& output) {
  if (!CanCompact()) return;
  Guarded(output, [&] {
    const raft::Index applied = driver_->applied();
    if (HasThreads()) {
      // The node itself looks at what it does not know to be applied: it hears
      // of whole messages only.
      const raft::Index known = driver_->node().core().log().applied();
      keep = std::max(keep, applied - std::min(applied, known));
    }
    const std::string sessions = sessions_ ? sessions_->Save() : "";
    disk_.Compact(applied, keep, membership(),
                  EncodeImage(last_change_, store_, sessions), output);
  });
}

void Replica::Fail(uint64_t keep, Output& output) {
  if (!CanFail()) return;
  output.took_effect = disk_.FailLater(keep);
  if (output.took_effect) return;
  Guarded(output, [&] {
    disk_.Crash(keep, output);
    driver_->Failed();
  });
}

void Replica::Fill(uint64_t bytes, Output& output) {
  output.took_effect = up() && disk_.Fill(bytes);
}

void Replica::Crash(uint64_t keep, Output& output) {
  if (broken() || (!up() && disk_.ends() == 1)) return;
  Guarded(output, [&] {
    End();
    disk_.Crash(keep, output);
  });
}

void Replica::Kill(Output& output) {
  if (!up() || !disk_.Kill()) return;
  output.took_effect = true;
  End();
}

void Replica::Restart(Output& output, uint64_t fails) {
  if (up() || broken()) return;
  Start(output, fails == 0 ? std::nullopt : std::optional(fails - 1));
}

std::shared_ptr<Member> Replica::Copy() const {
  return std::make_shared<Replica>(*this);
}

}  // namespace harness
