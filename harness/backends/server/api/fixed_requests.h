// Requests whose responses do not depend on the store: the pages for operators,
// and what the two ports must refuse.
#pragma once

#include <cstdint>
#include <memory>

#include "harness/backends/server/api/script.h"

namespace harness::server_sim {

uint64_t CountFixedRequests();
// Sends `count` of them, from number `first` on. It leaves out those that do
// not apply to `settings`, which outlive it.
std::unique_ptr<Script> NewFixedScript(const Settings& settings, uint64_t first,
                                       uint64_t count);

}  // namespace harness::server_sim
