#include "harness/run/long_trace.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "harness/run/run.h"
#include "harness/strategy/strategies.h"
#include "harness/trace/minimize.h"
#include "harness/trace/replay.h"
#include "raft/base/check.h"

namespace harness {
namespace {

using minimize::Budget;

// A result of this length needs no stand-in.
constexpr size_t kReadableLength = 50;
// The stages before the last one, as a share of the budget. Under a time limit,
// the last stage has the rest.
constexpr double kShortcutsShare = 0.8;
// Of that, for each trace.
constexpr double kSpliceShare = 0.2;
constexpr double kMinimizeShare = 0.3;

size_t LengthOf(const Minimized& one) { return one.trace.actions.size(); }

// Calls alone are cheap, and servers draw their own few actions.
bool IsTooLong(const Trace& trace, const Budget& budget) {
  constexpr uint64_t kReplaysPerAction = 20;
  constexpr size_t kLengthMin = 600;  // However small the budget.
  return trace.actions.size() > kLengthMin && !IsCallsOnly(trace) &&
         !BackendOf(trace)->can(Capability::kVirtualTime) &&
         trace.actions.size() * kReplaysPerAction >
             std::min(budget.replays(), minimize::kSubjectReplays);
}

// New runs of a trace's cluster that have its violation's signature.
class StandIns {
 public:
  // `original` outlives this. `violation` comes from a run of it, so it has a
  // signature.
  StandIns(const Trace& original, const invariants::Violation& violation)
      : original_(original),
        backend_(BackendOf(original)),
        signature_(SignatureOf(violation)),
        strategy_(FindStrategy(original.strategy) != nullptr ? original.strategy
                                                             : "") {
    Cluster cluster = ClusterOf(original);
    cluster.settings.inputs.clear();
    (void)backend_->Normalize(cluster);  // It has run, so it is valid.
    const auto start = std::make_shared<Trace>();
    SetCluster(*start, std::move(cluster));
    spec_.from = start;
    spec_.seed = 0;
    spec_.settles = original.actions.back().verb == Verb::kSettle;
  }

  // Nothing if the budget or the backend ends the search. `best` is as for
  // Budget::Proceed.
  std::optional<Trace> Next(Budget& budget, size_t best,
                            const std::atomic<bool>& interrupted) {
    constexpr uint64_t kStepsMin = 250;
    while (budget.Proceed(best)) {
      ++spec_.seed;
      spec_.steps = kStepsMin << (spec_.seed % 4);
      spec_.strategy = spec_.seed % 3 == 0 ? strategy_ : "";
      Trace trace;
      auto run = runner_.RunOn(*backend_, spec_, &interrupted, trace);
      if (!run) break;
      budget.Spend(run->record.actions);
      if (run->violation && SignatureOf(*run->violation) == signature_) {
        trace.actions = std::move(run->actions);
        trace.backend = backend_;
        return trace;
      }
      if (run->hung) break;  // Each hang takes a whole reply timeout.
    }
    backend_->ClearError();
    return std::nullopt;
  }

  // As a stand-in stores it.
  Trace Original() const {
    Trace stored = original_;
    Repeat(stored, signature_);
    stored.fingerprints.clear();
    stored.milestones.clear();
    stored.backend = nullptr;
    return stored;
  }

 private:
  const Trace& original_;
  std::shared_ptr<Backend> backend_;
  std::string signature_;
  std::string strategy_;
  RunSpec spec_;
  Runner runner_;
};

raft::Result<Minimized> MinimizeWithin(const Trace& trace, Budget& budget) {
  raft::Result<Trace> shortest = Minimize(trace, budget);
  if (!shortest) return std::unexpected(shortest.error());
  return Minimized{*std::move(shortest), budget.end()};
}

// Leaves a trace as it is if it is still too long after splicing.
raft::Result<Minimized> SpliceAndMinimize(const Trace& trace, Budget& budget) {
  Budget for_splices = budget.Part(kSpliceShare);
  raft::Result<Trace> spliced = Splice(trace, for_splices);
  if (!spliced) return std::unexpected(spliced.error());
  Budget for_minimizing = budget.Part(kMinimizeShare);
  if (IsTooLong(*spliced, for_minimizing))
    return Minimized{*std::move(spliced), MinimizationEnd::kOutOfReplays};
  return MinimizeWithin(*spliced, for_minimizing);
}

// Replaces `best`, the result so far for `trace`, while it is hard to read.
// A stand-in may be another bug, so it must be much shorter.
void LookForStandIn(const Trace& trace, Budget& budget,
                    const std::atomic<bool>& interrupted, Minimized& best) {
  size_t length_max = std::max(kReadableLength, LengthOf(best) / 2);
  RAFT_CHECK(best.trace.violation.has_value(), "it has been confirmed");
  StandIns stand_ins(trace, *best.trace.violation);
  while (LengthOf(best) > kReadableLength) {
    const auto run = stand_ins.Next(budget, LengthOf(best), interrupted);
    if (!run) return;
    raft::Result<Minimized> other = SpliceAndMinimize(*run, budget);
    if (!other || LengthOf(*other) > length_max) continue;
    best = *std::move(other);
    length_max = LengthOf(best) - 1;
    best.trace.strategy = trace.strategy;
    best.trace.seed = trace.seed;
    best.trace.original = trace.original;
    if (trace.original.empty()) best.trace.original = {stand_ins.Original()};
  }
}

}  // namespace

raft::Result<Minimized> MinimizeAnyLength(
    const Trace& trace, Budget& budget, const std::atomic<bool>& interrupted) {
  if (!IsTooLong(trace, budget)) return MinimizeWithin(trace, budget);
  Budget shortcuts = budget.Part(kShortcutsShare);
  raft::Result<Minimized> best = SpliceAndMinimize(trace, shortcuts);
  if (!best) return best;
  if (LengthOf(*best) > kReadableLength && !IsCallsOnly(best->trace))
    LookForStandIn(trace, shortcuts, interrupted, *best);
  if (LengthOf(*best) > kReadableLength)
    return MinimizeWithin(best->trace, budget);
  if (best->end == MinimizationEnd::kComplete) return best;
  Budget rest = budget.Part(1 - kShortcutsShare);
  return MinimizeWithin(best->trace, rest);
}

}  // namespace harness
