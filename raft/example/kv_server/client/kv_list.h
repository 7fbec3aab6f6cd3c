// `kv list`: reads the pairs with a prefix, page by page, and prints them.
#pragma once

#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/cluster/http/web/request.h"
#include "raft/example/kv_server/client/kv_client.h"

namespace kv {

// Percent-encodes the value of a query parameter.
std::string QueryEncode(std::string_view bytes);

// Prints a line for each pair, or with `json` one document that is complete
// only on success. Returns the last response, which is 200 on success.
raft::Result<raft::http::Response> PrintList(KvClient& client,
                                             const std::string& prefix,
                                             bool json);

}  // namespace kv
