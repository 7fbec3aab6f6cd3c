#include "harness/scenario/requests.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/scenario/leader_finder.h"
#include "raft/example/kv_server/store/exchange.h"

namespace harness::scenario {
namespace {

std::string QueryForValue(const std::string& key) {
  return kv::EncodeQuestion({.kind = kv::Question::Kind::kValue, .text = key});
}

std::string ValueIn(const std::string& response) {
  return std::string(kv::DecodeValue(response).value_or(""));
}

}  // namespace

std::optional<uint64_t> Requests::KeyInTraces(std::string_view name) const {
  for (uint64_t key = 0; key < runner_.world().setup().keys; ++key) {
    if (name == fmt::format("k{}", key)) return key;
  }
  return std::nullopt;
}

std::optional<uint64_t> Requests::Assign(std::string_view name) const {
  if (name.empty()) return 0;
  if (const auto found = keys_.find(name); found != keys_.end())
    return found->second;
  const auto is_free = [this](uint64_t key) {
    return std::ranges::none_of(
        keys_, [key](const auto& named) { return named.second == key; });
  };
  uint64_t key = KeyInTraces(name).value_or(0);
  if (!is_free(key)) key = 0;
  while (!is_free(key)) ++key;
  if (key >= runner_.world().setup().keys) return std::nullopt;
  return keys_.emplace(name, key).first->second;
}

uint64_t Requests::KeyOf(std::string_view name) {
  if (const std::optional<uint64_t> key = Assign(name)) return *key;
  runner_.Fail(
      fmt::format("the cluster has only {} keys; raise the setting `keys`",
                  runner_.world().setup().keys));
}

// The core's store has sessions. A subject may apply a repeated write twice.
bool Requests::MayRepeat(const HistoryEvent& call) const {
  const World& world = runner_.world();
  if (call.is_read) return true;
  const WorkloadHost* const host = WorkloadOf(world);
  return host != nullptr
             ? host->MayRepeat(CommandNumber(call.client, call.sequence))
             : world.can(Capability::kLibrary);
}

std::string Requests::Call(raft::NodeId node, std::string_view text,
                           bool is_read) {
  constexpr uint64_t kTimeoutsToRepeat = 2;  // With the same leader.
  const World& world = runner_.world();
  LeaderFinder finder(runner_, runner_.Up(node).id());
  if (finder.Find() == raft::kNone) {
    runner_.Await(
        fmt::format("node {} to know a leader", node),
        [&] { return finder.Find() != raft::kNone; }, [&] { finder.Tick(); });
  }
  raft::NodeId asked = finder.Find();
  const auto target = [&] {
    const bool forwards = is_read || (world.setup().no_proposal_forwarding &
                                      MaskOfNode(node)) == 0;
    return forwards || asked == raft::kNone ? node : asked;
  };
  const RequestId id = Start(target(), text, is_read);
  uint64_t waited = 0;
  return Await(id, [&] {
    finder.Tick();
    const raft::NodeId leader = finder.Find();
    const bool is_late =
        ++waited >= kTimeoutsToRepeat * world.setup().election_tick;
    if (leader == raft::kNone || (leader == asked && !is_late) ||
        !MayRepeat(Find(id))) {
      return;
    }
    asked = leader;
    waited = 0;
    runner_.Apply(
        {.verb = Verb::kRetry, .node = target(), .client = Find(id).client});
  });
}

RequestId Requests::Start(raft::NodeId node, std::string_view text,
                          bool is_read) {
  Clients clients = runner_.world().clients;
  const size_t number = runner_.world().record.history.size();
  Action action = {.verb = is_read ? Verb::kRead : Verb::kPropose,
                   .node = runner_.Up(node).id(),
                   .client = 1,
                   .key = has_workload_ ? number : KeyOf(text)};
  while (clients.OpenCall(action.client) != nullptr) ++action.client;
  if (!clients.Knows(action.client))
    runner_.Fail(
        "every client waits for a response; raise the setting `clients`");
  if (runs_service()) {
    const kv::Command& put =
        clients.Write(action.client, kv::Command::Kind::kPut, action.key)
            .command;
    action.index =
        runner_.AddRequest(is_read ? QueryForValue(put.key) : kv::Encode(put));
  } else if (has_workload_ && !text.empty()) {
    action.index = runner_.AddRequest(text);
  }
  runner_.Do(action);
  return {number};
}

const HistoryEvent& Requests::Find(RequestId id) const {
  const std::vector<HistoryEvent>& history = runner_.world().record.history;
  if (id.number >= history.size()) runner_.Fail("there is no such request");
  return history[id.number];
}

std::string Requests::Await(RequestId id, const std::function<void()>& act) {
  runner_.Await(
      fmt::format("the response to the {} of client {}",
                  Find(id).is_read ? "read" : "write", Find(id).client),
      [&] { return IsAnswered(id); }, act);
  const HistoryEvent& call = Find(id);
  const WorkloadHost* const host = WorkloadOf(runner_.world());
  std::string response =
      host == nullptr
          ? ""
          : host->ResponseTo(CommandNumber(call.client, call.sequence));
  if (has_workload_) return response;
  if (!call.is_read) return call.command.value;
  return runs_service() ? ValueIn(response)
                        : std::string(call.outcome.value.view());
}

ClusterStatus Requests::WithKeyNames(ClusterStatus members) const {
  if (has_workload_) return members;
  for (MemberStatus& member : members) {
    if (!member.up) continue;
    member.query =
        [this, query = member.query](std::string_view name) -> std::string {
      std::optional<uint64_t> number;
      if (!keys_.contains(name)) number = KeyInTraces(name);
      if (!number) number = Assign(name);
      if (!number) return "";  // No request can write it.
      const std::string key = fmt::format("k{}", *number);
      return runs_service() ? ValueIn(query(QueryForValue(key))) : query(key);
    };
  }
  return members;
}

Condition Requests::WithKeyNames(const Condition& condition) const {
  if (condition == nullptr) return nullptr;
  return [this, condition](const ClusterStatus& members) {
    return condition(WithKeyNames(members));
  };
}

}  // namespace harness::scenario
