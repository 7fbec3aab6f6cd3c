// Compares a member's status and metrics with its node and with the store.
#pragma once

#include <string_view>

#include "harness/backends/server/checks/key_lists.h"
#include "harness/backends/server/run.h"
#include "raft/cluster/node/glance.h"

namespace harness::server_sim {

// One process of a member, from a request until its response.
struct Observed {
  NodeId at = raft::kNone;
  raft::Glance before;
  raft::Glance after;
  const KeyLists& lists;
};

// `body` is that of a response with status 200.
void CheckStatus(Run& run, const Observed& member, std::string_view body);
void CheckMetrics(Run& run, const Observed& member, std::string_view body);

}  // namespace harness::server_sim
