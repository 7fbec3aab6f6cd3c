#include "harness/run/run.h"

#include <algorithm>
#include <exception>
#include <utility>

#include "harness/action/backend/draw_setup.h"
#include "harness/action/crash/isolation.h"
#include "harness/action/draw_delay.h"
#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/action/look_at.h"
#include "harness/strategy/file_aims.h"
#include "harness/strategy/strategies.h"
#include "harness/trace/end_of_run.h"
#include "harness/trace/replay.h"
#include "harness/trace/run_in_progress.h"
#include "harness/world/random.h"

namespace harness {
namespace {

// The one that is named, or one that is drawn.
raft::Result<const StrategyRow*> Choose(const RunSpec& spec, bool is_core,
                                        Random& random) {
  const bool named = !spec.strategy.empty();
  const StrategyRow* row =
      named ? FindStrategy(spec.strategy) : &DrawRunStrategy(is_core, random);
  if (row == nullptr) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "unknown strategy '" + spec.strategy + "'");
  }
  if (spec.depth && (!named || row->make_with_depth == nullptr)) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "a depth needs a strategy that supports it, such as pct");
  }
  return row;
}

// Makes the run's strategy, and notes it in `recipe`.
raft::Result<std::unique_ptr<Strategy>> MakeStrategy(const RunSpec& spec,
                                                     const World& world,
                                                     Random& random,
                                                     RunRecipe& recipe) {
  constexpr uint64_t kInheritPercent = 75;
  const raft::Result<const StrategyRow*> chosen =
      Choose(spec, world.can(Capability::kValues), random);
  if (!chosen) return std::unexpected(chosen.error());
  const bool inherits =
      spec.parent != nullptr && random.Below(100) < kInheritPercent &&
      (spec.strategy.empty() || *chosen == spec.parent->strategy);
  recipe.strategy = inherits ? spec.parent->strategy : *chosen;
  recipe.weights = inherits ? spec.parent->weights : random.state();
  const StrategyRow& row = *recipe.strategy;
  const Random weights(recipe.weights);
  const uint64_t steps = StepsOf(spec, row.name);
  auto strategy = spec.depth ? row.make_with_depth(world.setup(), steps,
                                                   *spec.depth, weights)
                             : row.make(world.setup(), steps, weights);
  if (inherits) strategy->Reseed(random);
  if (spec.parent == nullptr || spec.parent->aims.empty()) return strategy;
  return std::make_unique<WithFileAims>(world.setup(), spec.parent->aims, steps,
                                        std::move(strategy),
                                        Random(random.Next()));
}

class FixedActions final : public Strategy {
 public:
  explicit FixedActions(std::vector<Action> actions)
      : actions_(std::move(actions)) {}
  Action Next(const World& /*world*/) override { return actions_[next_++]; }

 private:
  std::vector<Action> actions_;
  size_t next_ = 0;
};

// For a host that draws the actions. Sets `steps` to the number of actions.
raft::Result<std::unique_ptr<Strategy>> DrawFromHost(const RunSpec& spec,
                                                     const World& world,
                                                     Random& random,
                                                     uint64_t& steps) {
  if (!spec.strategy.empty() || spec.guided || spec.parent != nullptr) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "drive=server draws its own actions: remove --strategy, "
                      "--guided and --vary");
  }
  std::vector<Action> actions = HostOf(world).DrawActions(steps, random);
  steps = actions.size();
  return std::make_unique<FixedActions>(std::move(actions));
}

void SortUnique(std::vector<Feature>& features) {
  std::sort(features.begin(), features.end());
  features.erase(std::unique(features.begin(), features.end()), features.end());
}

// Whether a feature is one of those that runs are asked for. The numbers of
// nodes' features are hashes, so this is a fair share of them.
bool IsCounted(Feature feature) {
  const Domain domain = DomainOf(feature);
  return domain != Domain::kWorld &&
         (domain != Domain::kNode || feature % 64 == 0);
}

invariants::Milestones GoalsAfter(const Record& prefix, const Record& record) {
  invariants::Milestones goals;
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto goal = static_cast<invariants::Milestone>(i);
    goals.Add(goal,
              record.milestones.Count(goal) - prefix.milestones.Count(goal));
  }
  return goals;
}

