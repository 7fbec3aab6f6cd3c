// OriginPolicy: protects a server from the web pages that its users visit.
//
// A browser sends a page's POST to any address, and names the page in Origin.
// With DNS rebinding a page also chooses Host, so Host never vouches for
// Origin.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/web/request.h"

namespace raft::http {

// The server's own hosts are `own_hosts`, the IP address that the client has
// connected to, and `localhost` if that is a loopback address. Its own origins
// are those hosts with the connection's scheme and port.
struct OriginPolicy {
  // Refuse with 403 a request other than GET and HEAD that has an Origin,
  // unless it is one of the server's own or in `origins`.
  bool check_origin = true;
  std::vector<std::string> own_hosts = {};
  std::vector<Address> origins = {};
  // Refuse with 421 a request whose Host is a name other than these,
  // `localhost`, the server's own and those of `origins`. An IP address cannot
  // be rebound, and a browser always sends a Host. "*" allows every name.
  // Server::Open adds the machine's name. With TLS a page of another site fails
  // the handshake, so there an empty list turns the check off.
  std::vector<std::string> allowed_hosts = {};
  // Returns further names, which may change. Called on the server's loop.
  std::function<std::vector<std::string>()> more_hosts = nullptr;
  // Paths that are served under any Host.
  std::vector<std::string> open_paths = {};
  // A request with this header is served under any Host. The name must begin
  // with `Sec-`, which a browser lets no page set. Empty: none.
  std::string trusted_header = {};
  // Where the refusal says that a name can be added.
  std::string hosts_setting = "OriginPolicy::allowed_hosts";
};

// Returns `policy` with the names of a server that listens at `host`.
OriginPolicy WithOwnNames(OriginPolicy policy, const std::string& host,
                          bool has_tls);

// Reads SCHEME://HOST or SCHEME://HOST:PORT; nothing if it is neither.
std::optional<Address> ParseOrigin(std::string_view text);

// Returns the refusal that `policy` requires, if any. `local` returns the
// server's end of the connection, and is called only if that is needed.
std::optional<Response> RefuseForeign(const OriginPolicy& policy,
                                      const Request& request,
                                      const std::function<Address()>& local);

}  // namespace raft::http
