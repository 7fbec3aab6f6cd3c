// Which calls need an administrator's certificate (--admin-names).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "raft/cluster/http/web/request.h"
#include "raft/example/kv_server/service/call.h"

namespace kv {

// Returns 403 unless everybody may make such a call, or the client's
// certificate has one of `admin_names`. An empty list restricts nothing.
std::optional<raft::http::Response> RefuseUnlessAdmin(
    Call::Kind kind, const raft::http::Request& request,
    const std::vector<std::string>& admin_names);

}  // namespace kv
