#include "harness/backends/node/checks/oracle.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <optional>
#include <ranges>
#include <utility>

#include "harness/backends/node/checks/environment_causes.h"
#include "harness/backends/node/result_text.h"
#include "harness/world/printable.h"
#include "raft/base/check.h"
#include "raft/base/error.h"
#include "raft/base/payload.h"

namespace harness::node_sim {
namespace {

// A query may change a shadow as it changes the replica, and so hide the bug.
// Shadows are therefore rebuilt, at a cost of this many applies per query.
constexpr size_t kAppliesPerQuery = 16;
constexpr size_t kReasonBytesMax = 1000;
// The term of the entries that list the initial members.
constexpr raft::Term kInitialMembersTerm = 1;

std::string TextOf(const raft::Result<std::string>& result) {
  return result ? *result : fmt::format("error: {}", result.error().Text());
}

bool IsSameEntry(const Committed& a, const Committed& b) {
  return a.entry.index == b.entry.index && a.entry.term == b.entry.term &&
         a.operation == b.operation && a.entry.data == b.entry.data;
}

}  // namespace

Instance Oracle::InstanceOf(raft::NodeId node, MachinePtr machine) {
  if (HasPreviousRelease(workload_))
    events_.NoteCall("Node {} runs the {}.", node, NameOf(machine->release()));
  return {.node = node,
          .release = machine->release(),
          .caller = std::make_shared<ShortLivedArguments>(*machine),
          .machine = std::move(machine),
          .history = &histories_.emplace_back()};
}

Instance Oracle::NewInstance(raft::NodeId node,
                             const Environment& environment) {
  Instance instance = InstanceOf(node, NewMachine(workload_, environment));
  if (!started_.insert(node).second) {
    events_.NoteCall("Node {} gets a new state machine.", node);
  }
  return instance;
}

size_t Oracle::PositionAt(raft::Index index) const {
  const auto end = std::ranges::upper_bound(
      log_, index, {}, [](const Committed& one) { return one.entry.index; });
  return static_cast<size_t>(end - log_.begin());
}

const Committed* Oracle::EntryAt(const raft::EntryId& place) const {
  const size_t position = PositionAt(place.index);
  if (position == 0) return nullptr;
  const Committed& committed = log_[position - 1];
  const bool matches = committed.entry.index == place.index &&
                       committed.entry.term == place.term;
  return matches ? &committed : nullptr;
}

const raft::ConfState* Oracle::MembersAt(size_t position) const {
  for (; position > 0; --position) {
    if (const auto& change = log_[position - 1].change) return &change->members;
  }
  return nullptr;
}

std::string Oracle::Describe(const Committed& committed) const {
  return fmt::format("entry {} ({})", committed.entry.index,
                     committed.change
                         ? ChangeText(committed.change->change)
                         : operations_.Describe(*committed.operation));
}

std::string Oracle::Name(const Instance& instance) const {
  return WithRelease(workload_, events_.Name(instance.node), instance.release);
}

std::string Oracle::ReferenceName() const {
  return WithRelease(workload_, "the reference", Release::kCurrent);
}

std::string Oracle::NameOfThrower(const Instance& instance) const {
  return runs_reference_ && instance.release == Release::kPrevious
             ? ReferenceName()
             : Name(instance);
}

void Oracle::NoteCall(const Instance& instance, const MachineCall& call) {
  last_call_ = {.history = instance.history,
                .calls = instance.history->size(),
                .call = call};
}

Finding Oracle::Explain(const Mismatch& mismatch) {
  last_call_.expected = mismatch.expected;
  last_call_.expected_after = mismatch.expected_after;
  return Diagnose(workload_, log_, mismatch);
}

// Returns false if `committed` is not the instance's next entry.
bool Oracle::Append(const Instance& instance, Committed committed) {
  if (instance.position < log_.size()) {
    const Committed& known = log_[instance.position];
    if (!IsSameEntry(known, committed)) {
      events_.Violate("state_machine_safety", "node.other_entry",
                      "node {} applies {} where another node applied {}",
                      instance.node, Describe(committed), Describe(known));
    } else if (committed.change) {
      CheckOutcome(instance, known, *committed.change);
    }
    return !events_.violated();
  }
  committed.commands = log_.empty() ? 0 : log_.back().commands;
  committed.first_replica = instance.history;
  committed.calls = instance.history->size();
  committed.first_release = instance.release;
  if (committed.operation != nullptr) {
    ++committed.commands;
    const auto [first, is_new] =
        applied_.emplace(committed.operation->number, committed.entry.index);
    committed.is_repeat = !is_new && workload_.retries;
    // CallEntries counts the copies of equal commands.
    if (!is_new && !workload_.retries && !operations_.equal_bytes()) {
      events_.Violate("only_calls_are_applied", "node.applied_twice",
                      "node {} applies {}, a copy of entry {}. Cause: the "
                      "library duplicated the command, which no client resent. "
                      "The bug is not in the state machine",
                      instance.node, Describe(committed), first->second);
      return false;
    }
  }
  if (reference_ == nullptr) reference_ = NewMachine(workload_);
  Committed& known = log_.emplace_back(std::move(committed));
  if (!known.is_repeat) {
    runs_reference_ = true;
    known.result = TextOf(ApplyTo(*reference_, known));
    runs_reference_ = false;
    if (known.operation != nullptr)
      results_.Add(*known.operation, known.result);
  }
  using invariants::Milestone;
  if (known.is_repeat) events_.Reach(Milestone::kCommandRepeated);
  if (known.change && !known.change->made) {
    events_.Reach(Milestone::kChangeRefused);
  }
  return true;
}

// The library decides on a change, after it has asked the state machine.
void Oracle::CheckOutcome(const Instance& instance, const Committed& known,
                          const raft::MembershipChange& change) {
  if (!known.change || (known.change->made == change.made &&
                        known.change->members == change.members)) {
    return;
  }
  const auto observe = [&](raft::StateMachine& machine) {
    return std::string(machine.Accepts(known.entry, change.change) ? "accepts"
                                                                   : "refuses");
  };
  const MachineHistory earlier = CallsOfFirstReplica(known);
  const std::string expected =
      ObserveAfter(workload_, log_, earlier, observe, known.first_release);
  const std::string actual = observe(*instance.machine);
  std::string finding =
      "Observation: Accepts returns the same for the two state machines";
  if (actual != expected) {
    finding = fmt::format(
        "Its state machine {} the change, and the other {} it. {}", actual,
        expected,
        Diagnose(workload_, log_,
                 {*instance.history, observe, expected, actual, earlier, false,
                  instance.release, known.first_release})
            .text);
  } else if (const auto cause = DiagnoseEnvironment(
                 workload_, log_, earlier, known.first_release, observe)) {
    finding = cause->text;
  }
  events_.Violate(
      "membership_agrees", "node.other_outcome",
      "{} has another outcome on {} than on {}. {}", Describe(known),
      Name(instance),
      WithRelease(workload_, "an earlier node", known.first_release), finding);
}

void Oracle::NoteApplied(const Instance& instance, const Committed& committed,
                         std::string_view result) {
  if (!events_.takes_notes()) return;
  if (!committed.change) {
    events_.NoteCall(
        "Node {} applies {}{} and gets {}.", instance.node, Describe(committed),
        committed.is_repeat ? ", a repeat," : "",
        ResultText(workload_, committed.operation, result, committed.result));
  } else if (committed.entry.term > kInitialMembersTerm) {
    events_.NoteCall(
        "Node {} applies {}{}.", instance.node, Describe(committed),
        committed.change->made ? "" : ", a change that is not made");
  }
}

std::string Oracle::Apply(Instance& instance, Committed committed) {
  NoteCall(instance, {.position = instance.position + 1});
  last_call_.command = committed.operation;
  if (!Append(instance, std::move(committed))) return {};
  Committed& known = log_[instance.position];
  const raft::Result<std::string> result =
      instance.write({.position = instance.position + 1}, known.entry.index,
                     [&] { return ApplyTo(*instance.caller, known); });
  if (!result) {
    events_.Violate(kNoMachineFailure, "apply_error",
                    "{} fails on {}, and an error stops a node: {}",
                    Describe(known), Name(instance), result.error().Text());
    return {};
  }
  const bool is_first = !std::exchange(known.was_applied, true);
  if (known.is_repeat && is_first) known.result = *result;
  NoteApplied(instance, known, *result);
  if (*result != known.result) {
    const auto observe = [&](raft::StateMachine& machine) {
      return TextOf(ApplyTo(machine, known));
    };
    Mismatch mismatch = {*instance.history, observe, known.result, *result};
    mismatch.release = instance.release;
    mismatch.expected_release = known.first_release;
    if (known.is_repeat) mismatch.expected_after = CallsOfFirstReplica(known);
    const Finding finding = Explain(mismatch);
    const ResultTexts texts =
        Contrast(workload_, known.operation, *result, known.result);
    events_.Violate(
        kReplicasMatchReference, finding.key,
        "{} returns {} on {}, but {} on {}. {}", Describe(known), texts.actual,
        Name(instance), texts.expected,
        known.is_repeat
            ? WithRelease(workload_, "the first replica", known.first_release)
            : ReferenceName(),
        finding.text);
  }
  instance.history->push_back({.position = ++instance.position});
  if (workload_.check != nullptr) RunCheck(instance, Describe(known));
  if (events_.violated() && known.operation != nullptr)
    results_.Name(*known.operation);
  return *result;
}

std::string Oracle::ExpectedResult(Instance& instance, const Operation& query) {
  if (instance.shadow == nullptr ||
      instance.shadow_queries * kAppliesPerQuery >= instance.position) {
    instance.shadow = NewMachine(workload_);
    instance.shadow_history.clear();
    instance.shadow_position = 0;
    instance.shadow_queries = 0;
  }
  while (instance.shadow_position < instance.position) {
    const Committed& next = log_[instance.shadow_position++];
    if (next.is_repeat) continue;
    (void)ApplyTo(*instance.shadow, next);
    instance.shadow_history.push_back({.position = instance.shadow_position});
  }
  ++instance.shadow_queries;
  return instance.shadow->Query(query.bytes);
}

std::string Oracle::Query(Instance& instance, const Operation& query) {
  if (workload_.query == nullptr) return {};
  const MachineCall call = {.position = instance.position, .query = &query};
  NoteCall(instance, call);
  std::string result = instance.caller->Query(query.bytes);
  runs_reference_ = true;
  const std::string expected = ExpectedResult(instance, query);
  runs_reference_ = false;
  results_.Add(query, expected);
  if (events_.takes_notes()) {
    events_.NoteCall("Node {} runs the query {} and gets {}.", instance.node,
                     operations_.Describe(query),
                     ResultText(workload_, &query, result, expected));
  }
  if (result != expected) {
    const auto observe = [&](raft::StateMachine& machine) {
      return machine.Query(query.bytes);
    };
    Mismatch mismatch = {*instance.history, observe, expected, result};
    mismatch.release = instance.release;
    if (instance.shadow_queries > 1) {
      mismatch.expected_after = instance.shadow_history;
    }
    const Finding finding = Explain(mismatch);
    const ResultTexts texts = Contrast(workload_, &query, result, expected);
    events_.Violate(kReplicasMatchReference, finding.key,
                    "the query {} returns {} on {}, but {} on {} after the "
                    "same commands. {}",
                    operations_.Describe(query), texts.actual, Name(instance),
                    texts.expected, ReferenceName(), finding.text);
    results_.Name(query);
  }
  instance.history->push_back(call);
  instance.shadow_history.push_back(call);
  return result;
}

const WrittenSnapshot& Oracle::Wrote(WrittenSnapshot written,
                                     std::string_view bytes) {
  const MachineHistory& writer = *written.writer;
  last_call_ = {
      .history = &writer,
      .calls = writer.size(),
      .call = {.position = writer.empty() ? 0 : writer.back().position},
      .picture = written.position};
  if (written.position > 0) {
    const raft::Entry& last = log_[written.position - 1].entry;
    written.snapshot.index = last.index;
    written.snapshot.term = last.term;
  }
  if (const raft::ConfState* const members = MembersAt(written.position))
    written.snapshot.conf_state = *members;
  written.snapshot.data = raft::Payload(bytes);
  results_.AddSnapshot(bytes.size());
  return snapshots_.emplace_back(std::move(written));
}

const WrittenSnapshot* Oracle::Find(const Instance& instance,
                                    const raft::Snapshot& snapshot) {
  const size_t position = PositionAt(snapshot.index);
  for (const WrittenSnapshot& written : std::views::reverse(snapshots_)) {
    if (written.position != position ||
        written.snapshot.data != snapshot.data) {
      continue;
    }
    if (written.snapshot.conf_state == snapshot.conf_state) return &written;
    events_.Violate(kSnapshotsMatchTheLog, "other_members",
                    "node {} restores a snapshot at index {} whose membership "
                    "is not the one at that index",
                    instance.node, snapshot.index);
    return nullptr;
  }
  events_.Violate(kSnapshotsMatchTheLog, "other_data",
                  "node {} restores a snapshot at index {} with data that no "
                  "state machine wrote at that index",
                  instance.node, snapshot.index);
  return nullptr;
}

void Oracle::Restore(Instance& instance, const raft::Snapshot& snapshot,
                     bool in_pieces) {
  const WrittenSnapshot* const written = Find(instance, snapshot);
  if (written == nullptr) return;
  const std::string_view method = RestoreName(*instance.machine, in_pieces);
  events_.NoteCall("Node {} restores the snapshot at index {}{}: {}.",
                   instance.node, snapshot.index,
                   method == "RestoreFrom" ? " with RestoreFrom" : "",
                   Excerpt(snapshot.data.view()));
  const MachineCall call = {.position = written->position,
                            .restored = written,
                            .in_pieces = in_pieces};
  NoteCall(instance, call);
  results_.AddRestore();
  const auto restored =
      instance.write(call, snapshot.index, [&]() -> raft::Result<std::string> {
        const auto done = RestoreTo(*instance.caller, snapshot, in_pieces);
        if (!done) return std::unexpected(done.error());
        return {};
      });
  if (!restored) {
    events_.Violate(
        kNoMachineFailure, "restore_error",
        "{} on {} rejects the snapshot that {} wrote at index {}: {}", method,
        Name(instance),
        WithRelease(workload_, "the state machine", written->release),
        snapshot.index, restored.error().Text());
    return;
  }
  instance.position = written->position;
  instance.shadow = nullptr;
  instance.history->push_back(call);
  if (workload_.check != nullptr) {
    RunCheck(instance, fmt::format("the snapshot at index {}", snapshot.index));
  }
}

void Oracle::RunCheck(Instance& instance, std::string_view after) {
  if (events_.violated()) return;
  std::string reason;
  try {
    const CheckResult result = instance.machine->Check(workload_);
    if (result) return;
    if (!result.reason().empty())
      reason = ": " + Printable(result.reason(), kReasonBytesMax);
  } catch (const std::exception& exception) {
    events_.Violate(kNoMachineFailure,
                    KeyOfException("check", exception.what()),
                    "the check throws on {} after {}: {}", Name(instance),
                    after, Excerpt(exception.what()));
    return;
  }
  const Finding finding = Diagnose(workload_, log_,
                                   {.history = *instance.history,
                                    .observe = ObserverOfCheck(workload_),
                                    .expected = "holds",
                                    .actual = "fails",
                                    .expected_is_claim = true});
  events_.Violate(kWorkloadCheck, finding.key,
                  "the check fails on {} after {}{}. {}", Name(instance), after,
                  reason, finding.text);
}

}  // namespace harness::node_sim