// Only the search counts, not the prefix that it started from.
void SubtractPrefix(const Record& prefix, Record& record) {
  record.actions -= prefix.actions;
  record.no_ops -= prefix.no_ops;
  record.highest_commit -= prefix.highest_commit;
  record.milestones = GoalsAfter(prefix, record);
  for (size_t i = 0; i < prefix.held.size(); ++i)
    record.held[i] -= prefix.held[i];
}

// RunIn reads only these parts of the spec.
IsolatedRun RunInChild(const RunSpec& spec, Random random) {
  const auto fields = [](auto& of) {
    return std::tie(of.seed, of.steps, of.shortens, of.strategy, of.depth,
                    of.settles, of.looks, of.audits, of.guided);
  };
  using Fields = decltype(fields);
  const auto run = [](World& world, std::string_view packed,
                      const std::string& recipe,
                      const std::vector<Action>& prefix, uint64_t state) {
    RunSpec copy;
    auto own = Fields()(copy);
    UnpackArgument(own, packed);
    if (!recipe.empty())
      copy.parent = std::make_shared<RunRecipe>(ParseRecipe(recipe).value());
    const auto from = std::make_shared<Trace>();
    from->actions = prefix;
    copy.from = from;
    (void)Runner().RunIn(world, copy, Random(state), nullptr);
  };
  std::string packed;
  PackArgument(fields(spec), packed);
  return IsolatedRun(run, packed, spec.parent ? ToText(*spec.parent) : "",
                     spec.from ? spec.from->actions : std::vector<Action>(),
                     random.state());
}

}  // namespace

void Runner::Look(const World& world, FeatureWatch& watch) {
  constexpr size_t kMany = 1 << 16;
  const auto old = static_cast<ptrdiff_t>(seen_.size());
  watch.AddAfter(actions_.back(), world, seen_);
  seen_.erase(std::remove_if(seen_.begin() + old, seen_.end(),
                             [](Feature one) { return !IsCounted(one); }),
              seen_.end());
  if (seen_.size() > kMany) SortUnique(seen_);
}

std::optional<invariants::Violation> Runner::Step(World& world,
                                                  Strategy& strategy) {
  try {
    actions_.push_back(strategy.Next(world));
  } catch (const std::exception& thrown) {
    return world.filter.Pass(
        ThrownBetween(world, thrown.what(), "the strategy"));
  }
  if (world.host != nullptr) {
    world.host->Fit(world, actions_.back());
    DrawDelay(world, actions_.back());
  }
  return applier_.Apply(world, actions_.back());
}

raft::Result<RunResult> Runner::Run(const RunSpec& spec,
                                    const std::atomic<bool>* interrupted) {
  return CutShortIfStopped(RunOnce(spec, interrupted));
}

raft::Result<RunResult> CutShortIfStopped(raft::Result<RunResult> result) {
  if (result || result.error().code != raft::ErrorCode::kStopped) return result;
  RunResult unfinished;
  unfinished.cut_short = true;
  return unfinished;
}

bool Runner::IsToRepeat(const RunResult& result) {
  ++runs_;
  if (result.violation) {
    const auto [shortest, is_new] =
        shortest_.try_emplace(SignatureOf(*result.violation), actions_.size());
    if (is_new || (actions_.size() < shortest->second &&
                   !backend_->can(Capability::kValues))) {
      shortest->second = actions_.size();
      return true;
    }
  }
  return !result.cut_short && !result.hung &&
         ChecksDeterminism(*backend_, runs_);
}

raft::Result<RunResult> Runner::RunOnce(const RunSpec& spec,
                                        const std::atomic<bool>* interrupted) {
  if (backend_ == nullptr) {
    auto opened = open_();
    if (!opened) return std::unexpected(opened.error());
    backend_ = *std::move(opened);
  }
  Trace trace;
  raft::Result<RunResult> result = RunOn(*backend_, spec, interrupted, trace);
  if (!result || !IsToRepeat(*result)) return result;
  trace.actions = actions_;
  trace.backend = backend_;
  const auto& violation = result->violation;
  result->repetition = Repeat(trace, violation ? SignatureOf(*violation) : "");
  if (const auto& error = backend_->error()) return std::unexpected(*error);
  trace.backend = nullptr;  // Other threads may use the trace.
  if (violation) result->trace = std::move(trace);
  return result;
}

