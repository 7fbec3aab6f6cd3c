#include "harness/backends/node/checks/checked_machine.h"

#include <algorithm>
#include <cstring>
#include <exception>
#include <memory>
#include <stdexcept>
#include <utility>
#include <variant>

#include "harness/backends/node/checks/late_snapshot.h"
#include "harness/backends/node/events.h"
#include "harness/backends/node/operations.h"
#include "harness/backends/node/preemption.h"
#include "raft/base/payload.h"
#include "raft/wire/conf_change_codec.h"

namespace harness::node_sim {
namespace {

std::unexpected<raft::Error> InjectedError() {
  return raft::Fail(raft::ErrorCode::kIo, std::string(kInjected));
}

// A state machine may reuse its buffer as soon as `put` returns.
void PutAndOverwrite(const raft::StateMachine::Put& put,
                     std::string_view piece) {
  std::string buffer(piece);
  put(buffer);
  explicit_bzero(buffer.data(), buffer.size());
}

}  // namespace

// Reports an exception of the workload's code, and returns an empty result.
// `in_key` replaces `method` in the signature, which campaign stores keep.
template <typename Call>
auto CheckedMachine::Guarded(std::string_view method, const Call& call,
                             std::string_view in_key) {
  const Preemption::Shield shield;  // The workload may hold its own mutexes.
  std::string text = "an exception of an unknown type";
  std::string message;
  try {
    return call();
  } catch (const StateDiskFailure& failure) {
    failed_ = true;
    disk_error_ = failure.error;
    return decltype(call())();
  } catch (const std::exception& exception) {
    message = exception.what();
    text = Excerpt(message);
  } catch (...) {  // NOLINT(bugprone-empty-catch): reported below.
  }
  if (run_.workload.open != nullptr && stored_.disk_failed()) {
    failed_ |= executor_.current() == WorkerId::kApply;
    throw std::runtime_error(std::string(kInjected));
  }
  run_.events.Violate(kNoMachineFailure,
                      KeyOfException(in_key.empty() ? method : in_key, message),
                      "{} throws on {}, and an exception stops a node: {}",
                      method, run_.oracle.NameOfThrower(instance_), text);
  return decltype(call())();
}

raft::Result<void> CheckedMachine::Open() {
  if (run_.workload.open == nullptr) {
    stored_.environment().Start();
    instance_ =
        run_.oracle.NewInstance(instance_.node, stored_.environment().get());
    if (!instance_.machine->DurableIndex()) return {};
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "a state machine with a DurableIndex needs "
                      "Workload::open");
  }
  raft::Result<Instance> opened = stored_.Open();
  if (!opened) return std::unexpected(opened.error());
  instance_ = *std::move(opened);
  opened_at_ = instance_.machine->DurableIndex();
  snapshot_position_ = instance_.position;
  return {};
}

std::optional<raft::Index> CheckedMachine::DurableIndex() {
  return Guarded("DurableIndex",
                 [&] { return instance_.machine->DurableIndex(); });
}

raft::Result<void> CheckedMachine::FlushState() {
  if (!MayRun("FlushState", WorkerId::kApply)) return {};
  MaybeThrow("FlushState");
  snapshot_position_ = instance_.position;
  raft::Result<void> flushed =
      Guarded("FlushState", [&] { return stored_.Flush(instance_); });
  if (disk_error_) return std::unexpected(*disk_error_);
  if (!flushed) {
    run_.events.Violate(kNoMachineFailure, "flush_error",
                        "FlushState fails on {}, and an error stops a node: {}",
                        Name(), flushed.error().Text());
  }
  return flushed;
}

// The entry that leaves a joint configuration by itself has no context.
Committed CheckedMachine::WithWorkloadContext(const raft::Entry& entry,
                                              raft::MembershipChange change) {
  Committed committed = {.entry = entry, .proposed = change.change};
  raft::Payload& context = change.change.context;
  if (run_.workload.change_context != nullptr && !context.empty()) {
    context = raft::Payload(run_.operations.ContextOf(committed.proposed));
    committed.entry.type = raft::EntryType::kConfChangeV2;
    committed.entry.data = raft::Payload(raft::wire::Encode(change.change));
  }
  committed.change = std::move(change);
  return committed;
}

