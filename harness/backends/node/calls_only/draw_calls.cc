#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "harness/backends/node/calls_only/call_runner.h"
#include "harness/backends/node/calls_only/sequences.h"
#include "harness/backends/node/node_disk.h"

namespace harness::node_sim {
namespace {

constexpr size_t kCallsPerRun = 60;
constexpr uint64_t kCallClients = 4;

// Swarm testing: each run has its own clients, variety and mixture of calls.
class CallDrawer {
 public:
  CallDrawer(const Workload& workload, Random& random)
      : random_(random),
        clients_(random.Below(2) == 0 ? kCallClients
                                      : 1 + random.Below(kCallClients)),
        variants_(uint64_t{4} << (2 * random.Below(4))),
        has_queries_(workload.query != nullptr),
        verbs_(24, Verb::kPropose) {
    const auto offer = [&](Verb verb, size_t share) {
      verbs_.insert(verbs_.end(), share * random_.Below(4), verb);
    };
    offer(Verb::kRestore, 1);
    offer(Verb::kIsolate, 1);
    verbs_.insert(verbs_.end(), random.Below(2), Verb::kSnapshot);
    if (has_queries_) offer(Verb::kRead, 4);
    if (workload.retries) offer(Verb::kRetry, 2);
    if (workload.open == nullptr) return;
    for (const Verb verb : {Verb::kSync, Verb::kKill, Verb::kCrash})
      offer(verb, 1);
  }

  // What a query caches may last only until the next command, so half of the
  // changes of the instance have a query on each side.
  void AddNext(std::vector<Action>& actions) {
    const Action action = Of(verbs_[random_.Below(verbs_.size())]);
    const bool queries =
        (action.verb == Verb::kIsolate || action.verb == Verb::kRestore) &&
        has_queries_ && random_.Below(2) == 0;
    if (queries) actions.push_back(Of(Verb::kRead));
    actions.push_back(action);
    if (queries) actions.push_back(actions[actions.size() - 2]);
  }

 private:
  Action Of(Verb verb) {
    Action action = {.verb = verb};
    if (action.verb == Verb::kRetry && !sent_.empty()) return Retry();
    if (action.verb == Verb::kRetry) action.verb = Verb::kPropose;
    if (action.verb == Verb::kIsolate && has_lagging_) {
      has_lagging_ = false;
      action = {.verb = Verb::kRestore, .option = kIntoLaggingInstance};
    }
    has_lagging_ |= action.verb == Verb::kIsolate;
    if (action.verb == Verb::kRestore) action.key = random_.Below(2);
    if (action.verb == Verb::kCrash)
      action.option = random_.Below(NodeDisk::kPowerCuts);
    if (action.verb != Verb::kPropose && action.verb != Verb::kRead)
      return action;
    action.client = 1 + random_.Below(clients_);
    action.key = random_.Below(variants_);
    if (action.verb == Verb::kPropose) sent_.push_back(action);
    return action;
  }

  // Half of them repeat one of the last few commands.
  Action Retry() {
    const size_t among = random_.Below(2) == 0
                             ? sent_.size()
                             : std::min<size_t>(sent_.size(), clients_);
    Action retry = sent_[sent_.size() - 1 - random_.Below(among)];
    retry.verb = Verb::kRetry;
    return retry;
  }

  Random& random_;
  const uint64_t clients_;
  const uint64_t variants_;
  const bool has_queries_;
  std::vector<Verb> verbs_;  // Each as often as its weight.
  std::vector<Action> sent_;
  bool has_lagging_ = false;
};

}  // namespace

Cluster CallsCluster(const SubjectSettings& base, uint64_t jitter_seed) {
  Cluster cluster;
  cluster.setup.drive = static_cast<uint64_t>(Drive::kNode);
  cluster.setup.clients = kCallClients;
  cluster.setup.jitter_seed = jitter_seed;
  cluster.settings.ignore = base.ignore;
  cluster.settings.isolation_ms = base.isolation_ms;
  cluster.settings.calls_only = true;
  return cluster;
}

std::vector<Action> DrawCalls(const Workload& workload, Random& random) {
  CallDrawer drawer(workload, random);
  std::vector<Action> actions;
  while (actions.size() < kCallsPerRun) drawer.AddNext(actions);
  actions.resize(kCallsPerRun);
  return actions;
}

}  // namespace harness::node_sim
