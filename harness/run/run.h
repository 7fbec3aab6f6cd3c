// Run: one simulated schedule, chosen, applied and checked.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/apply.h"
#include "harness/backends/subject/session.h"
#include "harness/run/guide/recipe.h"
#include "harness/strategy/shape.h"
#include "harness/strategy/strategy.h"
#include "harness/trace/subject_settings.h"
#include "harness/trace/trace.h"
#include "harness/world/random.h"
#include "harness/world/setup.h"
#include "harness/world/world.h"
#include "invariants/goal_needs.h"
#include "invariants/view.h"

namespace harness {

struct RunCoverage {
  invariants::Mechanisms mechanisms = 0;
  // The values of --ignore, and the invariants that were switched off.
  std::vector<std::string> ignored = {};
};

// Of a run of the core's backend.
RunCoverage CoverageOf(const Setup& setup);

// Of the run of a subject or of the threaded node that `session` has just made.
RunCoverage CoverageOf(const Setup& setup, const SubjectSettings& settings,
                       subject::Session& session);

// Everything that a run depends on.
struct RunSpec {
  uint64_t seed = 1;
  uint64_t steps = 2000;  // Actions, unless something falls before.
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
  // The run is part of a guided search, in which the core too draws from all
  // strategies.
  bool guided = false;
  // If set, the run is a variation of this recipe. The seed decides what
  // changes; `pinned` and `strategy` still hold.
  std::shared_ptr<const RunRecipe> parent;
};

// What a run of a subject adds to its result (subject_runner.h).
struct SubjectResult {
  bool hung = false;
  // The first request with another reply in a new process, if there is one.
  std::string nondeterminism;
  // Set if the run is the shortest so far with its violation. If the violation
  // did not recur, the trace lacks it, and there is a transcript.
  std::optional<Trace> trace;
  std::string transcript;
};

struct RunResult {
  Setup setup;
  std::string_view strategy;
  RunRecipe recipe;
  Record record;
  invariants::Milestones scheduled_goals;  // Before the liveness phase.
  RunCoverage coverage;
  std::optional<invariants::Violation> violation;
  // Up to the violation; without one only if they are kept.
  std::vector<Action> actions;
  bool cut_short = false;  // It was interrupted before it was over.
  // What nodes, messages in flight and milestones looked like after any of the
  // steps (shape.h), and what sights.h says, each once and in order. Of nodes
  // one look in 64 only, and of whole worlds none: a list of all that campaigns
  // see must stay short.
  std::vector<Feature> features;
  SubjectResult subject;
};

// Runs one schedule. The same spec gives the same result, unless `interrupted`
// is set meanwhile: then it ends where it is, unsettled or half settled. An
// error if `pinned` cannot be set or leaves a setup that contradicts itself, or
// if there is no such strategy, or none with a depth where one is given.
class Runner {
 public:
  raft::Result<RunResult> Run(const RunSpec& spec,
                              const std::atomic<bool>* interrupted = nullptr);
  // The same in a given world, which ignores `spec.pinned`.
  raft::Result<RunResult> RunIn(World& world, const RunSpec& spec,
                                Random random,
                                const std::atomic<bool>* interrupted);

 private:
  std::optional<invariants::Violation> Step(World& world, Strategy& strategy);
  void Look(const World& world, FeatureWatch& watch);

  Applier applier_;
  bool looks_ = false;
  std::vector<Feature> seen_;  // With doubles, now and then without.
  std::vector<Action> actions_;
};

// Turns a cluster that was drawn for `spec` into a variation of its parent. The
// cluster stays as drawn if the variation contradicts the pinned settings.
// REQUIRES: the spec has a parent.
void InheritSettings(const RunSpec& spec, Random& random,
                     ClusterSettings& cluster);

// The trace of a run in which something fell, fingerprints included.
Trace TraceOf(const RunSpec& spec, const RunResult& result);

// Returns a shell command that executes exactly `run`. `inputs` and
// `watchdog_seconds` are the values of --inputs and --watchdog, or empty.
std::string ReproduceCommand(const RunSpec& run, const std::string& inputs,
                             std::optional<double> watchdog_seconds);

}  // namespace harness
