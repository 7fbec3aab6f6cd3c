#include "harness/run/run.h"

#include <algorithm>
#include <exception>
#include <iterator>
#include <utility>

#include "harness/action/backend/draw_setup.h"
#include "harness/action/check_properties.h"
#include "harness/action/crash/isolation.h"
#include "harness/action/host.h"
#include "harness/action/look_at.h"
#include "harness/run/sights.h"
#include "harness/strategy/strategies.h"
#include "harness/trace/end_of_run.h"
#include "harness/trace/replay.h"
#include "harness/world/random.h"
#include "invariants/subject_invariants.h"

namespace harness {
namespace {

// The one that is named, or one that is drawn.
raft::Result<const StrategyRow*> Choose(const RunSpec& spec, bool for_subject,
                                        Random& random) {
  const bool named = !spec.strategy.empty();
  const StrategyRow* row = named         ? FindStrategy(spec.strategy)
                           : for_subject ? &DrawSubjectStrategy(random)
                                         : &DrawStrategy(random);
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
  const bool from_all =
      !world.can(Capability::kValues) || (spec.guided && random.Below(2) == 0);
  const raft::Result<const StrategyRow*> chosen = Choose(spec, from_all, random);
  if (!chosen) return std::unexpected(chosen.error());
  const bool inherits =
      spec.parent != nullptr && random.Below(100) < kInheritPercent &&
      (spec.strategy.empty() || *chosen == spec.parent->strategy);
  recipe.strategy = inherits ? spec.parent->strategy : *chosen;
  recipe.weights = inherits ? spec.parent->weights : random.state();
  const StrategyRow& row = *recipe.strategy;
  const Random weights(recipe.weights);
  auto strategy = spec.depth ? row.make_with_depth(world.setup(), spec.steps,
                                                   *spec.depth, weights)
                             : row.make(world.setup(), spec.steps, weights);
  if (inherits) strategy->Reseed(random);
  return strategy;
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

// For Capability::kVirtualTime. Sets `steps` to the number of actions.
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

RunCoverage CoverageOf(const World& world, const SubjectSettings& settings) {
  RunCoverage coverage = {HostOf(world).mechanisms(world),
                          Unreported(settings)};
  for (const auto table :
       {invariants::All(), invariants::SubjectInvariants()}) {
    for (const invariants::Invariant& invariant : table) {
      if (invariant.level == invariants::Level::kProtocol &&
          world.filter.Ignores(invariant.name)) {
        coverage.ignored.emplace_back(invariant.name);
      }
    }
  }
  std::ranges::move(HostOf(world).unchecked(),
                    std::back_inserter(coverage.ignored));
  coverage.measurements = HostOf(world).measurements();
  // Reads then go through the log, as commands.
  if (!world.can(Capability::kRead)) {
    coverage.ignored.emplace_back("reads_are_fresh");
  }
  // The liveness phase demands nothing of a cluster that loses disks.
  if (world.setup().reuse_ids != 0) coverage.ignored.emplace_back("progress");
  return coverage;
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
  if (world.host != nullptr) world.host->Fit(world, actions_.back());
  if (looks_) AddMeeting(world, actions_.back(), seen_);
  return applier_.Apply(world, actions_.back());
}

raft::Result<RunResult> Runner::Run(const RunSpec& spec,
                                    const std::atomic<bool>* interrupted) {
  raft::Result<RunResult> result = RunOnce(spec, interrupted);
  if (result || result.error().code != raft::ErrorCode::kStopped) return result;
  RunResult unfinished;
  unfinished.cut_short = true;
  return unfinished;
}

// A child process is also checked for determinism in runs without a violation.
bool Runner::IsToRepeat(const RunResult& result) {
  constexpr uint64_t kFirstRunsRepeated = 2;
  constexpr uint64_t kRepeatOneIn = 50;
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
  return (runs_ <= kFirstRunsRepeated || runs_ % kRepeatOneIn == 0) &&
         !result.cut_short && !result.hung &&
         backend_->can(Capability::kChildProcess);
}

raft::Result<RunResult> Runner::RunOnce(const RunSpec& spec,
                                        const std::atomic<bool>* interrupted) {
  if (backend_ == nullptr) {
    auto opened = open_();
    if (!opened) return std::unexpected(opened.error());
    backend_ = *std::move(opened);
  }
  Random random(spec.seed);
  raft::Result<Cluster> cluster = DrawCluster(*backend_, spec, random);
  if (!cluster) return std::unexpected(cluster.error());
  if (cluster->settings.isolation_ms != 0) backend_->StopWhen(interrupted);
  World world = StartIsolated(*backend_, *cluster, [&](World& own) {
    (void)RunIn(own, spec, random, nullptr);
  });
  raft::Result<RunResult> result = RunIn(world, spec, random, interrupted);
  if (!result) return result;
  if (const auto& error = backend_->error()) return std::unexpected(*error);
  result->hung = backend_->hung();
  result->coverage = CoverageOf(world, cluster->settings);
  result->recipe.cluster.options = cluster->settings.options;
  if (!IsToRepeat(*result)) return result;
  cluster->settings.inputs = HostOf(world).Inputs();
  world.host.reset();  // Its nodes end before the next ones start.
  Trace trace;
  SetCluster(trace, *std::move(cluster));
  trace.strategy = result->strategy;
  trace.seed = spec.seed;
  trace.actions = actions_;
  trace.backend = backend_;
  const auto& violation = result->violation;
  result->repetition = Repeat(trace, violation ? SignatureOf(*violation) : "");
  if (const auto& error = backend_->error()) return std::unexpected(*error);
  trace.backend = nullptr;  // Other threads may use the trace.
  if (violation) result->trace = std::move(trace);
  return result;
}

raft::Result<RunResult> Runner::RunIn(World& world, const RunSpec& spec,
                                      Random random,
                                      const std::atomic<bool>* interrupted) {
  const Setup& setup = world.setup();
  RunResult result;
  const bool is_coarse = world.can(Capability::kVirtualTime);
  uint64_t steps = spec.steps;
  const auto strategy = is_coarse
                            ? DrawFromHost(spec, world, random, steps)
                            : MakeStrategy(spec, world, random, result.recipe);
  if (!strategy) return std::unexpected(strategy.error());
  result.strategy = is_coarse ? "server" : result.recipe.strategy->name;
  result.setup = result.recipe.cluster.setup = setup;
  result.capabilities = world.capabilities;
  world.wants_notes = false;
  actions_.clear();
  seen_.clear();
  FeatureWatch watch;
  looks_ = spec.looks && !is_coarse;
  applier_.audits = spec.audits;
  applier_.interrupted = interrupted;
  while (spec.from != nullptr && !result.violation &&
         actions_.size() < spec.from->actions.size()) {
    actions_.push_back(spec.from->actions[actions_.size()]);
    result.violation = applier_.Apply(world, actions_.back());
  }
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
    if (looks_) Look(world, watch);
  }
  if (looks_) {
    AddPairs(setup, seen_);
    AddPairs(world.record.milestones, seen_);
  }
  std::erase_if(seen_, [](Feature feature) { return !IsCounted(feature); });
  SortUnique(seen_);
  result.features = seen_;
  result.scheduled_goals = world.record.milestones;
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
  result.user_goals = UserGoals(world);
  result.record = std::move(world.record);
  if (result.violation || spec.keeps_actions) result.actions = actions_;
  return result;
}

}  // namespace harness
