#include "harness/trace/minimize/replayer.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/action/crash/isolation.h"

namespace harness::minimize {

TrialResult Replayer::Replay(const Candidate& candidate,
                             const TrialOptions& options) const {
  const auto run = [](World world, uint64_t rounds,
                      const std::vector<Step>& steps, const TrialOptions& how) {
    world.liveness_rounds = rounds;
    world.wants_notes = false;
    return RunTrial(std::move(world), steps, how);
  };
  // Each candidate that hangs uses up the limit. The result gets the full one.
  Cluster cluster = candidate.cluster;
  cluster.settings.isolation_ms = (cluster.settings.isolation_ms + 4) / 5;
  World world = StartIsolated(backend_, cluster, [&] {
    return IsolatedRun(run, liveness_rounds, candidate.steps, options);
  });
  TrialResult result =
      run(std::move(world), liveness_rounds, candidate.steps, options);
  const std::optional<raft::Error>& error = backend_.error();
  if (!error) return result;
  // A subject may be unable to run a variant, such as a single node.
  if (error->code == raft::ErrorCode::kStopped) {
    budget_.Interrupt();
  } else {
    backend_.ClearError();
  }
  return {};
}

std::vector<Setup> Replayer::PlainerSetups(const Setup& setup,
                                           const SetupField& field) const {
  const auto member = field.member;
  std::vector<Setup> setups = harness::Plainer(setup, field);
  if (keeps_nodes && (member == &Setup::nodes || member == &Setup::learners ||
                      member == &Setup::spares))
    return {};
  // A removal renumbers the later commands, which are then drawn again from
  // this seed.
  if (member == &Setup::jitter_seed && can(Capability::kCallsOnly)) return {};
  if (is_fast() || member == &Setup::clients) return setups;
  // Shrinker::CutNodes removes nodes. The clock skew that another Raft
  // tolerates is unknown, so other timing could leave its fault model.
  const bool is_timing = member == &Setup::max_skew ||
                         member == &Setup::election_tick ||
                         member == &Setup::heartbeat_tick;
  if (member == &Setup::nodes ||
      (is_timing && setup.max_skew != 0 && !can(Capability::kLibrary))) {
    return {};
  }
  Setup standard = setup;
  standard.*member = backend_.DefaultCluster().setup.*member;
  if (standard.*member != Setup().*member) {
    setups.assign(standard == setup ? 0 : 1, standard);
  }
  // The default, and for a set also all nodes.
  setups.resize(
      std::min<size_t>(setups.size(), NamesOf(field).is_node_set ? 2 : 1));
  return setups;
}

std::vector<Cluster> Replayer::Plainer(const Candidate& from,
                                       size_t setting) const {
  const Cluster& cluster = from.cluster;
  std::vector<Cluster> plainer;
  if (setting < SetupFields().size()) {
    for (const Setup& setup :
         PlainerSetups(cluster.setup, SetupFields()[setting])) {
      plainer.push_back({setup, cluster.settings});
    }
    return plainer;
  }
  const size_t at = setting - SetupFields().size();
  const Option& option = backend_.info().options[at];
  const std::string& current = cluster.settings.options[at].second;
  if (!option.standard.empty()) {
    if (current == option.standard) return plainer;
    plainer.emplace_back(cluster).settings.options[at].second = option.standard;
    return plainer;
  }
  for (const Option::Value& value : option.values) {
    if (current == value.text) break;
    plainer.emplace_back(cluster).settings.options[at].second = value.text;
    // The other values are too small for a workload with a scaled limit.
    if (!option.Lists(current)) break;
  }
  return plainer;
}

}  // namespace harness::minimize
