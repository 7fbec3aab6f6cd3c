#include "harness/scenario/requests.h"

#include <fmt/format.h>

#include <vector>

#include "harness/action/host.h"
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

uint64_t Requests::KeyOf(std::string_view name) {
  if (name.empty()) return 0;
  const uint64_t key = keys_.emplace(name, keys_.size()).first->second;
  if (key >= runner_.world().setup().keys) {
    runner_.Fail(fmt::format(
        "the cluster has only {} keys; raise the setting `keys`", key));
  }
  return key;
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

std::string Requests::Await(RequestId id) {
  runner_.Await(
      fmt::format("the response to the {} of client {}",
                  Find(id).is_read ? "read" : "write", Find(id).client),
      [&] { return IsAnswered(id); });
  const HistoryEvent& call = Find(id);
  std::string response =
      HostOf(runner_.world())
          .ResponseTo(CommandNumber(call.client, call.sequence));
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
      const auto found = keys_.find(name);
      if (found == keys_.end() && !name.empty()) return "";
      const std::string key =
          fmt::format("k{}", name.empty() ? 0 : found->second);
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
