#include "raft/cluster/http/web/origin_policy.h"

#include <sys/utsname.h>

#include <algorithm>

#include "raft/cluster/http/web/request_checks.h"

namespace raft::http {
namespace {

bool ListsHost(const std::vector<std::string>& hosts, std::string_view host) {
  return std::ranges::any_of(hosts, [host](const std::string& listed) {
    return SameWord(listed, host);
  });
}

bool IsLocalHost(const Address& local, std::string_view host) {
  return !host.empty() &&
         (SameWord(host, local.host) ||
          (SameWord(host, "localhost") && IsLoopback(local.host)));
}

// A final dot only marks a name as absolute.
bool AllowsHost(const OriginPolicy& policy, std::string_view host) {
  const auto is_named = [&](std::string_view name) {
    return SameWord(name, "localhost") ||
           ListsHost(policy.allowed_hosts, name) ||
           ListsHost(policy.own_hosts, name) ||
           std::ranges::any_of(policy.origins,
                               [name](const Address& origin) {
                                 return SameWord(origin.host, name);
                               }) ||
           (policy.more_hosts && ListsHost(policy.more_hosts(), name));
  };
  return host.empty() || IsIpAddress(std::string(host)) || is_named(host) ||
         ListsHost(policy.allowed_hosts, "*") ||
         (host.ends_with('.') && is_named(host.substr(0, host.size() - 1)));
}

bool AllowsOrigin(const OriginPolicy& policy, const Address& origin,
                  const Address& local) {
  const auto same_scheme_and_port = [&](const Address& other) {
    return origin.tls == other.tls && origin.port == other.port;
  };
  if (same_scheme_and_port(local) &&
      (IsLocalHost(local, origin.host) ||
       ListsHost(policy.own_hosts, origin.host))) {
    return true;
  }
  return std::ranges::any_of(policy.origins, [&](const Address& allowed) {
    return same_scheme_and_port(allowed) && SameWord(allowed.host, origin.host);
  });
}

}  // namespace

OriginPolicy WithOwnNames(OriginPolicy policy, const std::string& host,
                          bool has_tls) {
  policy.own_hosts.push_back(host);
  if (has_tls && policy.allowed_hosts.empty()) return policy;
  utsname system{};
  const std::string machine = uname(&system) == 0 ? system.nodename : "";
  policy.allowed_hosts.push_back(machine);
  policy.allowed_hosts.push_back(machine.substr(0, machine.find('.')));
  return policy;
}

std::optional<Address> ParseOrigin(std::string_view text) {
  if (text.ends_with('/')) text.remove_suffix(1);
  Result<Address> address = ParseAddress(text);
  if (!address) {
    address = ParseAddress(std::string(text) +
                           (text.starts_with("https:") ? ":443" : ":80"));
  }
  if (!address) return std::nullopt;
  return *address;
}

std::optional<Response> RefuseForeign(const OriginPolicy& policy,
                                      const Request& request,
                                      const std::function<Address()>& local) {
  const std::string_view host = HostIn(request.headers.Get("Host"));
  if (!policy.allowed_hosts.empty() && !AllowsHost(policy, host) &&
      std::ranges::count(policy.open_paths, request.path()) == 0 &&
      (policy.trusted_header.empty() ||
       request.headers.Get(policy.trusted_header).empty())) {
    return Refusal(421, "the Host header names no host of this server: add '" +
                            std::string(host) + "' to " + policy.hosts_setting);
  }
  if (!policy.check_origin || request.IsRead()) return std::nullopt;
  const std::optional<std::string> field = request.headers.Joined("Origin");
  if (!field) return std::nullopt;
  const std::optional<Address> origin = ParseOrigin(*field);
  if (origin && AllowsOrigin(policy, *origin, local())) return std::nullopt;
  return Refusal(403, "pages of this Origin may not change anything here");
}

}  // namespace raft::http
