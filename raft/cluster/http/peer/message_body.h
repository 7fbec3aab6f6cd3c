// The body of a POST with one message in it.
#pragma once

#include <string>

#include "raft/base/payload.h"
#include "raft/cluster/http/web/request.h"
#include "raft/types.h"

namespace raft::http {

// An encoded message in two parts, one behind the other.
struct MessageBody {
  std::string text;
  Payload more;  // The data of a snapshot, which is not copied; else empty.
};

MessageBody BodyOf(const Message& message);

// True if `body`, whole or cut off, begins as a snapshot's message does: all
// encoders write the type first.
bool BeginsAsSnapshot(std::string_view body);
// The same for an append.
bool BeginsAsAppend(std::string_view body);

}  // namespace raft::http