bool CheckedMachine::MayRun(std::string_view method, WorkerId worker) {
  if (executor_.current() != worker) {
    run_.events.Violate(kThreadingContract, "wrong_thread",
                        "node {} calls {} outside the thread {}",
                        instance_.node, method, NameOf(worker));
  } else if (worker == WorkerId::kApply &&
             accepted_in_round_ == executor_.rounds(worker)) {
    run_.events.Violate(kThreadingContract, "accepts_races",
                        "node {} has called Accepts while the apply thread was "
                        "about to call {}, which is a data race",
                        instance_.node, method);
  } else if (failed_ && worker != WorkerId::kSnapshot) {
    run_.events.Violate(kFailuresStopTheNode, "machine_used",
                        "node {} calls {} after its state machine has failed",
                        instance_.node, method);
  }
  return !run_.events.violated();
}

// Only the loop can hand out or drop a result.
void CheckedMachine::CountResult(const std::string& result) {
  const uint64_t round = executor_.rounds(WorkerId::kLoop);
  if (std::exchange(loop_round_, round) != round) result_bytes_ = 0;
  const uint64_t bytes_max = run_.settings.result_bytes_max;
  if (result_bytes_ >= bytes_max) {
    run_.events.Violate(kResourcesAreBounded, "result_bytes",
                        "node {} runs its state machine while it holds {} "
                        "bytes of results, but result_bytes_max is {}",
                        instance_.node, result_bytes_, bytes_max);
  }
  result_bytes_ += result.size();
  if (result_bytes_ >= bytes_max) {
    run_.events.Reach(invariants::Milestone::kResultsAtLimit);
  }
}

void CheckedMachine::AddToList(const Operation& command) {
  NodeMember& member = run_.member(instance_.node);
  if (run_.events.violated() || !member.up()) return;
  member.list().push_back(command.command);
  run_.events.Report(run_.ledger.Applied(instance_.node, member.list().size(),
                                         command.command));
}

bool CheckedMachine::Fails(bool& fault, std::string_view method) {
  if (!std::exchange(fault, false)) return false;
  run_.events.NoteCall("An injected fault makes {} fail on node {}.", method,
                       instance_.node);
  return true;
}

void CheckedMachine::MaybeThrow(std::string_view method) {
  if (!Fails(faults_.throws, method)) return;
  failed_ = true;
  throw std::runtime_error(std::string(kInjected));
}

raft::Result<std::string> CheckedMachine::Apply(const raft::Entry& entry) {
  if (!MayRun("Apply", WorkerId::kApply)) return {};
  MaybeThrow("Apply");
  failed_ = Fails(faults_.apply_fails, "Apply");
  if (failed_) return InjectedError();
  const Operation* const operation = run_.operations.Unwrap(entry.data.view());
  if (operation == nullptr || operation->is_query) {
    run_.events.Violate(
        "only_calls_are_applied", "node.unknown_data",
        "node {} applies entry {}, which no client proposed: {}",
        instance_.node, entry.index, Excerpt(entry.data.view()));
    return {};
  }
  Committed committed = {.entry = entry, .operation = operation};
  committed.entry.data = raft::Payload(operation->bytes);
  std::string result = Guarded("Apply", [&] {
    return run_.oracle.Apply(instance_, std::move(committed));
  });
  if (disk_error_) return std::unexpected(*disk_error_);
  AddToList(*operation);
  CountResult(result);
  return result;
}

bool CheckedMachine::Accepts(const raft::Entry& entry,
                             const raft::ConfChangeV2& change) {
  if (!MayRun("Accepts", WorkerId::kLoop)) return true;
  if (executor_.queued(WorkerId::kApply) > 0) {
    run_.events.Violate(kThreadingContract, "accepts_races",
                        "node {} calls Accepts for entry {} while the apply "
                        "thread has work, which is a data race",
                        instance_.node, entry.index);
    return true;
  }
  if (executor_.IsSuspended(WorkerId::kApply))
    accepted_in_round_ = executor_.rounds(WorkerId::kApply);
  if (entry.index <= opened_at_.value_or(0)) {
    run_.events.Violate("membership_agrees", "node.asked_again",
                        "node {} calls Accepts for entry {}, but its state is "
                        "already past that entry",
                        instance_.node, entry.index);
  }
  const bool accepted = Guarded("Accepts", [&] {
    const Committed shown = WithWorkloadContext(entry, {.change = change});
    return instance_.caller->Accepts(shown.entry, shown.change.value().change);
  });
  run_.accepted.emplace(entry.index, accepted);
  last_asked_ = {.index = entry.index, .accepted = accepted};
  return last_asked_.accepted;
}

