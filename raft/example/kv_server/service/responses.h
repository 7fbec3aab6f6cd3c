// What clients are answered. Three kinds of outcomes are told apart: done; not
// done and never will be (404, 409, 412, and 503, which may be tried again);
// and nobody knows (504).
#pragma once

#include "raft/cluster/http/web/request.h"
#include "raft/cluster/node/answer.h"
#include "raft/example/kv_server/service/call.h"

namespace kv {

// The answer to `call`, which a node was asked, and answered with `answer`.
// REQUIRES: its kind is one of those before kStatus.
raft::http::Response ResponseTo(const Call& call, const raft::Answer& answer);

// The same where the node did not do it, or nobody knows.
raft::http::Response FailureOf(const raft::Answer& answer);

}  // namespace kv
