#include "harness/run/campaign.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <mutex>
#include <thread>
#include <utility>

#include "harness/run/run.h"
#include "harness/strategy/bytes.h"
#include "harness/trace/trace.h"
#include "harness/trace/watchdog.h"

namespace harness {
namespace {

using Clock = std::chrono::steady_clock;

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
    result_.guide = spec.guide;
    result_.record = spec.request;
  }

  // Ends at the first violation. Under a time limit it takes a small share.
  void SearchCalls() {
    constexpr int kTimeOneIn = 20;
    if (spec_.runs_of_calls == 0) return;
    Runner runner(spec_.backends.usual);
    std::optional<Watchdog> watchdog;
    if (spec_.watched) watchdog.emplace(spec_.watchdog);
    for (RunSpec run = spec_.first; result_.calls.runs < spec_.runs_of_calls;
         ++run.seed) {
      if (watchdog) Watch(*watchdog, run);
      const auto done = runner.Run(RunOfCalls(run), spec_.interrupted);
      if (!done) return Fail(done.error());
      ++result_.calls.runs;
      result_.calls.actions += done->record.actions;
      result_.seconds = result_.calls.seconds = Since(started_);
      AddHangsAndNondeterminism(run, *done);
      if (done->violation) return AddViolationOfCalls(run, *done);
      if (done->cut_short ||
          (spec_.time.count() != 0 &&
           (Clock::now() - started_) * kTimeOneIn >= spec_.time))
        return;
    }
  }

  void Work() {
    Runner usual(spec_.backends.usual);
    Runner occasional(spec_.backends.occasional);
    std::optional<Watchdog> watchdog;
    if (spec_.watched) watchdog.emplace(spec_.watchdog);
    while (const auto seed = NextSeed()) {
      RunSpec run = spec_.first;
      run.seed = *seed;
      run.keeps_actions = !spec_.inputs.empty();
      run.looks = spec_.first.looks && Discovery::Looks(*seed);
      if (run.guided && run.parent == nullptr) {
        const std::scoped_lock lock(mutex_);
        run.parent = result_.guide.Select(*seed);
      }
      if (watchdog) Watch(*watchdog, run);
      const auto began = Clock::now();
      Runner& runner = spec_.backends.IsOccasional(*seed) ? occasional : usual;
      raft::Result<RunResult> result = runner.Run(run, spec_.interrupted);
      if (!result) return Fail(result.error());
      if (!spec_.inputs.empty() &&
          result->capabilities.Has(Capability::kValues)) {
        const auto stored = StoreAsInput(spec_.inputs, run, *result);
        if (!stored) {
          return Fail(
              {raft::ErrorCode::kIo, "--inputs: " + stored.error().detail});
        }
      }
      Add(run, *result, Since(began));
    }
  }

  raft::Result<CampaignResult> Finish() {
    if (error_) return std::unexpected(*error_);
    result_.seconds = Since(started_);
    result_.missing = result_.expected.Missing(result_.milestones);
    SearchRecord& record = result_.record;
    record.violations = result_.violations;
    record.nondeterminism = result_.nondeterminism;
    for (const invariants::Milestone goal : result_.missing) {
      record.unmet.emplace_back(invariants::Name(goal));
    }
    record.stopped = result_.stopped_by_hangs ? kStoppedByHangs
                     : result_.interrupted    ? "the search was interrupted"
                                              : "";
    return std::move(result_);
  }

 private:
  static double Since(Clock::time_point began) {
    return std::chrono::duration<double>(Clock::now() - began).count();
  }

  // A search needs so many actions to include these runs of calls.
  void AddViolationOfCalls(const RunSpec& run, const RunResult& done) {
    AddViolation(run, done);
    const auto backend = spec_.backends.usual();
    if (!backend) return Fail(backend.error());
    for (Fallen& fallen : result_.fallen) {
      fallen.actions_to_find =
          result_.calls.runs * (*backend)->ActionsPerRunOfCalls();
    }
  }

  void Watch(Watchdog& watchdog, const RunSpec& run) const {
    watchdog.Watch(
        "the run", ReproduceCommand(run, spec_.inputs, spec_.watchdog_seconds),
        spec_.watchdog_seconds.value_or(DefaultWatchdogSeconds(run.steps)));
  }

  void Fail(const raft::Error& error) {
    const std::scoped_lock lock(mutex_);
    error_ = error;
  }