raft::Result<std::string> CheckedMachine::Changed(
    const raft::Entry& entry, const raft::MembershipChange& change) {
  if (!MayRun("Changed", WorkerId::kApply)) return {};
  if (opened_at_ && !run_.accepted[entry.index]) {
    const Preemption::Shield shield;
    stored_.CheckRefusalIsDurable(entry.index);
  }
  std::string result = Guarded("Changed", [&] {
    return run_.oracle.Apply(instance_, WithWorkloadContext(entry, change));
  });
  if (disk_error_) return std::unexpected(*disk_error_);
  return result;
}

std::string CheckedMachine::Query(std::string_view question) {
  if (!MayRun("Query", WorkerId::kApply)) return {};
  MaybeThrow("Query");
  const Operation* const query = run_.operations.Unwrap(question);
  if (query == nullptr) {
    run_.events.Violate("only_calls_are_applied", "node.unknown_query",
                        "node {} runs a query that no client sent: {}",
                        instance_.node, Excerpt(question));
    return {};
  }
  ++queries_;
  std::string value =
      Guarded("Query", [&] { return run_.oracle.Query(instance_, *query); });
  CountResult(value);
  results_[query->number] = {instance_.position, value};
  return value;
}

std::optional<CheckedMachine::QueryResult> CheckedMachine::TakeResult(
    const Operation& query) {
  auto found = results_.extract(query.number);
  if (found.empty()) return std::nullopt;
  return std::move(found.mapped());
}

raft::StateMachine::Picture CheckedMachine::TakePicture() {
  if (!MayRun("TakePicture", WorkerId::kApply)) return Observed({}, "");
  MaybeThrow("TakePicture");
  snapshot_position_ = instance_.position;
  run_.events.NoteCall("Node {} calls TakePicture.", instance_.node);
  constexpr std::string_view kEither = "TakePicture or its function";
  const auto take = [&] { return instance_.machine->TakePicture(); };
  raft::Result<std::string> at_once;
  {
    const Preemption::Shield shield;
    const Picture first = Guarded("TakePicture", take, kEither);
    if (run_.events.violated()) return Observed({}, "");
    at_once = Guarded(
        "A snapshot's function", [&] { return BytesOf(first); }, kEither);
  }
  return Observed(Guarded("TakePicture", take), std::move(at_once));
}

// Keeps the form of the picture, because the node treats the two differently.
// `at_once` is from another picture of the same state.
raft::StateMachine::Picture CheckedMachine::Observed(
    Picture picture, raft::Result<std::string> at_once) {
  const bool is_whole = std::holds_alternative<Bytes>(picture);
  const WrittenSnapshot written = {.snapshot = {},
                                   .position = instance_.position,
                                   .writer = instance_.history,
                                   .calls = instance_.history->size(),
                                   .release = instance_.release};
  const auto first = std::make_shared<std::optional<std::string>>();
  Bytes write = [this, picture = std::move(picture), written, first,
                 at_once = std::move(at_once)]() -> raft::Result<std::string> {
    if (!MayRun("a snapshot's function", WorkerId::kSnapshot) ||
        Fails(faults_.snapshot_fails, "a snapshot")) {
      run_.facts.Note(instance_.node, Fact::kSnapshotFunctionFailed);
      return InjectedError();
    }
    raft::Result<std::string> bytes =
        Guarded("A snapshot's function", [&] { return BytesOf(picture); });
    // The liveness phase raises the limit.
    run_.facts.Note(
        instance_.node, Fact::kSnapshotFunctionFailed,
        !bytes ||
            (!run_.healed && bytes->size() > run_.settings.snapshot_bytes_max));
    if (!bytes && stored_.disk_failed()) return bytes;
    if (!bytes) {
      run_.events.Violate(kNoMachineFailure, "snapshot_error",
                          "a snapshot fails on {}: {}", Name(),
                          bytes.error().Text());
    } else if (!first->has_value()) {
      *first = *bytes;
      last_written_ = {written.position, bytes->size()};
      run_.NoteSnapshot(instance_.node, bytes->size());
      const WrittenSnapshot& late = run_.oracle.Wrote(written, *bytes);
      run_.events.NoteCall("Node {} writes a snapshot of {} bytes.",
                           instance_.node, bytes->size());
      Guarded("TakePicture", [&] {
        if (at_once)
          CheckLateSnapshot(run_, Name(), late, position(), *at_once);
      });
    } else if (*first != *bytes) {
      run_.events.Violate(kNoMachineFailure, "snapshot_varies",
                          "a snapshot's function on {} writes other bytes "
                          "when it is called again. Read the clock and fix the "
                          "order of records in TakePicture",
                          Name());
    }
    return bytes;
  };
  if (is_whole) return write;
  return [write](const Put& put) -> raft::Result<void> {
    const raft::Result<std::string> bytes = write();
    if (!bytes) return std::unexpected(bytes.error());
    const std::string_view all = *bytes;
    PutAndOverwrite(put, all.substr(0, all.size() / 2));
    PutAndOverwrite(put, all.substr(all.size() / 2));
    return {};
  };
}

