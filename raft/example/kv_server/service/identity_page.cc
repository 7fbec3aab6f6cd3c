#include "raft/example/kv_server/service/identity_page.h"

#include <fmt/format.h>

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "raft/example/kv_server/service/responses.h"

namespace kv {
namespace {

// Strings, because JavaScript rounds numbers of 64 bits.
std::string Hex(uint64_t id) { return fmt::format("{:#x}", id); }

}  // namespace

raft::http::Response IdentityResponse(const raft::IdentityStatus& status) {
  if (!status.enabled) {
    return raft::http::Refusal(
        422, "members exchange no ids with --compat raftexample");
  }
  if (status.registry.history == 0) {
    return FailureOf({.outcome = raft::Outcome::kRefused,
                      .detail = "no leader has published ids yet"});
  }
  auto members = nlohmann::ordered_json::array();
  for (const auto& [id, directory] : status.registry.directories) {
    members.push_back({{"id", id}, {"directory", Hex(directory.id)}});
  }
  const nlohmann::ordered_json json = {
      {"cluster", Hex(status.cluster)},
      {"history", Hex(status.registry.history)},
      {"directory", Hex(status.directory)},
      {"members", std::move(members)}};
  raft::http::Response response{.status = 200, .body = json.dump() + "\n"};
  response.headers.Add("Content-Type", "application/json");
  return response;
}

}  // namespace kv