  std::optional<uint64_t> NextSeed() {
    const std::scoped_lock lock(mutex_);
    const uint64_t started = next_seed_ - spec_.first.seed;
    const bool over =
        error_.has_value() || result_.stopped_by_hangs ||
        (spec_.until_violation && result_.violations > 0) ||
        (spec_.runs != 0 && started >= spec_.runs) ||
        (spec_.actions != 0 && result_.actions >= spec_.actions) ||
        (spec_.time.count() != 0 && Clock::now() - started_ >= spec_.time);
    if (over) return std::nullopt;
    if (spec_.interrupted != nullptr && spec_.interrupted->load()) {
      result_.interrupted = true;
      return std::nullopt;
    }
    return next_seed_++;
  }

  void Add(const RunSpec& run, const RunResult& done, double seconds) {
    const std::scoped_lock lock(mutex_);
    result_.interrupted |= done.cut_short;
    if (done.strategy.empty()) return;  // Its subject did not reply in time.
    ++result_.runs;
    result_.actions += done.record.actions;
    Spent& spent = result_.by_strategy[done.strategy];
    ++spent.runs;
    spent.actions += done.record.actions;
    spent.seconds += seconds;
    result_.no_ops += done.record.no_ops;
    result_.undecided += done.record.undecided;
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
    if (run.guided) result_.guide.Add(done);
    if (run.looks) result_.discovery.Add(run.seed, done.features);
    result_.seconds = Since(started_);
    if (done.violation) AddViolation(run, done);
    if (result_.seconds - reported_ < 0.5) return;
    reported_ = result_.seconds;
    on_progress_(result_);
  }

  void AddExpected(const RunSpec& run, const RunResult& done) {
    const uint64_t steps = std::min(done.record.actions, run.steps);
    const bool is_node = done.capabilities.Has(Capability::kInputQueue);
    // One assignment selects the node.
    const bool is_drawn = run.pinned.size() <= (is_node ? 1 : 0);
    const bool is_sample = is_drawn && steps >= kMeasuredSteps && run.settles &&
                           !run.depth && !done.cut_short && !done.violation;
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
    if (result_.nondeterminism.empty() && !seen.empty()) {
      result_.nondeterminism =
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

  void AddViolation(const RunSpec& run, const RunResult& done) {
    ++result_.violations;
    const std::string signature = SignatureOf(*done.violation);
    for (Fallen& fallen : result_.fallen) {
      if (fallen.signature != signature) continue;
      ++fallen.times;
      KeepBetter(run, done, fallen);
      return;
    }
    result_.fallen.push_back({.seed = run.seed,
                              .signature = signature,
                              .violation = *done.violation,
                              .actions_to_find = result_.actions,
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
  std::mutex mutex_;
  // Guarded by the mutex:
  uint64_t next_seed_;
  CampaignResult result_;
  double reported_ = 0;
  uint64_t hangs_ = 0;  // In a row.
  std::optional<raft::Error> error_;
};

}  // namespace

raft::Result<CampaignResult> RunCampaign(
    const CampaignSpec& spec,
    const std::function<void(const Fallen&)>& on_fallen,
    const std::function<void(const CampaignResult&)>& on_progress) {
  Campaign campaign(spec, on_fallen, on_progress);
  campaign.SearchCalls();
  std::vector<std::jthread> threads;
  for (uint64_t i = 1; i < spec.jobs; ++i) {
    threads.emplace_back([&campaign] { campaign.Work(); });
  }
  campaign.Work();
  threads.clear();
  return campaign.Finish();
}

raft::Result<bool> StoreAsInput(const std::string& folder, const RunSpec& run,
                                const RunResult& done) {
  constexpr size_t kMost = (kScheduleMost - kHeaderSize) / kRecordSize;
  Trace beginning;
  beginning.setup = done.setup;
  beginning.actions.assign(
      done.actions.begin(),
      done.actions.begin() +
          static_cast<ptrdiff_t>(std::min(kMost, done.actions.size())));
  const raft::Result<std::string> bytes = ToBytes(beginning);
  if (!bytes) return false;
  const std::string path =
      fmt::format("{}/{}-{}", folder, done.strategy, run.seed);
  std::ofstream file(path, std::ios::binary);
  file << *bytes;
  file.close();
  if (!file) return raft::Fail(raft::ErrorCode::kIo, path);
  return true;
}

}  // namespace harness
