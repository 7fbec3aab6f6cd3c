#include "harness/run/campaign.h"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <thread>
#include <utility>

#include "harness/run/calls_engine.h"
#include "harness/run/run.h"
#include "harness/trace/replay_death.h"
#include "harness/trace/successor.h"
#include "harness/trace/trace.h"
#include "harness/trace/watchdog.h"

namespace harness {
namespace {

using Clock = std::chrono::steady_clock;

// What one thread uses for the runs on one backend, from the first of them on.
struct Lane {
  const OpenBackend& open;
  std::shared_ptr<Backend> backend = nullptr;
  MakeRun make_run = nullptr;
  MakeRun make_calls = nullptr;
};

// An error if the settings are invalid, which no run of calls would notice.
raft::Result<SearchRecord> BeginRecord(const Backend& backend,
                                       const CampaignSpec& spec) {
  const RunSpec& first = spec.first;
  Random random(first.seed);
  const raft::Result<Cluster> cluster = DrawCluster(backend, first, random);
  if (!cluster) return std::unexpected(cluster.error());
  SearchRecord record =
      first.from ? BeginRecord(backend, *cluster, first.pinned)
                 : BeginRecord(backend, first.settings, first.pinned);
  record.needs_varying_results =
      !spec.allows_constant_results && backend.properties.empty() &&
      backend.Lacks("workload_check") && backend.Lacks("linearizability");
  if (first.only == kOnlyCalls) RestrictToCalls(backend, first, record);
  return record;
}

// What the threads share.
class Campaign {
 public:
  Campaign(const CampaignSpec& spec,
           const std::function<void(const Fallen&)>& on_fallen,
           const std::function<void(const CampaignResult&)>& on_progress)
      : spec_(spec),
        on_fallen_(on_fallen),
        on_progress_(on_progress),
        started_(Clock::now()),
        next_seed_(spec.first.seed) {
    result_.guide = spec.guide.value_or(Guide());
  }

  raft::Result<CampaignResult> Run() {
    const auto backend = spec_.backends.usual();
    if (!backend) return std::unexpected(backend.error());
    raft::Result<SearchRecord> record = BeginRecord(**backend, spec_);
    if (!record) return std::unexpected(record.error());
    result_.record = *std::move(record);
    const auto runs_of_calls = CountRunsOfCalls(**backend, spec_.first);
    if (!runs_of_calls) return std::unexpected(runs_of_calls.error());
    runs_of_calls_ = *runs_of_calls;
    actions_per_run_of_calls_ = (*backend)->ActionsPerRunOfCalls();
    std::optional<Successor> successor;
    if (spec_.survives_crash && spec_.first.settings.isolation_ms == 0) {
      successor.emplace([this] {
        mutex_.lock();  // For ever, so that the other threads stop.
        return PackProgress(result_, parents_);
      });
      if (successor->death()) return Succeed(*successor->death(), *backend);
    }
    std::optional<Watchdog> watchdog;
    if (spec_.watched) watchdog.emplace(spec_.watchdog);
    if ((*backend)->TestsAStateMachine()) Measure(*backend, watchdog);
    std::vector<std::jthread> threads;
    for (uint64_t i = 1; i < spec_.jobs; ++i) {
      threads.emplace_back([this] {
        std::optional<Watchdog> own;
        if (spec_.watched) own.emplace(spec_.watchdog);
        Work(nullptr, own);
      });
    }
    Work(*backend, watchdog);
    watchdog.reset();
    threads.clear();
    // The search may have ended before its first seed.
    if (runs_of_calls_ != 0 && measured_.violation && result_.violations == 0)
      AddViolation(spec_.first, measured_, /*is_calls=*/true);
    if (result_.record.doubts.empty())
      result_.record.doubts = (*backend)->Doubts();
    return Finish();
  }

 private:
  static double Since(Clock::time_point began) {
    return std::chrono::duration<double>(Clock::now() - began).count();
  }

