#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <future>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/http/web/request.h"
#include "raft/example/kv_server/client/kv_operations.h"
#include "raft/example/kv_server/store/text.h"

namespace kv {
namespace {

using CheckJson = nlohmann::ordered_json;

// A member that takes a snapshot from the leader skips the chosen index.
constexpr int kCheckRounds = 3;
// --servers may list addresses that are not in use.
constexpr std::chrono::milliseconds kProbePatience{1000};

struct JsonResponse {
  unsigned status = 0;  // 0: no response.
  CheckJson body;
  uint64_t index = 0;  // Of the Raft-Index header.
  std::string error;   // Empty if `body` is the JSON of a success.
};

JsonResponse GetJson(const KvClientOptions& options, std::string target) {
  JsonResponse result;
  const auto client = KvClient::Make(options);
  raft::http::Request request;
  request.target = std::move(target);
  const raft::Result<raft::http::Response> response =
      client ? (*client)->Call(request) : std::unexpected(client.error());
  if (!response) {
    result.error = response.error().Text();
    return result;
  }
  result.status = response->status;
  result.index = NumberFrom(response->headers.Get("Raft-Index")).value_or(0);
  result.body = CheckJson::parse(response->body, nullptr, false);
  if (result.status != 200 || result.body.is_discarded()) {
    result.error =
        fmt::format("status {}: {}", result.status,
                    response->body.substr(0, response->body.find('\n')));
  }
  return result;
}

// Returns the member's id, with its keys and hash or with an error. Members
// announce no client address with --compat raftexample, so --servers is
// searched.
CheckJson HashOf(KvClientOptions options, const CheckJson& member,
                 uint64_t index) {
  const uint64_t id = member.at("id");
  const std::string address = member.value("clients", "");
  const std::vector<std::string> servers =
      address.empty() ? options.servers : std::vector{address};
  CheckJson result = {
      {"id", id},
      {"error", "its client address is unknown: add it to --servers"}};
  for (const std::string& server : servers) {
    options.servers = {server};
    const JsonResponse hash =
        GetJson(options, fmt::format("/-/hash?index={}", index));
    if (hash.error.empty() && hash.body.at("id") == id) {
      const JsonResponse status = GetJson(options, "/-/status");
      const CheckJson none = CheckJson::array();
      return {{"id", id},
              {"differs_from", status.error.empty()
                                   ? status.body.value("differs_from", none)
                                   : none},
              {"keys", hash.body.at("keys").get<uint64_t>()},
              {"hash", hash.body.at("hash").get<std::string>()}};
    }
    if (hash.status == 410) result["skipped"] = true;
    if (address.empty()) continue;
    result["error"] =
        hash.error.empty() ? "another member answers at " + server : hash.error;
  }
  return result;
}

// Two clusters may have the same member ids, but not the same history id.
// Members that have published no ids have none.
std::string HistoryAt(const KvClientOptions& options) {
  const JsonResponse identity = GetJson(options, "/-/identity");
  return identity.error.empty() ? identity.body.value("history", "") : "";
}

// Returns the addresses of --servers at which another cluster serves than the
// one with `members`. An address without a leader is not counted.
CheckJson OtherClusters(KvClientOptions options, const CheckJson& members) {
  options.patience = std::min(options.patience, kProbePatience);
  const auto at = [&options](const std::string& server) {
    KvClientOptions one = options;
    one.servers = {server};
    return one;
  };
  std::set<uint64_t> ids;
  for (const CheckJson& member : members)
    ids.insert(member.at("id").get<uint64_t>());
  CheckJson others = CheckJson::array();
  std::string history;
  for (const std::string& server : options.servers) {
    const JsonResponse status = GetJson(at(server), "/-/status");
    if (!status.error.empty() || status.body.at("leader") == 0) continue;
    const std::string its_history = HistoryAt(at(server));
    const bool is_member = ids.contains(status.body.at("id").get<uint64_t>());
    if (is_member && history.empty()) history = its_history;
    if (its_history.empty() || history.empty() ? !is_member
                                               : its_history != history) {
      others.push_back(server);
    }
  }
  return others;
}

// Asks all members at once, because each keeps the hash for a limited time.
raft::Result<CheckJson> CompareOnce(const KvClientOptions& options) {
  const JsonResponse members = GetJson(options, "/-/members");
  if (!members.error.empty()) {
    return raft::Fail(raft::ErrorCode::kUnavailable, members.error);
  }
  std::vector<std::future<CheckJson>> pending;
  for (const CheckJson& member : members.body) {
    pending.push_back(
        std::async(std::launch::async, HashOf, options, member, members.index));
  }
  CheckJson hashes = CheckJson::array();
  std::set<std::string> distinct;
  bool complete = !pending.empty();
  bool reported = false;
  for (auto& one : pending) {
    hashes.push_back(one.get());
    complete = complete && hashes.back().contains("hash");
    if (hashes.back().contains("hash")) {
      distinct.insert(hashes.back().value("hash", ""));
      reported = reported || !hashes.back().at("differs_from").empty();
    }
  }
  CheckJson others = OtherClusters(options, members.body);
  const bool differs = reported || distinct.size() > 1 || !others.empty();
  const char* const equal_or_unknown = complete ? "equal" : "unknown";
  return CheckJson{{"result", differs ? "different" : equal_or_unknown},
                   {"index", members.index},
                   {"members", std::move(hashes)},
                   {"other_clusters", std::move(others)}};
}

raft::Result<CheckJson> Compare(const KvClientOptions& options) {
  for (int round = 1;; ++round) {
    raft::Result<CheckJson> report = CompareOnce(options);
    if (!report) return report;
    bool skipped = false;
    for (CheckJson& member : report->at("members")) {
      skipped = member.erase("skipped") > 0 || skipped;
    }
    if (!skipped || round == kCheckRounds ||
        report->at("result") != "unknown") {
      return report;
    }
  }
}

void PrintCheck(const CheckJson& report) {
  for (const CheckJson& member : report.at("members")) {
    const uint64_t id = member.at("id");
    if (member.contains("hash")) {
      fmt::print("member {}: {} keys, hash {}\n", id,
                 member.value("keys", uint64_t{0}), member.value("hash", ""));
      for (const uint64_t peer : member.at("differs_from"))
        fmt::print("member {} reports that it differs from member {}\n", id,
                   peer);
    } else {
      fmt::print("member {}: not checked: {}\n", id, member.value("error", ""));
    }
  }
  for (const CheckJson& server : report.at("other_clusters")) {
    fmt::print("{} belongs to another cluster\n", server.get<std::string>());
  }
  const CheckJson& result = report.at("result");
  fmt::print("{} at entry {}\n",
             result == "equal" ? "all members have the same keys and values"
             : result == "different" ? "the members differ"
                                     : "not all members were compared",
             report.value("index", uint64_t{0}));
}

}  // namespace

int CheckCommand(const KvClientOptions& options, bool json) {
  raft::Result<CheckJson> report;
  try {
    report = Compare(options);
  } catch (const CheckJson::exception& error) {
    report = raft::Fail(raft::ErrorCode::kBadBytes,
                        fmt::format("malformed response: {}", error.what()));
  }
  if (!report) {
    fmt::print(stderr, "kv: cannot check the members: {}\n",
               report.error().Text());
    return 3;
  }
  if (json) {
    fmt::print("{}\n", report->dump(-1, ' ', false,
                                    CheckJson::error_handler_t::replace));
  } else {
    PrintCheck(*report);
  }
  if (report->at("result") == "equal") return 0;
  return report->at("result") == "different" ? 1 : 3;
}

}  // namespace kv
