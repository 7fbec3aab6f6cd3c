#include "harness/backends/node/checks/diagnosis.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <ranges>
#include <span>
#include <utility>
#include <vector>

#include "harness/backends/node/checks/environment_causes.h"
#include "harness/backends/node/checks/short_lived_arguments.h"
#include "harness/backends/node/workload_files.h"
#include "raft/base/payload.h"

namespace harness::node_sim {
namespace {

constexpr KnownFinding kNondeterministic = {
    "nondeterministic",
    "Cause: the state machine is not deterministic. The same calls give "
    "different results on two new instances. Look for a steady clock, random "
    "numbers, "
    "addresses, and shared or uninitialized variables"};
constexpr KnownFinding kCommandsAlone = {
    "commands_alone",
    "Cause: these commands break the check by themselves, on a single instance "
    "and without any fault. The bug is in Apply or in the check"};
constexpr KnownFinding kRetry = {
    "retry_applied_twice",
    "Cause: a retried command took effect twice. A client may send a command "
    "again, so Apply must recognize the repeat, for example by its client and "
    "sequence number"};
constexpr KnownFinding kQueryWrites = {
    "query_writes",
    "Cause: Query changes the state. The result is right if the earlier "
    "queries are left out. Query must only read"};
constexpr KnownFinding kRestoreKeepsState = {
    "restore_keeps_state",
    "Cause: Restore keeps part of the old state. Clear every container and "
    "cache before you load the snapshot"};
constexpr KnownFinding kRestoreKeepsInitialState = {
    "restore_keeps_state",
    "Cause: Restore keeps part of the old state, and adds the snapshot to it. "
    "Clear every container, and assign every field"};
constexpr KnownFinding kRestoreSkipsState = {
    "restore_keeps_state",
    "Cause: Restore leaves part of the state unchanged. Look for a field that "
    "is saved but not restored"};
constexpr KnownFinding kRestoreLosesState = {
    "restore_loses_state",
    "Cause: Restore loses or alters state that the snapshot contains. Look for "
    "a field that it resets, misreads or computes wrongly"};
constexpr KnownFinding kIncompleteSnapshot = {
    "incomplete_snapshot",
    "Cause: state is missing from the snapshot. Save every field in "
    "TakePicture, or rebuild it in Restore. The iteration order of a hash "
    "container is state too"};
constexpr KnownFinding kAliasedSnapshot = {
    "snapshot_aliases_state",
    "Cause: the snapshot includes commands from after TakePicture. The "
    "function that TakePicture returns runs later, so it must own a copy of "
    "the state"};
constexpr KnownFinding kKeepsView = {
    "keeps_view",
    "Cause: the state machine keeps a view or pointer into an argument, which "
    "a node frees after the call. Copy the bytes, or keep the raft::Payload"};
constexpr KnownFinding kReorderedResult = {
    "iteration_order",
    "Observation: after Restore, the result has the same items in another "
    "order. Look for a result that depends on iteration order, as that of a "
    "hash container, or for fields that Restore swaps"};
constexpr KnownFinding kReorderedSnapshot = {
    "iteration_order",
    "Observation: a restored instance behaves differently, and writes the "
    "snapshot's bytes in another order. Look for a result that depends on "
    "iteration order, or for a field that is swapped or not saved"};
constexpr KnownFinding kRestoredDiffers = {
    "incomplete_snapshot",
    "Observation: an instance that restores the snapshot differs from the "
    "instance that wrote it. The snapshots of equal instances differ too, so "
    "their bytes do not show whether saving or restoring is wrong"};
constexpr KnownFinding kUnrepeatable = {
    "unrepeatable",
    "Observation: a new instance that gets the same calls of Apply, Query and "
    "Restore agrees with the reference. Look for state that TakePicture, "
    "Accepts or the check changes, or that does not come from the log"};

constexpr std::string_view kPiecesMatter =
    "Cause: RestoreFrom gives another state than Restore does with the same "
    "bytes. Its pieces may end anywhere, also inside a record, and it must "
    "replace the whole state";

// An experiment runs on so many instances, so that chance rarely decides it.
constexpr size_t kInstances = 4;

std::string SortedBytes(std::string bytes) {
  std::ranges::sort(bytes);
  return bytes;
}

bool HasSameBytes(const std::string& a, const std::string& b) {
  return SortedBytes(a) == SortedBytes(b);
}

std::vector<std::string_view> SortedNumbers(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789";
  std::vector<std::string_view> numbers;
  for (size_t at = text.find_first_of(kDigits); at < text.size();) {
    const size_t end = text.find_first_not_of(kDigits, at);
    numbers.push_back(text.substr(at, end - at));
    at = text.find_first_of(kDigits, end);
  }
  std::ranges::sort(numbers);
  return numbers;
}

// "1 2" is a reordering of "2 1", but 12 is not one of 21.
bool IsReordering(const std::string& a, const std::string& b) {
  return HasSameBytes(a, b) && SortedNumbers(a) == SortedNumbers(b);
}

MachineHistory Joined(CallSpan first, CallSpan second) {
  MachineHistory calls(first.begin(), first.end());
  calls.insert(calls.end(), second.begin(), second.end());
  return calls;
}

// Makes new instances and repeats calls on them.
class Repeater {
 public:
  // The bytes of three pictures of one state.
  struct Pictures {
    std::string first;
    std::string second;
    std::string late;  // Written after the writer's remaining calls.
  };