  // The search ends with the fatal run.
  raft::Result<CampaignResult> Succeed(const Successor::Death& death,
                                       std::shared_ptr<Backend> backend) {
    UnpackProgress(death.state, result_, parents_);
    RunSpec run = spec_.first;
    run.seed = death.trace.seed;
    const bool is_calls = IsCallsOnly(death.trace);
    run.parent = is_calls ? nullptr : parents_[run.seed];
    RunResult done;
    done.trace = death.trace;
    done.violation = ReplayDeath(*done.trace, std::move(backend));
    ++(is_calls ? result_.calls.runs : result_.runs);
    (is_calls ? result_.calls.actions : result_.actions) +=
        done.trace->actions.size();
    AddViolation(run, done, is_calls);
    result_.record.restrictions.emplace_back(
        "a crash or a hang ended the search; an isolated search continues");
    return Finish();
  }

  void Measure(const std::shared_ptr<Backend>& backend,
               std::optional<Watchdog>& watchdog) {
    Watch(watchdog, spec_.first);
    auto measured =
        RunsOfStrategies(backend)(MeasuringRun(spec_.first), spec_.interrupted);
    if (!measured) return Fail(measured.error());
    AddCoverageOfCalls(spec_.first, *measured);
    sizes_ = measured->coverage.workload.value_or(WorkloadCounts()).largest;
    if (measured->violation && runs_of_calls_ == 0) {
      result_.record.restrictions.push_back(fmt::format(
          "calls of the state machine alone violate {}; a search that includes "
          "them reports it",
          measured->violation->invariant));
    }
    measured_ = *std::move(measured);
  }

  // `backend` is the usual one, or null.
  void Work(std::shared_ptr<Backend> backend,
            std::optional<Watchdog>& watchdog) {
    Lane usual = {spec_.backends.usual, std::move(backend)};
    Lane occasional = {spec_.backends.occasional};
    while (const auto seed = NextSeed()) {
      RunSpec run = spec_.first;
      run.seed = *seed;
      if (runs_of_calls_ != 0 && !SearchCalls(usual, run, watchdog)) continue;
      run.looks = spec_.first.looks && Discovery::Looks(*seed);
      if (spec_.guide && run.parent == nullptr) {
        const std::scoped_lock lock(mutex_);
        run.parent = result_.guide.Select(*seed);
      }
      if (spec_.survives_crash) {
        const std::scoped_lock lock(mutex_);
        parents_[*seed] = run.parent;
      }
      Watch(watchdog, run);
      const auto began = Clock::now();
      const raft::Result<RunResult> result =
          RunIn(spec_.backends.IsOccasional(*seed) ? occasional : usual, run);
      if (!result) return Fail(result.error());
      Add(run, *result, Since(began));
    }
  }

  // Makes the runs of calls of one seed, until the first violation. Returns
  // true if its cluster's run is to follow.
  bool SearchCalls(Lane& lane, const RunSpec& run,
                   std::optional<Watchdog>& watchdog) {
    Watch(watchdog, run);
    bool violated = false;
    for (uint64_t i = 0;
         i < runs_of_calls_ && !violated && (i == 0 || !IsOutOfTime()); ++i) {
      const auto began = Clock::now();
      const auto done = RunIn(lane, RunOfCalls(run, i, runs_of_calls_, sizes_));
      if (!done) {
        Fail(done.error());
        return false;
      }
      AddCalls(run, *done, Since(began));
      if (done->cut_short) return false;
      violated = done->violation.has_value();
    }
    if (!violated && run.seed == spec_.first.seed && measured_.violation) {
      const std::scoped_lock lock(mutex_);
      AddViolation(run, measured_, /*is_calls=*/true);
      violated = true;
    }
    return run.only != kOnlyCalls && !(violated && spec_.until_violation);
  }

  raft::Result<RunResult> RunIn(Lane& lane, const RunSpec& run) const {
    if (lane.make_run == nullptr) {
      const auto opened = lane.backend ? lane.backend : lane.open();
      if (!opened) return CutShortIfStopped(std::unexpected(opened.error()));
      (*opened)->sizes = sizes_;
      lane.make_run = spec_.source(*opened);
      lane.make_calls = RunsOfStrategies(*opened);
    }
    const MakeRun& make =
        run.settings.calls_only ? lane.make_calls : lane.make_run;
    return CutShortIfStopped(make(run, spec_.interrupted));
  }

  raft::Result<CampaignResult> Finish() {
    if (error_) return std::unexpected(*error_);
    result_.seconds = Since(started_);
    result_.missing = result_.expected.Missing(result_.milestones);
    SearchRecord& record = result_.record;
    record.violations = result_.violations;
    for (const invariants::Milestone goal : result_.missing) {
      record.unmet.emplace_back(invariants::Name(goal));
    }
    record.stopped = result_.stopped_by_hangs ? kStoppedByHangs
                     : result_.interrupted    ? "the search was interrupted"
                                              : "";
    return std::move(result_);
  }

