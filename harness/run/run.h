// Run: one simulated schedule, chosen, applied and checked.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/apply.h"
#include "harness/action/backend/backend.h"
#include "harness/action/backend/cluster.h"
#include "harness/action/host_parts.h"
#include "harness/run/guide/recipe.h"
#include "harness/strategy/shape.h"
#include "harness/strategy/strategy.h"
#include "harness/trace/trace.h"
#include "harness/trace/verdict/coverage_tally.h"
#include "harness/world/random.h"
#include "harness/world/setup.h"
#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness {

// Everything that a run depends on.
struct RunSpec {
  uint64_t seed = 1;
  // If set, it seeds the run's generator. A seed has several runs of calls.
  std::optional<uint64_t> draws;
  uint64_t steps = 2000;  // Actions, unless something falls before.
  bool shortens = false;  // A lively run has only half of them.
  // A name of the table of strategies; empty: drawn from the seed.
  std::string strategy;
  // For a named strategy that has one (strategies.h), at least 1. If it is not
  // given, it is as the strategy has it.
  std::optional<uint64_t> depth;
  bool settles = true;  // With a kSettle after the last step.
  // `name=value` for the setup; what is not named is drawn from the seed.
  std::vector<std::string> pinned;
  bool looks = false;          // At what RunResult::features says.
  bool keeps_actions = false;  // Though nothing falls.
  bool audits = false;         // See Applier::audits.
  bool guided = false;         // The run is part of a guided search.
  // If set, the run is a variation of this recipe. The seed decides what
  // changes; `pinned` and `strategy` still hold.
  std::shared_ptr<const RunRecipe> parent;
  // kOnlyCalls, kOnlyClusters or empty: what its search makes of each seed.
  std::string only;
  bool no_node = false;      // Its search gives no seed to the threaded node.
  SubjectSettings settings;  // Without the name and the options.
  // If set, the run has the cluster of this trace and begins with its actions.
  std::shared_ptr<const Trace> from;
  std::string from_path;
};

inline uint64_t StepsOf(const RunSpec& spec, std::string_view strategy) {
  return spec.shortens && strategy == kLively ? spec.steps / 2 : spec.steps;
}

struct RunResult {
  Setup setup;
  Capabilities capabilities;
  std::string_view strategy;
  RunRecipe recipe;
  Record record;  // Its counts leave out the actions of `from`.
  invariants::Milestones scheduled_goals;  // Before the liveness phase.
  FileSiteCounts file_sites;               // The same, in a guided search.
  RunCoverage coverage;
  std::optional<invariants::Violation> violation;
  // Up to the violation; without one only if they are kept.
  std::vector<Action> actions;
  bool cut_short = false;  // It was interrupted before it was over.
  // What nodes, messages in flight and milestones looked like after any of the
  // steps (shape.h), each once and in order. Of nodes one look in 64 only, and
  // of whole worlds none: a list of all that campaigns see must stay short.
  std::vector<Feature> features;
  bool hung = false;  // See Backend::hung.
  // Set for a runner's first run with this violation and, where minimization is
  // slow, for each shorter one. It lacks a violation that did not recur.
  std::optional<Trace> trace;
  Backend::Repetition repetition;  // Empty unless the run was repeated.
};

// Runs one schedule. The same spec gives the same result, unless `interrupted`
// is set meanwhile: then it ends where it is, unsettled or half settled. An
// error if `pinned` cannot be set or leaves a setup that contradicts itself, or
// if there is no such strategy, or none with a depth where one is given.
// The backend's error is returned too.
class Runner {
 public:
  // The first run opens the backend.
  explicit Runner(OpenBackend open = OpenCore) : open_(std::move(open)) {}

  raft::Result<RunResult> Run(const RunSpec& spec,
                              const std::atomic<bool>* interrupted = nullptr);
  // The same in a given world, without a trace. It ignores `spec.pinned`.
  raft::Result<RunResult> RunIn(World& world, const RunSpec& spec,
                                Random random,
                                const std::atomic<bool>* interrupted);
  // The same in a new world, which is isolated if the cluster's settings ask
  // for it. `trace` gets the cluster with its inputs, the strategy and the
  // seed.
  raft::Result<RunResult> RunOn(Backend& backend, const RunSpec& spec,
                                const std::atomic<bool>* interrupted,
                                Trace& trace);

 private:
  raft::Result<RunResult> RunOnce(const RunSpec& spec,
                                  const std::atomic<bool>* interrupted);
  bool IsToRepeat(const RunResult& result);
  std::optional<invariants::Violation> Step(World& world, Strategy& strategy);
  void Look(const World& world, FeatureWatch& watch);

  OpenBackend open_;
  std::shared_ptr<Backend> backend_;
  uint64_t runs_ = 0;
  // By signature, the actions of the shortest run that was repeated.
  std::map<std::string, size_t> shortest_;
  Applier applier_;
  std::vector<Feature> seen_;  // With doubles, now and then without.
  std::vector<Action> actions_;
};

// Turns the error of an interruption into a run that is cut short.
raft::Result<RunResult> CutShortIfStopped(raft::Result<RunResult> result);

// True if the run with this number, from 1 on, is repeated even without a
// violation, to check that a child process is deterministic.
inline bool ChecksDeterminism(const Backend& backend, uint64_t run) {
  return (run <= 2 || run % 50 == 0) && backend.can(Capability::kChildProcess);
}

// Returns the cluster of the run. kBadConfig.
raft::Result<Cluster> DrawCluster(const Backend& backend, const RunSpec& spec,
                                  Random& random);

// Returns a shell command that executes exactly `run`. `watchdog_seconds` is
// the value of --watchdog, or empty.
std::string ReproduceCommand(const RunSpec& run,
                             std::optional<double> watchdog_seconds);

}  // namespace harness
