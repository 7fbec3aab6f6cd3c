#include "harness/trace/minimize.h"

#include <vector>

#include "harness/trace/minimize/candidate.h"
#include "harness/trace/minimize/shrinker.h"
#include "harness/trace/minimize/trial.h"
#include "harness/trace/replay.h"
#include "harness/world/setup.h"
#include "harness/world/world.h"

namespace harness {
namespace {

minimize::Replayer CoreReplayer() {
  minimize::Replayer replayer = {.replay =
                                     [](const minimize::Candidate& candidate,
                                        const minimize::TrialOptions& options) {
                                       return RunTrial(
                                           World(candidate.cluster.setup),
                                           candidate.steps, options);
                                     },
                                 .settings = {},
                                 .is_fast = true};
  for (const SetupField& field : SetupFields()) {
    replayer.settings.emplace_back([&field](const minimize::Candidate& from) {
      std::vector<minimize::Cluster> clusters;
      for (const Setup& setup : Plainer(from.cluster.setup, field)) {
        clusters.push_back({setup, {}});
      }
      return clusters;
    });
  }
  return replayer;
}

}  // namespace

Trace Minimize(const Trace& trace, const MinimizeWatch& watch) {
  minimize::Budget budget(minimize::kCoreReplays, /*seconds=*/0, watch);
  return Minimize(trace, budget);
}

Trace Minimize(const Trace& trace, minimize::Budget& budget) {
  const minimize::Replayer replayer = CoreReplayer();
  const minimize::Candidate start = minimize::CandidateOf(trace);
  minimize::Shrinker shrinker(replayer, budget, start.cluster,
                              replayer.replay(start, {}));
  shrinker.Shrink();
  Trace result = WithCandidate(trace, shrinker.best());
  Complete(result);
  return result;
}

}  // namespace harness