  Repeater(const Workload& workload, const CommittedLog& log, Release release)
      : workload_(workload), log_(log), release_(release) {}

  // Returns what `observe` returns after `calls`, or nothing if instances
  // disagree. They exist at the same time, so their addresses differ.
  std::optional<std::string> Agreed(CallSpan calls,
                                    const Observer& observe) const {
    std::vector<MachinePtr> machines;
    std::optional<std::string> agreed;
    while (machines.size() < kInstances) {
      TestedMachine& machine = *machines.emplace_back(New());
      std::string seen = ResultOf([&] {
        RepeatCalls(log_, machine, calls);
        return observe(machine);
      });
      if (agreed && *agreed != seen) return std::nullopt;
      agreed = std::move(seen);
    }
    return agreed;
  }

  // What instances with the same calls write.
  struct Snapshots {
    std::string one;
    bool order_varies = false;
    bool content_varies = false;  // Not only the order of the bytes does.
  };

  Snapshots SnapshotsAfter(CallSpan calls) const {
    Snapshots seen;
    bool is_first = true;
    seen.content_varies = !Agreed(calls, [&](raft::StateMachine& machine) {
      const std::string bytes = SnapshotOf(machine);
      if (std::exchange(is_first, false)) seen.one = bytes;
      seen.order_varies |= bytes != seen.one;
      return SortedBytes(bytes);
    });
    return seen;
  }

  // As Agreed, on one instance whose arguments end with their calls.
  std::string WithShortLivedArguments(CallSpan calls,
                                      const Observer& observe) const {
    const MachinePtr machine = New();
    ShortLivedArguments caller(*machine);
    return ResultOf([&] {
      RepeatCalls(log_, caller, calls);
      return observe(*machine);
    });
  }

  Pictures PicturesOf(const WrittenSnapshot& written) const {
    const MachinePtr machine = New();
    Pictures pictures;
    pictures.late = ResultOf([&] {
      RepeatCalls(log_, *machine, CallsBefore(written));
      pictures.first = SnapshotOf(*machine);
      pictures.second = SnapshotOf(*machine);
      const raft::StateMachine::Picture picture = machine->TakePicture();
      RepeatCalls(log_, *machine,
                  std::span(*written.writer).subspan(written.calls));
      return BytesOf(picture).value_or("");
    });
    return pictures;
  }

  bool RestoresInPieces() const { return New()->RestoresInPieces(); }

