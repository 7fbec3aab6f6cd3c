// Which changes of the members are not even proposed.
#pragma once

#include <optional>

#include "raft/cluster/http/web/request.h"
#include "raft/example/kv_server/call.h"
#include "raft/example/kv_server/report.h"

namespace kv {

// A learner counts as caught up if `report` Reaches it.
//
// The answer to a call that adds, promotes, updates or removes, if it is to go
// no further: it names the wrong member or address, or too few of those who are
// reached would be left to commit anything. A single member may always take in
// a second. `compatible`: who was removed is not remembered.
std::optional<raft::http::Response> AnswerAtOnce(const Call& call,
                                                 const Report& report,
                                                 bool compatible);

}  // namespace kv
