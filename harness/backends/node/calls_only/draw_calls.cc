#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "harness/backends/node/calls_only/call_runner.h"
#include "harness/backends/node/calls_only/sequences.h"
#include "harness/backends/node/node_disk.h"

namespace harness::node_sim {
namespace {

// A change of the instance repeats the log, so a run has only as many as one of
// this length.
constexpr uint64_t kUsualCalls = 60;
// A longer run follows the generator's whole distribution, so that tables grow.
constexpr uint64_t kShortCallsMax = 120;
constexpr uint64_t kVariantsOfALongRun = uint64_t{1} << 20U;
// Each command may take an fsync there.
constexpr uint64_t kCallsInRealFoldersMax = 480;
constexpr uint64_t kCallClients = 4;

// Swarm testing: each run has its own clients, variety and mixture of calls.
class CallDrawer {
 public:
  CallDrawer(const Workload& workload, uint64_t calls, Random& random)
      : random_(random),
        clients_(random.Below(2) == 0 ? kCallClients
                                      : 1 + random.Below(kCallClients)),
        variants_(calls > kShortCallsMax
                      ? kVariantsOfALongRun
                      : uint64_t{4} << (2 * random.Below(4))),
        has_queries_(workload.query != nullptr) {
    const size_t stretch = std::max<uint64_t>(calls / kUsualCalls, 1);
    verbs_.assign(24 * stretch, Verb::kPropose);
    const auto offer = [&](Verb verb, size_t share) {
      verbs_.insert(verbs_.end(), share * random_.Below(4), verb);
    };
    offer(Verb::kRestore, 1);
    offer(Verb::kIsolate, 1);
    verbs_.insert(verbs_.end(), random.Below(2), Verb::kSnapshot);
    if (has_queries_) {
      offer(Verb::kRead, 4 * stretch);
      if (calls > kShortCallsMax)
        verbs_.insert(verbs_.end(), 2 * stretch, Verb::kRead);
    }
    if (workload.retries) offer(Verb::kRetry, 2 * stretch);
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

// A long run restores its large state at least once, and then continues.
std::vector<Action> DrawCalls(const Workload& workload, uint64_t calls,
                              Random& random) {
  if (workload.real_folders) calls = std::min(calls, kCallsInRealFoldersMax);
  CallDrawer drawer(workload, calls, random);
  std::vector<Action> actions;
  while (actions.size() < calls - (calls / 8)) drawer.AddNext(actions);
  if (calls > kShortCallsMax)
    actions.push_back({.verb = Verb::kRestore, .key = random.Below(2)});
  while (actions.size() < calls) drawer.AddNext(actions);
  actions.resize(calls);
  return actions;
}

}  // namespace harness::node_sim