  // A search that was to have clusters earns no pass with calls alone.
  void AddCoverageOfCalls(const RunSpec& run, const RunResult& done) {
    const RunCoverage& all = done.coverage;
    result_.record.coverage.Add(
        {.applied = run.only == kOnlyCalls ? all.applied : 0,
         .histories = all.histories,
         .undecided = all.undecided,
         .workload = all.workload});
    AddHangsAndNondeterminism(run, done);
  }

  void AddCalls(const RunSpec& run, const RunResult& done, double seconds) {
    const std::scoped_lock lock(mutex_);
    result_.interrupted |= done.cut_short;
    ++result_.calls.runs;
    result_.calls.actions += done.record.actions;
    result_.calls.seconds += seconds;
    AddCoverageOfCalls(run, done);
    EndRun(run, done, /*is_calls=*/true);
  }

  void EndRun(const RunSpec& run, const RunResult& done, bool is_calls) {
    result_.seconds = Since(started_);
    if (done.violation) AddViolation(run, done, is_calls);
    if (result_.seconds - reported_ < 0.5) return;
    reported_ = result_.seconds;
    on_progress_(result_);
  }

  bool IsOutOfTime() const {
    return spec_.time.count() != 0 && Clock::now() - started_ >= spec_.time;
  }

  void Watch(std::optional<Watchdog>& watchdog, const RunSpec& run) const {
    if (!watchdog) return;
    watchdog->Watch(
        "the run",
        spec_.command_of ? spec_.command_of(run)
                         : ReproduceCommand(run, spec_.watchdog_seconds),
        spec_.watchdog_seconds.value_or(DefaultWatchdogSeconds(run.steps)));
  }

  void Fail(const raft::Error& error) {
    const std::scoped_lock lock(mutex_);
    error_ = error;
  }

  std::optional<uint64_t> NextSeed() {
    const std::scoped_lock lock(mutex_);
    const uint64_t started = next_seed_ - spec_.first.seed;
    const uint64_t actions = spec_.first.only == kOnlyCalls
                                 ? result_.calls.actions
                                 : result_.actions;
    const bool over =
        error_.has_value() || result_.stopped_by_hangs ||
        (spec_.until_violation && result_.violations > 0) ||
        (spec_.runs != 0 && started >= spec_.runs) ||
        (spec_.actions != 0 && actions >= spec_.actions) || IsOutOfTime();
    if (over) return std::nullopt;
    if (spec_.interrupted != nullptr && spec_.interrupted->load()) {
      result_.interrupted = true;
      return std::nullopt;
    }
    if (runs_of_calls_ != 0) ++result_.seeds_of_calls;
    return next_seed_++;
  }

  void Add(const RunSpec& run, const RunResult& done, double seconds) {
    const std::scoped_lock lock(mutex_);
    parents_.erase(run.seed);
    result_.interrupted |= done.cut_short;
    if (done.strategy.empty()) return;  // Its subject did not reply in time.
    ++result_.runs;
    result_.actions += done.record.actions;
    Spent& spent = result_.by_strategy[done.strategy];
    ++spent.runs;
    spent.actions += done.record.actions;
    spent.seconds += seconds;
    result_.no_ops += done.record.no_ops;
    result_.committed += done.record.highest_commit;
    result_.milestones += done.record.milestones;
    if (done.setup.total() > result_.largest.total()) {
      result_.largest = done.setup;
    }
    const auto reasons = OutsideFaultModel(done.setup);
    if (!reasons.empty()) ++result_.runs_outside_fault_model;
    result_.outside_fault_model.insert(reasons.begin(), reasons.end());
    result_.record.coverage.Add(done.coverage);
    AddHangsAndNondeterminism(run, done);
    // The rates behind the required goals are those of fresh draws.
    if (spec_.requires_goals && !run.parent) AddExpected(run, done);
    if (run.parent) ++result_.variations;
    if (spec_.guide) result_.guide.Add(done);
    if (run.looks) result_.discovery.Add(run.seed, done.features);
    EndRun(run, done, /*is_calls=*/false);
  }

