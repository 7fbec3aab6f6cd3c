// The demands on a threaded node's cluster that has converged.
#include <fmt/format.h>

#include <array>
#include <string_view>
#include <utility>

#include "harness/action/host_parts.h"
#include "harness/action/liveness/demands.h"
#include "harness/action/named/node_faults.h"

namespace harness {
namespace {

constexpr uint64_t kClient = 1;
constexpr uint64_t kUpdateMember = 3;  // The `option` of a kChange.

struct NodeMethod {
  std::string_view name;
  Action action;
};

// None of them changes a leader or a member's role.
auto EveryCallOn(raft::NodeId node, raft::NodeId leader) {
  const auto call = [node](NodeCall which) -> Action {
    return {
        .verb = Verb::kCall, .node = node, .option = std::to_underlying(which)};
  };
  return std::to_array<NodeMethod>({
      {"GetStatus", call(NodeCall::kGetStatus)},
      {"WaitForLeader", call(NodeCall::kWaitForLeader)},
      {"Transfer", {.verb = Verb::kTransfer, .node = node, .peer = leader}},
      {"Change",
       {.verb = Verb::kChange,
        .node = node,
        .peer = node,
        .option = kUpdateMember}},
      {"Propose", {.verb = Verb::kPropose, .node = node, .client = kClient}},
      {"Read", {.verb = Verb::kRead, .node = node, .client = kClient}},
      {"ReadLocally", call(NodeCall::kReadLocally)},
      {"Capture", call(NodeCall::kCapture)},
      {"TakeSnapshot", {.verb = Verb::kSnapshot, .node = node}},
  });
}

// Lets rounds pass until the node has no open call. The backend checks that
// each ends by its deadline.
CallCounts AwaitCalls(raft::NodeId node, Rounds& rounds) {
  const World& world = rounds.world();
  rounds.Drain();
  const uint64_t last = rounds.passed() + ElectionBound(world.setup());
  while (!rounds.over() && rounds.passed() < last &&
         WorkloadOf(world)->CountCalls(node).open > 0) {
    rounds.TickAll();
  }
  return WorkloadOf(world)->CountCalls(node);
}

bool TimesOut(const Action& call, Rounds& rounds) {
  const uint64_t before = AwaitCalls(call.node, rounds).undisturbed_timeouts;
  rounds.Do(call);
  const uint64_t after = AwaitCalls(call.node, rounds).undisturbed_timeouts;
  if (rounds.world().clients.OpenCall(kClient) != nullptr)
    rounds.Do({.verb = Verb::kAbandon, .client = kClient});
  return after > before;
}

}  // namespace

invariants::Reason MissingOrUnpublished(const Rounds& rounds) {
  if (auto missing = Missing(rounds); !missing.key.empty()) return missing;
  const World& world = rounds.world();
  for (const raft::NodeId id :
       MembersOf(world.member(rounds.Leader()).membership())) {
    if (!IsHealthy(rounds, id) || !WorkloadOf(world)->LacksPublishedId(id))
      continue;
    return {"id_unpublished",
            fmt::format("leader {} has not published the directory id of node "
                        "{}, so nobody could detect its wipe",
                        rounds.Leader(), id)};
  }
  return {};
}

invariants::Reason MakeEveryCall(Rounds& rounds) {
  const raft::NodeId leader = rounds.Leader();
  const raft::NodeId follower =
      ChooseFollower(rounds.world(), rounds.outside(), leader);
  const raft::Term term = rounds.world().member(leader).View().term;
  for (const raft::NodeId node : {leader, follower}) {
    if (node == raft::kNone) continue;
    for (const NodeMethod& method : EveryCallOn(node, leader)) {
      // After an election the cluster has not converged any more.
      if (rounds.over() || rounds.Leader() != leader ||
          rounds.world().member(leader).View().term != term) {
        return {};
      }
      if (!TimesOut(method.action, rounds)) continue;
      return {"call_times_out",
              fmt::format("{} times out on node {}, although the cluster has "
                          "converged and nothing has disturbed it",
                          method.name, node)};
    }
  }
  return {};
}

}  // namespace harness