  // True if a new instance returns the reference's results up to `position`.
  bool ResultsRecur(size_t position) const {
    const MachinePtr machine = New();
    return std::ranges::all_of(
        log_ | std::views::take(position), [&](const Committed& committed) {
          return committed.is_repeat ||
                 ApplyTo(*machine, committed) == committed.result;
        });
  }

  MachineHistory Applies(size_t position, bool repeats) const {
    return AppliesUpTo(log_, position, repeats);
  }

 private:
  MachinePtr New() const {
    return NewMachine(workload_, {.release = release_});
  }

  const Workload& workload_;
  const CommittedLog& log_;
  const Release release_;
};

class Experiments {
 public:
  Experiments(const Repeater& repeater, const Mismatch& mismatch)
      : repeater_(repeater), mismatch_(mismatch) {}

  Finding Run() {
    Finding finding = Compare();
    if (disagreed_) return kNondeterministic;
    return finding;
  }

 private:
  std::string Observe(CallSpan calls) {
    const auto agreed = repeater_.Agreed(calls, mismatch_.observe);
    disagreed_ |= !agreed;
    return agreed.value_or("");
  }
  bool Agrees(CallSpan calls) { return Observe(calls) == correct_; }

  Finding Compare() {
    const MachineHistory& history = mismatch_.history;
    const size_t end = history.empty() ? 0 : history.back().position;
    correct_ = Observe(repeater_.Applies(end, /*repeats=*/false));
    if (disagreed_ || !repeater_.ResultsRecur(end)) return kNondeterministic;
    const bool as_expected = correct_ == mismatch_.expected;
    const auto& other = mismatch_.expected_after;
    if (!as_expected && !other) {
      return mismatch_.expected_is_claim && correct_ == mismatch_.actual
                 ? kCommandsAlone
                 : kNondeterministic;
    }
    if (!Agrees(repeater_.Applies(end, /*repeats=*/true))) return kRetry;
    return Explain(as_expected || !other ? history : *other);
  }

  // Removes parts of the wrong instance's history until it agrees.
  Finding Explain(MachineHistory history) {
    const std::string wrong = Observe(history);
    if (wrong == correct_) {
      // The other experiments have permanent arguments.
      return repeater_.WithShortLivedArguments(history, mismatch_.observe) ==
                     correct_
                 ? kUnrepeatable
                 : kKeepsView;
    }
    const bool reordered = IsReordering(wrong, correct_);
    for (;;) {
      std::erase_if(history, [](const MachineCall& call) {
        return call.query != nullptr;
      });
      if (Agrees(history)) return kQueryWrites;
      const auto last = std::find_if(
          history.rbegin(), history.rend(),
          [](const MachineCall& call) { return call.restored != nullptr; });
      if (last == history.rend()) return kNondeterministic;
      const CallSpan since(last.base() - 1, history.end());
      if (Agrees(since)) {
        return NameRestore(reordered ? kReorderedResult : kRestoreKeepsState,
                           history, history.size() - since.size());
      }
      // The writer of the snapshot may have been wrong already.
      MachineHistory inherited =
          Joined(CallsBefore(*last->restored), since.subspan(1));
      if (Agrees(inherited)) return ExplainSnapshot(since, reordered);
      history = std::move(inherited);
    }
  }

  // `since` starts with the Restore of a snapshot whose writer was right.
  Finding ExplainSnapshot(CallSpan since, bool reordered) {
    const WrittenSnapshot& written = *since.front().restored;
    const Repeater::Pictures pictures = repeater_.PicturesOf(written);
    if (AgreesWith(pictures.first, since)) {
      if (AgreesWith(pictures.second, since) &&
          !AgreesWith(pictures.late, since)) {
        return kAliasedSnapshot;
      }
      const std::string from_views =
          repeater_.WithShortLivedArguments(CallsBefore(written), SnapshotOf);
      return AgreesWith(from_views, since) ? kUnrepeatable : kKeepsView;
    }
    return NameRestore(reordered ? kReorderedResult : ExplainRestore(since),
                       since, 0);
  }

