#include "harness/run/subject_runner.h"

#include <algorithm>
#include <utility>

#include "harness/backends/subject/rules.h"
#include "harness/run/run.h"
#include "harness/trace/replay.h"
#include "harness/trace/trace.h"
#include "harness/world/random.h"

namespace harness {
namespace {

// These runs are repeated in a new process even without a violation.
constexpr uint64_t kFirstRunsRepeated = 2;
constexpr uint64_t kRepeatOneIn = 50;

bool Hung(const subject::History& history) {
  if (history.empty() || !history.back().reply->gone) return false;
  return history.back().reply->events.front().invariant == "no_hang";
}

raft::Result<void> VaryCluster(const subject::Hello& hello, const RunSpec& spec,
                               Random& random, subject::Cluster& cluster) {
  ClusterSettings varied = {cluster.setup, cluster.settings.options};
  if (spec.parent->cluster.is_node() != varied.is_node()) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "the recipe is not one of " + hello.name);
  }
  InheritSettings(spec, random, varied);
  cluster.setup = varied.setup;
  // A newer version of the subject may have dropped a value.
  for (size_t i = 0; i < hello.options.size(); ++i) {
    if (std::ranges::count(hello.options[i].values, varied.options[i].second,
                           &subject::Option::Value::text) > 0) {
      cluster.settings.options[i] = std::move(varied.options[i]);
    }
  }
  return subject::Normalize(hello, cluster);
}

}  // namespace

raft::Result<RunResult> SubjectRunner::Run(
    const RunSpec& spec, const std::atomic<bool>* interrupted) {
  raft::Result<RunResult> result = RunOnce(spec, interrupted);
  if (result && !session_->error()) {
    result->subject.hung = Hung(*session_->history());
    result->coverage = CoverageOf(result->setup, settings_, *session_);
    result->recipe.cluster.options = settings_.options;
    ++runs_;
    bool repeats = !result->cut_short && !result->subject.hung &&
                   !session_->history()->empty() &&
                   (runs_ <= kFirstRunsRepeated || runs_ % kRepeatOneIn == 0);
    if (const auto& violation = result->violation) {
      // A campaign reports only the shortest run of each signature.
      const size_t actions = result->actions.size();
      const auto [shortest, is_new] =
          shortest_.try_emplace(SignatureOf(*violation), actions);
      repeats |= is_new || actions < shortest->second;
      shortest->second = std::min(shortest->second, actions);
    }
    if (repeats) Repeat(spec, *result);
  }
  if (result) {
    if (const auto& error = session_->error()) result = std::unexpected(*error);
  }
  if (result || result.error().code != raft::ErrorCode::kStopped) return result;
  RunResult unfinished;
  unfinished.cut_short = true;
  return unfinished;
}

raft::Result<RunResult> SubjectRunner::RunOnce(
    const RunSpec& spec, const std::atomic<bool>* interrupted) {
  if (session_ == nullptr) {
    auto opened = spec_.open();
    if (!opened) return std::unexpected(opened.error());
    session_ = *std::move(opened);
  }
  Random random(spec.seed);
  raft::Result<subject::Cluster> cluster =
      subject::DrawCluster(*session_, spec_.settings, spec.pinned, random);
  if (!cluster) return std::unexpected(cluster.error());
  if (spec.parent != nullptr) {
    const auto varied = VaryCluster(session_->hello(), spec, random, *cluster);
    if (!varied) return std::unexpected(varied.error());
  }
  settings_ = cluster->settings;
  World world = session_->Make(cluster->setup, settings_);
  RunSpec keeping = spec;
  keeping.keeps_actions = true;
  return runner_.RunIn(world, keeping, random, interrupted);
}

void SubjectRunner::Repeat(const RunSpec& spec, RunResult& result) {
  const std::shared_ptr<const subject::History> first = session_->history();
  Trace trace;
  trace.setup = result.setup;
  trace.subject = settings_;
  trace.strategy = result.strategy;
  trace.seed = spec.seed;
  trace.actions = result.actions;
  trace.subject->inputs = session_->Inputs();
  Trace repeated = trace;
  repeated.factory = session_;
  session_->Renew();
  Complete(repeated);
  repeated.factory = nullptr;
  result.subject.nondeterminism =
      session_->Difference(*first, *session_->history());
  if (!result.violation) return;
  if (repeated.violation &&
      SignatureOf(*repeated.violation) == SignatureOf(*result.violation)) {
    result.subject.trace = std::move(repeated);
  } else {
    result.subject.trace = std::move(trace);
    result.subject.transcript = session_->Transcript(*first);
    if (first->empty()) {
      result.subject.nondeterminism = "the violation did not recur";
    }
  }
}

}  // namespace harness
