// Turns the history of a cluster's state machine into calls alone.
#include <algorithm>
#include <cstddef>
#include <map>
#include <ranges>
#include <set>
#include <span>

#include "harness/backends/node/calls_only/call_runner.h"
#include "harness/backends/node/calls_only/sequences.h"

namespace harness::node_sim {
namespace {

using CallList = std::span<const MachineCall>;

// The calls of one instance since its last Restore.
CallList SinceRestore(CallList calls) {
  const auto last = std::ranges::find_if(
      std::views::reverse(calls),
      [](const MachineCall& call) { return call.restored != nullptr; });
  return {last.base(), calls.end()};
}

class Projection {
 public:
  // With `redraws`, the requests are drawn again and lose their bytes.
  Projection(const RunState& run, const Cluster& cluster, bool redraws)
      : run_(run),
        redraws_(redraws),
        result_{CallsCluster(cluster.settings, cluster.setup.jitter_seed), {}} {
    result_.cluster.setup.nodes =
        std::min(cluster.setup.members(), kInitialMembersMax);
    result_.cluster.setup.clients = cluster.setup.clients;
    if (!redraws) result_.cluster.settings.inputs = run.operations.Store();
    for (const Operation& one : run.operations.all()) seen_.insert(one.follows);
  }

  // Follows each Restore back to the writer of its snapshot. Only one instance
  // can lag at a time, and `lags_from` is where a later one begins to.
  void AddLineage(CallList calls, size_t lags_from = SIZE_MAX) {
    const CallList since = SinceRestore(calls);
    if (since.size() < calls.size()) {
      const CallList before = calls.first(calls.size() - since.size() - 1);
      const MachineCall& restore = calls[before.size()];
      const WrittenSnapshot& written = *restore.restored;
      const size_t own = before.empty() ? 0 : before.back().position;
      const bool lags =
          own != 0 && own < written.position && written.position <= lags_from;
      AddLineage(CallList(*written.writer).first(written.calls),
                 lags ? own : lags_from);
      if (lags) {
        AddQueries(SinceRestore(before));
        after_.emplace(own, Action{.verb = Verb::kIsolate});
      }
      after_.emplace(
          written.position,
          Action{.verb = Verb::kRestore,
                 .key = restore.in_pieces ? 1U : 0U,
                 .option = lags ? kIntoLaggingInstance : kIntoNewInstance});
    }
    AddQueries(since);
  }

  void AddQueries(CallList calls) {
    for (const MachineCall& call : calls) {
      if (call.query == nullptr) continue;
      after_.emplace(call.position, Request(Verb::kRead, *call.query));
    }
  }

  void AddPicture(size_t position) {
    after_.emplace(position, Action{.verb = Verb::kSnapshot});
  }

  // Puts the commands up to the position `end` between the other calls. The
  // last actions repeat failures of TakePicture and of reopening.
  CallsRun Finish(size_t end) {
    const CommittedLog& log = run_.oracle.log();
    std::vector<Action>& actions = result_.actions;
    for (size_t position = 0; position <= end; ++position) {
      if (position > log.size()) {  // The reference has thrown.
        if (const Operation* const last = run_.oracle.last_call().command)
          actions.push_back(Request(Verb::kPropose, *last));
      } else if (position > 0 && log[position - 1].operation != nullptr) {
        const Committed& one = log[position - 1];
        if (const Operation* const seen = one.operation->follows;
            redraws_ && !one.is_repeat && seen != nullptr && seen->is_query)
          actions.push_back(Request(Verb::kRead, *seen));
        actions.push_back(Request(one.is_repeat ? Verb::kRetry : Verb::kPropose,
                                  *one.operation));
      }
      const auto [first, last] = after_.equal_range(position);
      for (const auto& other : std::ranges::subrange(first, last))
        actions.push_back(other.second);
    }
    for (const Verb verb : {Verb::kKill, Verb::kCrash, Verb::kRestore})
      actions.push_back({.verb = verb});
    return std::move(result_);
  }

 private:
  static constexpr uint64_t kInitialMembersMax = 9;

  // A response that no generator has seen must not replace the last result.
  // A model needs all responses.
  bool IsUnseen(const Operation& operation) const {
    if (run_.workload.model.model != nullptr) return operation.returned_at == 0;
    return !seen_.contains(&operation);
  }

  // Unless it is redrawn, the request keeps its bytes when earlier ones are
  // removed.
  Action Request(Verb verb, const Operation& operation) {
    if (redraws_) {
      return {.verb = verb,
              .nth = IsUnseen(operation) ? kResponseIsLost : 0,
              .client = operation.client(),
              .key = operation.variant >> 8U,
              .option = operation.variant & 0xffU};
    }
    const auto [known, is_new] = requests_.try_emplace(operation.number);
    if (is_new) {
      known->second =
          names_.AddRequest(operation.bytes, result_.cluster.settings.inputs);
    }
    return {.verb = verb, .index = known->second, .client = operation.client()};
  }

  const RunState& run_;
  const bool redraws_;
  CallsRun result_;
  Operations names_{run_.workload, 0, run_.operations.Store()};
  std::set<const Operation*> seen_;        // By a generator.
  std::map<uint32_t, uint64_t> requests_;  // By operation.
  std::multimap<size_t, Action> after_;    // By position.
};

void AddProjections(const RunState& run, const Cluster& cluster, bool redraws,
                    std::vector<CallsRun>& runs) {
  const Oracle::LastCall& last = run.oracle.last_call();
  const auto add_lineage = [&](MachineHistory calls) {
    Projection projection(run, cluster, redraws);
    if (!last.picture) calls.push_back(last.call);
    projection.AddLineage(calls);
    if (last.picture) projection.AddPicture(*last.picture);
    runs.push_back(projection.Finish(last.call.position));
  };
  const CallList own = CallList(*last.history).first(last.calls);
  add_lineage({own.begin(), own.end()});
  // The instance that gave the expected result may be the wrong one.
  if (last.expected_after) add_lineage(*last.expected_after);
  // A model judges the responses of all instances.
  if (run.workload.model.model != nullptr) {
    Projection projection(run, cluster, redraws);
    for (const MachineHistory& history : run.oracle.histories())
      projection.AddQueries(history);
    runs.push_back(projection.Finish(run.oracle.log().size()));
  }
}

}  // namespace

// Fixed bytes would keep every command that an assigned id has counted.
std::vector<CallsRun> ProjectCalls(const RunState& run,
                                   const Cluster& cluster) {
  if (run.oracle.last_call().history == nullptr) return {};
  std::vector<CallsRun> runs;
  if (std::ranges::any_of(run.operations.all(), [](const Operation& one) {
        return one.follows != nullptr;
      })) {
    AddProjections(run, cluster, /*redraws=*/true, runs);
  }
  AddProjections(run, cluster, /*redraws=*/false, runs);
  return runs;
}

}  // namespace harness::node_sim
