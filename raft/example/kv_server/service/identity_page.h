// The response to GET /-/identity.
#pragma once

#include "raft/cluster/http/web/request.h"
#include "raft/cluster/node/identity_keeper.h"

namespace kv {

// 200 with the ids as JSON once the cluster has published them. Until then 503.
raft::http::Response IdentityResponse(const raft::IdentityStatus& status);

}  // namespace kv
