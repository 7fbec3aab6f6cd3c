// Which changes of the members are not even proposed.
#pragma once

#include <optional>

#include "raft/cluster/http/web/request.h"
#include "raft/example/kv_server/service/call.h"
#include "raft/example/kv_server/service/report.h"

namespace kv {

// The answer to a call that adds, promotes, updates or removes, if it is to go
// no further: it names the wrong member or address. `compatible`: who was
// removed is not remembered. raft::Node::Change checks the quorum.
std::optional<raft::http::Response> AnswerAtOnce(const Call& call,
                                                 const Report& report,
                                                 bool compatible);

}  // namespace kv
