#include "harness/run/run.h"

#include <algorithm>
#include <exception>
#include <utility>

#include "harness/action/backend/draw_setup.h"
#include "harness/action/host.h"
#include "harness/action/look_at.h"
#include "harness/run/sights.h"
#include "harness/strategy/strategies.h"
#include "harness/trace/end_of_run.h"
#include "harness/trace/replay.h"
#include "harness/world/random.h"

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
      world.host != nullptr || (spec.guided && random.Below(2) == 0);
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
    return ThrownBetween(world, thrown.what(), "the strategy");
  }
  if (world.host != nullptr) world.host->Fit(world, actions_.back());
  if (looks_) AddMeeting(world, actions_.back(), seen_);
  return applier_.Apply(world, actions_.back());
}

raft::Result<RunResult> Runner::Run(const RunSpec& spec,
                                    const std::atomic<bool>* interrupted) {
  Random random(spec.seed);
  const raft::Result<Setup> setup = DrawSetup(random, spec.pinned);
  if (!setup) return std::unexpected(setup.error());
  ClusterSettings cluster = {*setup};
  if (spec.parent != nullptr) {
    if (spec.parent->cluster.is_node() || !spec.parent->cluster.options.empty()) {
      return raft::Fail(raft::ErrorCode::kBadConfig,
                        "the recipe is not one of the core");
    }
    InheritSettings(spec, random, cluster);
  }
  World world(cluster.setup);
  return RunIn(world, spec, random, interrupted);
}

raft::Result<RunResult> Runner::RunIn(World& world, const RunSpec& spec,
                                      Random random,
                                      const std::atomic<bool>* interrupted) {
  const Setup& setup = world.setup();
  RunResult result;
  const auto strategy = MakeStrategy(spec, world, random, result.recipe);
  if (!strategy) return std::unexpected(strategy.error());
  result.strategy = result.recipe.strategy->name;
  result.setup = result.recipe.cluster.setup = setup;
  if (world.host == nullptr) result.coverage = CoverageOf(setup);
  actions_.clear();
  seen_.clear();
  FeatureWatch watch;
  looks_ = spec.looks;
  applier_.audits = spec.audits;
  for (uint64_t step = 0; step < spec.steps; ++step) {
    if (interrupted != nullptr &&
        interrupted->load(std::memory_order_relaxed)) {
      result.cut_short = true;
      break;
    }
    if (auto violation = Step(world, **strategy)) {
      result.violation = std::move(violation);
      break;
    }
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
    actions_.push_back({.verb = Verb::kSettle,
                        .option = world.host == nullptr
                                      ? DrawSettling(spec.seed, setup, random)
                                      : DrawHostSettling(world, random)});
    applier_.interrupted = interrupted;
    result.violation = applier_.Apply(world, actions_.back());
    result.cut_short = !result.violation && interrupted != nullptr &&
                       interrupted->load(std::memory_order_relaxed);
  }
  if (whole && !result.violation) result.violation = CheckEndOfRun(world);
  result.record = std::move(world.record);
  if (result.violation || spec.keeps_actions) result.actions = actions_;
  return result;
}

void InheritSettings(const RunSpec& spec, Random& random,
                     ClusterSettings& cluster) {
  ClusterSettings varied = Vary(spec.parent->cluster, cluster, random);
  for (const std::string_view assignment : spec.pinned) {
    const std::string_view name = assignment.substr(0, assignment.find('='));
    for (const SetupField& field : SetupFields()) {
      if (field.name != name) continue;
      varied.setup.*field.member = cluster.setup.*field.member;
    }
    for (size_t i = 0; i < cluster.options.size(); ++i) {
      if (cluster.options[i].first != name) continue;
      varied.options[i] = cluster.options[i];
    }
  }
  if (ValidateForSubject(varied.setup) &&
      InsideAtlas(varied.setup) == InsideAtlas(cluster.setup)) {
    cluster = std::move(varied);
  }
}

Trace TraceOf(const RunSpec& spec, const RunResult& result) {
  Trace trace;
  trace.setup = result.setup;
  trace.strategy = result.strategy;
  trace.seed = spec.seed;
  trace.actions = result.actions;
  Complete(trace);
  return trace;
}

}  // namespace harness