raft::Result<RunResult> Runner::RunOn(Backend& backend, const RunSpec& spec,
                                      const std::atomic<bool>* interrupted,
                                      Trace& trace) {
  Random random(spec.draws.value_or(spec.seed));
  raft::Result<Cluster> cluster = DrawCluster(backend, spec, random);
  if (!cluster) return std::unexpected(cluster.error());
  SetCluster(trace, *cluster);
  trace.seed = spec.seed;
  actions_.clear();
  const World* started = nullptr;
  const RunInProgress running([&] {
    Trace so_far = trace;
    so_far.actions = actions_;
    if (so_far.subject && started != nullptr)
      so_far.subject->inputs = InputsOf(*started);
    return so_far;
  });
  if (cluster->settings.isolation_ms != 0) backend.StopWhen(interrupted);
  World world = StartIsolated(backend, *cluster,
                              [&] { return RunInChild(spec, random); });
  started = &world;
  raft::Result<RunResult> result =
      RunIn(world, spec, random, world.crash ? nullptr : interrupted);
  started = nullptr;
  if (!result) return result;
  if (const auto& error = backend.error()) return std::unexpected(*error);
  result->hung = backend.hung();
  result->recipe.cluster.options = std::move(cluster->settings.options);
  trace.strategy = result->strategy;
  // A state machine's destructor may still crash.
  if (trace.subject && (result->violation || backend.TestsAStateMachine())) {
    trace.subject->inputs = InputsOf(world);
  }
  return result;
}

raft::Result<RunResult> Runner::RunIn(World& world, const RunSpec& spec,
                                      Random random,
                                      const std::atomic<bool>* interrupted) {
  const Setup& setup = world.setup();
  RunResult result;
  const bool is_calls = world.can(Capability::kCallsOnly);
  const bool is_coarse = is_calls || world.can(Capability::kVirtualTime);
  uint64_t steps = spec.steps;
  const auto strategy = is_coarse
                            ? DrawFromHost(spec, world, random, steps)
                            : MakeStrategy(spec, world, random, result.recipe);
  if (!strategy) return std::unexpected(strategy.error());
  result.strategy = is_calls    ? "calls"
                    : is_coarse ? "server"
                                : result.recipe.strategy->name;
  if (!is_coarse) steps = StepsOf(spec, result.strategy);
  result.setup = result.recipe.cluster.setup = setup;
  result.capabilities = world.capabilities;
  world.wants_notes = false;
  actions_.clear();
  seen_.clear();
  FeatureWatch watch;
  const bool looks = spec.looks && !is_coarse;
  applier_.audits = spec.audits;
  applier_.interrupted = interrupted;
  while (spec.from != nullptr && !result.violation &&
         actions_.size() < spec.from->actions.size()) {
    actions_.push_back(spec.from->actions[actions_.size()]);
    result.violation = applier_.Apply(world, actions_.back());
  }
  const Record prefix = spec.from ? world.record : Record();
  if (result.violation) steps = 0;
  for (uint64_t step = 0; step < steps; ++step) {
    if (interrupted != nullptr &&
        interrupted->load(std::memory_order_relaxed)) {
      result.cut_short = true;
      break;
    }
    if (auto violation = Step(world, **strategy)) {
      result.violation = std::move(violation);
      break;
    }
    if (world.filter.ended()) break;
    if (looks) Look(world, watch);
  }
  SortUnique(seen_);
  result.features = seen_;
  result.scheduled_goals = GoalsAfter(prefix, world.record);
  if (spec.guided) result.file_sites = FileSitesOf(world);
  const bool whole = !result.violation && !result.cut_short;
  if (whole && spec.settles) {
    actions_.push_back(
        {.verb = Verb::kSettle,
         .option = is_coarse ? 0 : DrawSettling(spec.seed, world, random)});
    result.violation = applier_.Apply(world, actions_.back());
    result.cut_short = !result.violation && interrupted != nullptr &&
                       interrupted->load(std::memory_order_relaxed);
  }
  if (whole && !result.violation) result.violation = CheckEndOfRun(world);
  if (spec.from) SubtractPrefix(prefix, world.record);
  result.coverage = CoverageOf(world);
  result.coverage.skipped_liveness =
      !result.violation && !result.cut_short &&
      world.record.milestones.Count(invariants::Milestone::kSettled) == 0;
  result.record = std::move(world.record);
  if (result.violation || spec.keeps_actions) result.actions = actions_;
  return result;
}

}  // namespace harness
