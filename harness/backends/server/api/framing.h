// The equivalent ways in which a client may write one request.
#pragma once

#include <string>

#include "harness/backends/server/api/raw_client.h"

namespace harness::server_sim {

struct PlainRequest {
  std::string method;
  std::string target;
  std::string fields = {};  // Each line has its end.
  std::string body = {};
};

// Draws the version of HTTP, the form of the target, the encoding of the body,
// and headers that member `at` must accept.
RawRequest DrawFraming(const PlainRequest& request, NodeId at, Random& random);

}  // namespace harness::server_sim
