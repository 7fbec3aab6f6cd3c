#include "harness/subject/minimize.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/subject/rules.h"
#include "harness/subject/shrinker.h"
#include "harness/subject/trial.h"
#include "harness/trace/replay.h"
#include "harness/trace/signature.h"

namespace harness::subject {
namespace {

// The last part of the budget is left for the final reduction.
constexpr double kPerturbingShare = 0.85;
// Without a gain, random edits end after this many for each action.
constexpr uint64_t kEditsPerAction = 300;
// A failing liveness phase takes 80 election timeouts. Candidates are judged by
// these shorter ones first.
constexpr std::array<uint64_t, 2> kQuickTimeouts = {10, 30};

class Minimization {
 public:
  Minimization(Session& session, const Trace& trace, double seconds,
               const std::function<bool(const MinimizeProgress&)>& watch)
      : session_(session), trace_(trace), seconds_(seconds), watch_(watch) {}

  raft::Result<Minimized> Run() {
    best_.cluster = {trace_.setup, trace_.subject.value_or(SubjectSettings())};
    if (auto valid = Normalize(session_.hello(), best_.cluster); !valid) {
      return std::unexpected(valid.error());
    }
    for (const Action& action : trace_.actions) {
      best_.steps.push_back({.action = action});
    }
    TrialResult first = RunTrial(session_, best_, Renaming::kNone);
    if (const auto& error = session_.error()) return std::unexpected(*error);
    if (!first.violation) {
      return raft::Fail(raft::ErrorCode::kBadConfig,
                        "the trace has no violation");
    }
    signature_ = SignatureOf(*first.violation);
    best_.steps = std::move(first.steps);
    const bool is_liveness = first.violation->invariant == "progress";
    for (const uint64_t timeouts : kQuickTimeouts) {
      if (!is_liveness || ReduceQuickly(timeouts)) break;
    }
    // The cache assumes that the nodes do not influence each other.
    if (!Attempt(true, !is_liveness)) Attempt(false, !is_liveness);
    if (!result_) Confirm(best_, /*minimal=*/false);
    if (result_) return *std::move(result_);
    if (const auto& error = session_.error()) return std::unexpected(*error);
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "the violation does not recur in a new process");
  }

 private:
  double SpentShare() const {
    const std::chrono::duration<double> spent =
        std::chrono::steady_clock::now() - start_;
    return spent.count() / seconds_;
  }

  bool Proceed(size_t actions) {
    ++progress_.replays;
    progress_.actions = actions;
    stopped_ = stopped_ || SpentShare() >= 1 || (watch_ && !watch_(progress_));
    return !stopped_;
  }

  Shrinker NewShrinker() {
    return {session_, signature_, best_,
            [this](size_t actions) { return Proceed(actions); }};
  }

  bool Fails(const Candidate& candidate) {
    const TrialResult trial = RunTrial(session_, candidate, Renaming::kNone);
    return trial.violation && SignatureOf(*trial.violation) == signature_;
  }

  // Reduces with a short liveness phase, which may take a slow recovery for a
  // failure. Returns false if it did: it then keeps only the steps before that.
  bool ReduceQuickly(uint64_t timeouts) {
    session_.UseCache(true);
    session_.set_liveness_rounds(timeouts * trace_.setup.election_tick);
    Shrinker shrinker = NewShrinker();
    const bool applies = Fails(best_);
    if (applies) shrinker.Reduce();
    session_.set_liveness_rounds(0);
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

  // Returns false if a new process does not confirm the result.
  bool Attempt(bool cached, bool perturbs) {
    if (stopped_) return true;
    session_.UseCache(cached);
    Shrinker shrinker = NewShrinker();
    shrinker.Unroll();
    bool minimal = shrinker.Reduce();
    Candidate shortest = shrinker.best();
    Random random(1);
    for (uint64_t edits = 0;
         perturbs && minimal && shortest.steps.size() > kShortEnough &&
         edits < kEditsPerAction * shortest.steps.size() && !stopped_ &&
         !session_.error() && SpentShare() < kPerturbingShare;
         ++edits) {
      if (!shrinker.Perturb(random)) continue;
      minimal = shrinker.Reduce();
      shortest = shrinker.best();
      edits = 0;
    }
    session_.UseCache(false);
    if (!Confirm(shortest, minimal)) return false;
    best_ = std::move(shortest);
    return true;
  }

  // Stores the candidate as the result if a new process has the violation.
  bool Confirm(const Candidate& candidate, bool minimal) {
    Trace trace = trace_;
    trace.setup = candidate.cluster.setup;
    trace.subject = candidate.cluster.settings;
    trace.actions.clear();
    for (const Step& step : candidate.steps) {
      trace.actions.push_back(step.action);
    }
    session_.ClearError();
    session_.Renew();
    Complete(trace);
    trace.subject->inputs = session_.subject().Inputs();
    if (!trace.violation || SignatureOf(*trace.violation) != signature_) {
      return false;
    }
    result_ = {.trace = std::move(trace), .minimal = minimal};
    return true;
  }

  Session& session_;
  const Trace& trace_;
  const double seconds_;
  const std::function<bool(const MinimizeProgress&)>& watch_;
  const std::chrono::steady_clock::time_point start_ =
      std::chrono::steady_clock::now();
  std::string signature_;
  Candidate best_;
  std::optional<Minimized> result_;
  MinimizeProgress progress_;
  bool stopped_ = false;
};

}  // namespace

raft::Result<Minimized> Minimize(
    Session& session, const Trace& trace, double seconds,
    const std::function<bool(const MinimizeProgress&)>& watch) {
  return Minimization(session, trace, seconds, watch).Run();
}

}  // namespace harness::subject
