#include "harness/trace/minimize.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "harness/action/host_parts.h"
#include "harness/action/liveness/lasting.h"
#include "harness/trace/minimize/candidate.h"
#include "harness/trace/minimize/shrinker.h"
#include "harness/trace/minimize/splice.h"
#include "harness/trace/minimize/trial.h"
#include "harness/trace/replay.h"
#include "harness/world/setup.h"
#include "harness/world/world.h"

namespace harness {
namespace {

using minimize::Candidate;
using minimize::Shrinker;
using minimize::TrialResult;

// A failing liveness phase takes 80 election timeouts. Candidates are judged by
// these shorter ones first.
constexpr std::array<uint64_t, 2> kQuickTimeouts = {10, 30};

class Minimization {
 public:
  Minimization(const Trace& trace, minimize::Budget& budget)
      : trace_(trace), budget_(budget) {}

  raft::Result<Trace> Splice() {
    if (auto begun = Begin(); !begun) return std::unexpected(begun.error());
    if (best_.cluster.settings.calls_only) return ConfirmBest();
    Shrinker shrinker = NewShrinker();
    minimize::Splice(shrinker, budget_, first_.at_end);
    if (auto confirmed = Confirm(shrinker.best())) return *std::move(confirmed);
    return ConfirmBest();
  }

  raft::Result<Trace> Run() {
    if (auto begun = Begin(); !begun) return std::unexpected(begun.error());
    if (best_.cluster.settings.calls_only) {
      replayer_.UseCallsOf(best_.cluster);
    } else {
      replayer_.keeps_nodes =
          !backend_->properties.empty() ||
          std::ranges::any_of(trace_.actions, IsExactSettling);
    }
    const bool is_liveness = first_.violation->invariant == "progress" &&
                             !backend_->can(Capability::kVirtualTime);
    for (const uint64_t timeouts : kQuickTimeouts) {
      if (!is_liveness || replayer_.is_fast() || ReduceQuickly(timeouts)) break;
    }
    // The cache assumes that the nodes do not influence each other.
    for (const bool cached : {true, false}) {
      if (budget_.stopped()) break;
      if (auto confirmed = Confirm(WithoutUnusedDigits(Shrink(cached))))
        return *std::move(confirmed);
    }
    return ConfirmBest();
  }

 private:
  raft::Result<void> Begin() {
    if (auto valid = backend_->Normalize(best_.cluster); !valid) return valid;
    first_ = RunTrial(InitialWorld(WithCandidate(trace_, best_)), best_.steps,
                      {.wants_calls = true});
    if (const auto& error = backend_->error()) return std::unexpected(*error);
    if (!first_.violation) {
      return raft::Fail(raft::ErrorCode::kBadConfig,
                        "the trace has no violation");
    }
    signature_ = SignatureOf(*first_.violation);
    best_.steps = first_.steps;
    RedrawDependentRequests();
    DropClusterIfNeedless();
    return {};
  }

  // A request that holds an earlier result, such as an id, must follow that
  // result when actions are removed. A changed generator may prevent this.
  void RedrawDependentRequests() {
    Candidate redrawn = best_;
    const size_t dependent =
        std::erase_if(redrawn.cluster.settings.inputs, [](const auto& input) {
          return NameOfInput(input).ends_with(kAfterAResult);
        });
    if (dependent != 0 && Fails(redrawn)) best_ = std::move(redrawn);
  }

  raft::Result<Trace> ConfirmBest() {
    if (auto confirmed = Confirm(best_)) return *std::move(confirmed);
    if (const auto& error = backend_->error()) return std::unexpected(*error);
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "the violation does not recur in a new process");
  }

  Shrinker NewShrinker() {
    first_.steps = best_.steps;
    return {replayer_, budget_, best_.cluster, first_};
  }

  // Continues with the calls of the state machine, if they fail by themselves.
  void DropClusterIfNeedless() {
    for (CallsRun& calls : std::exchange(first_.calls, {})) {
      if (!backend_->Normalize(calls.cluster)) continue;
      Candidate candidate = {calls.cluster, {}};
      for (const Action& action : calls.actions)
        candidate.steps.push_back({.action = action});
      TrialResult trial = replayer_.Replay(candidate);
      if (!trial.violation || SignatureOf(*trial.violation) != signature_)
        continue;
      best_ = {calls.cluster, trial.steps};
      first_ = std::move(trial);
      return;
    }
  }

  bool Fails(const Candidate& candidate) {
    const TrialResult trial = replayer_.Replay(candidate);
    return trial.violation && SignatureOf(*trial.violation) == signature_;
  }

  // Reduces with a short liveness phase, which may take a slow recovery for a
  // failure. Returns false if it did: it then keeps only the steps before that.
  bool ReduceQuickly(uint64_t timeouts) {
    backend_->UseCache(true);
    replayer_.liveness_rounds = timeouts * trace_.setup.election_tick;
    Shrinker shrinker = NewShrinker();
    const bool applies = Fails(best_);
    if (applies) shrinker.Reduce();
    replayer_.liveness_rounds = 0;
    if (!applies) return false;
    if (Fails(shrinker.best())) {
      best_ = shrinker.best();
      return true;
    }
    const std::vector<Candidate>& trail = shrinker.trail();
    const auto end = std::ranges::partition_point(
        trail, [this](const Candidate& one) { return Fails(one); });
    if (end != trail.begin()) best_ = *std::prev(end);
    return false;
  }

  Candidate Shrink(bool cached) {
    backend_->UseCache(cached);
    Shrinker shrinker = NewShrinker();
    if (!replayer_.is_fast()) shrinker.Unroll();
    shrinker.Shrink();
    return shrinker.best();
  }

  Candidate WithoutUnusedDigits(Candidate candidate) const {
    const ActionTable& table = ActionsOf(WithCandidate(trace_, candidate));
    for (minimize::Step& step : candidate.steps) {
      step.action = WithoutUnused(step.action, table);
    }
    return candidate;
  }

  // Returns the candidate as a trace if a new process has the violation.
  std::optional<Trace> Confirm(const Candidate& candidate) {
    Trace trace = WithCandidate(trace_, candidate);
    backend_->UseCache(false);
    backend_->ClearError();
    Repeat(trace, signature_);
    if (!trace.violation) return std::nullopt;
    return trace;
  }

  const Trace& trace_;
  minimize::Budget& budget_;
  const std::shared_ptr<Backend> backend_ = BackendOf(trace_);
  minimize::Replayer replayer_{*backend_, budget_};
  Candidate best_ = minimize::CandidateOf(trace_);
  TrialResult first_;
  std::string signature_;
};

}  // namespace

Trace Minimize(const Trace& trace, const MinimizeWatch& watch) {
  minimize::Budget budget(minimize::kCoreReplays, /*seconds=*/0, watch);
  return Minimize(trace, budget).value();
}

raft::Result<Trace> Minimize(const Trace& trace, minimize::Budget& budget) {
  return Minimization(trace, budget).Run();
}

raft::Result<Trace> Splice(const Trace& trace, minimize::Budget& budget) {
  return Minimization(trace, budget).Splice();
}

}  // namespace harness