  void AddExpected(const RunSpec& run, const RunResult& done) {
    const uint64_t steps =
        std::min(done.record.actions, StepsOf(run, done.strategy));
    const bool is_node = done.capabilities.Has(Capability::kInputQueue);
    // One assignment selects the node.
    const bool is_drawn = run.pinned.size() <= (is_node ? 1 : 0);
    const bool is_sample = is_drawn && steps >= MeasuredSteps(done.strategy) &&
                           run.settles && !run.depth && !done.cut_short &&
                           !done.violation;
    const auto* const sample = is_sample ? &done.record.milestones : nullptr;
    if (!is_node) {
      result_.expected.Add(done.setup, done.strategy, done.record.actions,
                           run.pinned, sample);
    } else if (is_drawn) {
      result_.expected.AddNode(done.setup, done.coverage.mechanisms,
                               done.strategy, steps, sample);
    }
  }

  void AddHangsAndNondeterminism(const RunSpec& run, const RunResult& done) {
    hangs_ = done.hung ? hangs_ + 1 : 0;
    result_.stopped_by_hangs |= hangs_ >= kHangsInARowMax;
    const std::string& seen = done.repetition.nondeterminism;
    if (result_.record.nondeterminism.empty() && !seen.empty()) {
      result_.record.nondeterminism =
          fmt::format("in the run with seed {}, {}", run.seed, seen);
    }
  }

  // A reproducible trace is better than any other, and then a shorter one.
  static void KeepBetter(const RunSpec& run, const RunResult& done,
                         Fallen& fallen) {
    const auto rank = [](const Trace& trace) {
      return std::pair(!trace.violation, trace.actions.size());
    };
    const std::optional<Trace>& trace = done.trace;
    if (!trace || rank(*trace) >= rank(fallen.trace)) return;
    fallen.replaced = true;
    fallen.seed = run.seed;
    fallen.parent = run.parent;
    fallen.violation = *done.violation;
    fallen.trace = *trace;
    fallen.transcript = done.repetition.transcript;
  }

  void AddViolation(const RunSpec& run, const RunResult& done, bool is_calls) {
    ++result_.violations;
    // The calls count as the steps of clusters that are as much work.
    const uint64_t actions = std::max(
        result_.actions,
        is_calls ? result_.calls.runs * actions_per_run_of_calls_ : 0);
    const std::string signature = SignatureOf(*done.violation);
    for (Fallen& fallen : result_.fallen) {
      if (fallen.signature != signature) continue;
      ++fallen.times;
      if (is_calls) ++fallen.times_in_calls;
      KeepBetter(run, done, fallen);
      return;
    }
    result_.fallen.push_back({.seed = run.seed,
                              .signature = signature,
                              .times_in_calls = is_calls ? 1U : 0U,
                              .violation = *done.violation,
                              .actions_to_find = actions,
                              .runs_to_find = result_.runs,
                              .seconds_to_find = result_.seconds,
                              .trace = done.trace.value(),
                              .transcript = done.repetition.transcript,
                              .parent = run.parent});
    on_fallen_(result_.fallen.back());
  }

  const CampaignSpec& spec_;
  const std::function<void(const Fallen&)>& on_fallen_;
  const std::function<void(const CampaignResult&)>& on_progress_;
  const Clock::time_point started_;
  // Constant once there are several threads:
  uint64_t runs_of_calls_ = 0;  // Of each seed.
  uint64_t actions_per_run_of_calls_ = 0;
  RunResult measured_;
  WorkloadSizes sizes_;
  std::mutex mutex_;
  // Guarded by the mutex:
  uint64_t next_seed_;
  CampaignResult result_;
  RunningRecipes parents_;  // Only for a Successor.
  double reported_ = 0;
  uint64_t hangs_ = 0;  // In a row.
  std::optional<raft::Error> error_;
};

}  // namespace

MakeRun RunsOfStrategies(std::shared_ptr<Backend> backend) {
  const auto runner = std::make_shared<Runner>(
      [backend = std::move(backend)] { return backend; });
  return std::bind_front(&Runner::Run, runner);
}

raft::Result<CampaignResult> RunCampaign(
    const CampaignSpec& spec,
    const std::function<void(const Fallen&)>& on_fallen,
    const std::function<void(const CampaignResult&)>& on_progress) {
  return Campaign(spec, on_fallen, on_progress).Run();
}

}  // namespace harness