  // `finding` blames the Restore at `calls[at]`, which may be a RestoreFrom.
  Finding NameRestore(Finding finding, CallSpan calls, size_t at) {
    if (!calls[at].in_pieces) return finding;
    MachineHistory whole(calls.begin(), calls.end());
    whole[at].in_pieces = false;
    if (Agrees(whole)) return {finding.key, std::string(kPiecesMatter)};
    if (!repeater_.RestoresInPieces()) return finding;
    constexpr std::string_view kName = "Restore";
    for (size_t end = 0;
         (end = finding.text.find(kName, end)) != std::string::npos;)
      finding.text.insert(end += kName.size(), "From");
    return finding;
  }

  // As Agrees(since), with other data in the snapshot.
  bool AgreesWith(std::string_view data, CallSpan since) {
    WrittenSnapshot other = *since.front().restored;
    other.snapshot.data = raft::Payload(data);
    MachineHistory calls(since.begin(), since.end());
    calls.front().restored = &other;
    return Agrees(calls);
  }

  // Restores the snapshot into a new instance and into a used one, which is in
  // the writer's state, and compares the snapshots that they then write. The
  // bytes only select a cause. A few instances may agree on their order by
  // chance, so no cause rests on it.
  KnownFinding ExplainRestore(CallSpan since) {
    const WrittenSnapshot& written = *since.front().restored;
    const CallSpan before = CallsBefore(written);
    const std::string read(written.snapshot.data.view());
    const auto of_writer = repeater_.SnapshotsAfter(before);
    const auto of_new = repeater_.SnapshotsAfter(since.first(1));
    const auto of_used =
        repeater_.SnapshotsAfter(Joined(before, since.first(1)));
    if (of_writer.content_varies || of_new.content_varies ||
        of_used.content_varies || !HasSameBytes(of_writer.one, read)) {
      return kRestoredDiffers;
    }
    if (!HasSameBytes(of_new.one, of_used.one)) {
      return std::max(of_new.one.size(), of_used.one.size()) > read.size()
                 ? kRestoreKeepsInitialState
                 : kRestoreSkipsState;
    }
    if (of_new.one == read || Agrees(Joined(before, since)))
      return kIncompleteSnapshot;
    if (!IsReordering(of_new.one, read)) return kRestoreLosesState;
    return of_writer.order_varies || of_new.order_varies || of_used.order_varies
               ? kRestoredDiffers
               : kReorderedSnapshot;
  }

  const Repeater& repeater_;
  const Mismatch& mismatch_;
  std::string correct_;     // The observation without any fault.
  bool disagreed_ = false;  // Instances with the same calls did.
};

}  // namespace

Finding Diagnose(const Workload& workload, const CommittedLog& log,
                 const Mismatch& mismatch) {
  if (auto cause = DiagnoseEnvironment(workload, log, mismatch.history,
                                       mismatch.release, mismatch.observe))
    return *cause;
  if (const auto& other = mismatch.expected_after) {
    if (auto cause = DiagnoseEnvironment(
            workload, log, *other, mismatch.expected_release, mismatch.observe))
      return *cause;
  }
  const Repeater current(workload, log, Release::kCurrent);
  Finding finding = Experiments(current, mismatch).Run();
  if (finding.key != kUnrepeatable.key || !HasPreviousRelease(workload))
    return finding;
  // Only the previous release may have the bug.
  const Repeater previous(workload, log, Release::kPrevious);
  Finding other = Experiments(previous, mismatch).Run();
  if (other.key != kAliasedSnapshot.key && other.key != kKeepsView.key)
    return finding;
  other.text += ". That bug is in the previous release";
  return other;
}

std::string ObserveAfter(const Workload& workload, const CommittedLog& log,
                         const MachineHistory& history, const Observer& observe,
                         Release release) {
  const MachinePtr machine = NewMachine(workload, {.release = release});
  RepeatCalls(log, *machine, history);
  return observe(*machine);
}

}  // namespace harness::node_sim
