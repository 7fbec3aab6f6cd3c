#include "harness/node_sim/diagnosis.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <span>
#include <utility>

#include "raft/base/payload.h"

namespace harness::node_sim {
namespace {

constexpr Cause kNondeterministic = {
    "nondeterministic",
    "the state machine is not deterministic: instances that apply the same "
    "commands disagree. Look for clocks, random numbers, addresses and shared "
    "or uninitialized variables"};
constexpr Cause kCommandsAlone = {
    "commands_alone",
    "these commands have this effect on a single instance, without any fault"};
constexpr Cause kRetry = {
    "retry_applied_twice",
    "a retried command took effect twice. Apply must recognize a repeat, for "
    "example by its client and sequence number"};
constexpr Cause kQueryWrites = {
    "query_writes",
    "Query changes the state: without its earlier queries this replica agrees "
    "with the reference"};
constexpr Cause kRestoreKeepsState = {
    "restore_keeps_state",
    "Restore keeps part of the old state: a new instance that restores the "
    "same snapshot agrees with the reference"};
constexpr Cause kRestoreKeepsInitialState = {
    "restore_keeps_state",
    "Restore keeps part of the old state: a new instance that restores the "
    "snapshot then writes a different one"};
constexpr Cause kIterationOrder = {
    "iteration_order",
    "the result depends on iteration order: a restored instance has the same "
    "data in another order, as a hash container does"};
constexpr Cause kIncompleteSnapshot = {
    "incomplete_snapshot",
    "state is missing from the snapshot: an instance that restores it differs "
    "from the instance that wrote it. Look for a field that is not saved or "
    "not restored, or for the iteration order of a hash container"};
constexpr Cause kUnrepeatable = {
    "unrepeatable",
    "a new instance that gets the same calls agrees with the reference, so "
    "TakePicture, Accepts or the check changes the state, or the state depends "
    "on something other than the log"};

bool IsReordering(std::string a, std::string b) {
  if (a == b) return false;
  std::ranges::sort(a);
  std::ranges::sort(b);
  return a == b;
}

class Experiments {
 public:
  Experiments(const Workload& workload, const CommittedLog& log,
              const Mismatch& mismatch)
      : workload_(workload), log_(log), mismatch_(mismatch) {}

  Cause Run() const {
    const MachineHistory& history = mismatch_.history;
    const size_t end = history.empty() ? 0 : history.back().position;
    const std::string plain = Observe(Applies(0, end, /*repeats=*/false));
    if (plain != Observe(Applies(0, end, /*repeats=*/false))) {
      return kNondeterministic;
    }
    if (plain != mismatch_.expected) {
      return plain == mismatch_.actual && AllResultsRecur(end)
                 ? kCommandsAlone
                 : kNondeterministic;
    }
    if (!Agrees(Applies(0, end, /*repeats=*/true))) return kRetry;
    if (Agrees(history)) return kUnrepeatable;
    return Explain(history);
  }

 private:
  using Machine = std::unique_ptr<raft::StateMachine>;

  // The calls that lead from position `from` to `to`.
  MachineHistory Applies(size_t from, size_t to, bool repeats) const {
    MachineHistory calls;
    for (size_t at = from; at < to; ++at) {
      if (repeats || !log_[at].is_repeat) calls.push_back({.position = at + 1});
    }
    return calls;
  }

  // Errors are ignored: they show as a different observation.
  void Repeat(raft::StateMachine& machine,
              std::span<const MachineCall> calls) const {
    for (const MachineCall& call : calls) {
      if (call.query != nullptr) {
        machine.Query(call.query->bytes);
      } else if (call.restored != nullptr) {
        (void)RestoreTo(machine, call.restored->snapshot, call.in_pieces);
      } else {
        (void)ApplyTo(machine, log_[call.position - 1]);
      }
    }
  }

  Machine After(std::span<const MachineCall> calls) const {
    Machine machine = workload_.make();
    Repeat(*machine, calls);
    return machine;
  }
  std::string Observe(std::span<const MachineCall> calls) const {
    return mismatch_.observe(*After(calls));
  }
  bool Agrees(std::span<const MachineCall> calls) const {
    return Observe(calls) == mismatch_.expected;
  }

  bool AllResultsRecur(size_t end) const {
    const Machine machine = workload_.make();
    return std::ranges::all_of(
        std::span(log_).first(std::min(end + 1, log_.size())),
        [&](const Committed& committed) {
          return committed.is_repeat ||
                 ApplyTo(*machine, committed) == committed.result;
        });
  }

  // REQUIRES: `history` reproduces the mismatch.
  Cause Explain(MachineHistory history) const {
    for (;;) {
      std::erase_if(history, [](const MachineCall& call) {
        return call.query != nullptr;
      });
      if (Agrees(history)) return kQueryWrites;
      const auto last = std::find_if(
          history.rbegin(), history.rend(),
          [](const MachineCall& call) { return call.restored != nullptr; });
      if (last == history.rend()) return kNondeterministic;
      const std::span<const MachineCall> since(last.base() - 1, history.end());
      if (Agrees(since)) return kRestoreKeepsState;
      const WrittenSnapshot& written = *last->restored;
      if (IsAliased(written.position)) return kAliasedSnapshot;
      // The writer of the snapshot may have been wrong already.
      MachineHistory inherited(
          written.writer->begin(),
          written.writer->begin() + static_cast<ptrdiff_t>(written.calls));
      inherited.insert(inherited.end(), since.begin() + 1, since.end());
      if (Agrees(inherited)) return ExplainRoundTrip(written, last->in_pieces);
      history = std::move(inherited);
    }
  }

  bool IsAliased(size_t position) const {
    const Machine machine = After(Applies(0, position, /*repeats=*/true));
    const auto at_once = BytesOf(machine->TakePicture());
    for (size_t end = position + 1; end <= log_.size(); ++end) {
      const Machine busy = After(Applies(0, position, /*repeats=*/true));
      const raft::StateMachine::Picture picture = busy->TakePicture();
      Repeat(*busy, Applies(position, end, /*repeats=*/true));
      if (BytesOf(picture) != at_once) return true;
    }
    return false;
  }

  Cause ExplainRoundTrip(const WrittenSnapshot& written, bool in_pieces) const {
    const Machine restored = workload_.make();
    (void)RestoreTo(*restored, written.snapshot, in_pieces);
    const std::string before(written.snapshot.data.view());
    const std::string after = BytesOf(restored->TakePicture()).value_or("");
    const bool reordered = IsReordering(before, after) ||
                           IsReordering(mismatch_.expected, mismatch_.actual);
    if (reordered) return kIterationOrder;
    return before == after ? kIncompleteSnapshot : kRestoreKeepsInitialState;
  }

  const Workload& workload_;
  const CommittedLog& log_;
  const Mismatch& mismatch_;
};

}  // namespace

Cause Diagnose(const Workload& workload, const CommittedLog& log,
               const Mismatch& mismatch) {
  return Experiments(workload, log, mismatch).Run();
}

}  // namespace harness::node_sim
