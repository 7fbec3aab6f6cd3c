// The backend of drive=server: kv_server and the HTTP transport on one thread,
// in virtual time. docs/server-simulation.md describes it.
#pragma once

#include <memory>

#include "harness/action/backend/backend.h"

namespace harness::server_sim {

std::shared_ptr<Backend> OpenServerBackend();

}  // namespace harness::server_sim
