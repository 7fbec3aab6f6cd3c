// Checks of a request's head that go beyond its syntax (RFC 9110 and 9112).
#pragma once

#include <optional>
#include <string_view>

#include "raft/cluster/http/web/request.h"

namespace raft::http {

// Turns an absolute target into a path, and its authority into the Host field.
// Returns a refusal if the end of the body or the host is ambiguous; the server
// must then close the connection. A missing Host is accepted.
std::optional<Response> NormalizeHead(Request& request, bool http10);

// Returns a refusal if the body is not the complete, unencoded content. For
// handlers that store bodies.
std::optional<Response> RefusePartialOrEncoded(const Request& request);

// Returns the host in HOST, HOST:PORT or [IPV6]:PORT, without brackets.
std::string_view HostIn(std::string_view authority);

}  // namespace raft::http