raft::Result<void> CheckedMachine::Restore(const raft::Snapshot& snapshot) {
  return Load(snapshot, /*in_pieces=*/false);
}

// The oracle needs all the data before the workload's state machine gets any.
raft::Result<void> CheckedMachine::RestoreFrom(const raft::Snapshot& head,
                                               raft::SnapshotSource& data) {
  std::string bytes;
  for (;;) {
    const raft::Result<std::string_view> piece = data.Next();
    if (!piece) return std::unexpected(piece.error());
    if (piece->empty()) break;
    bytes += *piece;
  }
  raft::Snapshot whole = head;
  whole.data = raft::Payload(bytes);
  return Load(whole, /*in_pieces=*/true);
}

raft::Result<void> CheckedMachine::Load(const raft::Snapshot& snapshot,
                                        bool in_pieces) {
  if (!MayRun("Restore", WorkerId::kApply)) return {};
  const uint64_t round = executor_.rounds(WorkerId::kLoop);
  if (std::exchange(restore_round_, round) == round) {
    run_.events.Violate(kResourcesAreBounded, "queued_snapshots",
                        "node {} had queued the snapshot at index {} behind "
                        "another one for its state machine",
                        instance_.node, snapshot.index);
  }
  failed_ = Fails(faults_.restore_fails, "Restore");
  if (failed_) return InjectedError();
  const Preemption::Shield shield;
  Guarded(
      RestoreName(*instance_.machine, in_pieces),
      [&] { run_.oracle.Restore(instance_, snapshot, in_pieces); }, "Restore");
  if (disk_error_) return std::unexpected(*disk_error_);
  snapshot_position_ = instance_.position;
  run_.NoteSnapshot(instance_.node, snapshot.data.size());
  ListCommands();
  return {};
}

void CheckedMachine::ListCommands() {
  std::vector<uint64_t>& list = run_.member(instance_.node).list();
  const size_t before = std::exchange(list, {}).size();
  for (size_t at = 0; at < instance_.position; ++at) {
    const Operation* const operation = run_.oracle.log()[at].operation;
    if (operation != nullptr) AddToList(*operation);
  }
  run_.events.Report(
      invariants::ListsNeverShrink(instance_.node, before, list.size()));
}

// The position stands in for a workload that has no digest. A second scheme
// imitates a rolling upgrade.
std::optional<raft::StateDigest> CheckedMachine::CurrentStateDigest() {
  if (run_.settings.digests == 0 || run_.events.violated()) return std::nullopt;
  const Preemption::Shield shield;
  // The other release may have a digest.
  const uint64_t stand_in = HasPreviousRelease(run_.workload) ? UINT32_MAX : 0;
  const raft::StateDigest own =
      instance_.machine->CurrentStateDigest().value_or(
          raft::StateDigest{.scheme = stand_in, .value = position()});
  const uint64_t release = instance_.node % run_.settings.digests;
  return raft::StateDigest{.scheme = own.scheme + release,
                           .value = own.value + release};
}

}  // namespace harness::node_sim
