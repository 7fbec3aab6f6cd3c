#include "raft/example/kv_server/server/listeners.h"

#include <sys/resource.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

namespace kv {
namespace {

using raft::http::Address;
using raft::http::IsLoopback;
using raft::http::IsWildcard;

// For both kinds of peer connections, the log, and clients that read a 503.
constexpr size_t kReservedFiles = 384;
constexpr size_t kClientsBytesMax = 128 << 20;
// A value is copied several times on its way to the log and the store.
constexpr size_t kRequestBytesMax = 48 << 20;

size_t OpenFilesMax() {
  rlimit files{};
  return getrlimit(RLIMIT_NOFILE, &files) == 0 ? files.rlim_cur : 1024;
}

// It needs no resolver, and no IPv6.
std::string HostToListenAt(const std::string& host) {
  return host == "localhost" ? "127.0.0.1" : host;
}

bool IsOnOneMachine(const Flags& flags) {
  const std::string own = OwnPeerAddress(flags).host;
  if (IsLoopback(own) || IsWildcard(own)) return true;
  return flags.cluster.size() > 1 &&
         std::ranges::all_of(flags.cluster, [&](const auto& member) {
           return raft::http::ParseAddress(member.second).value().host == own;
         });
}

// With TLS a page of another site fails the handshake, so only --allow-host
// turns the check of Host on.
raft::http::OriginPolicy HostPolicy(const Flags& flags) {
  raft::http::OriginPolicy policy{.allowed_hosts = flags.allowed_hosts,
                                  .hosts_setting = "--allow-host"};
  std::vector<std::string>& hosts = policy.allowed_hosts;
  if (flags.secure() && hosts.empty()) return policy;
  hosts.insert(hosts.end(), {flags.host, flags.own.host});
  for (const auto& [id, url] : flags.cluster) {
    hosts.push_back(raft::http::ParseAddress(url).value().host);
  }
  if (flags.advertise) hosts.push_back(flags.advertise->host);
  return policy;
}

}  // namespace

Address OwnPeerAddress(const Flags& flags) {
  return raft::http::ParseAddress(flags.cluster.at(flags.id)).value();
}

std::optional<Address> AdvertisedAddress(const Flags& flags, uint16_t port) {
  if (flags.advertise) return flags.advertise;
  Address address{flags.secure(), flags.host, port};
  if (IsLoopback(flags.host) && !IsOnOneMachine(flags)) return std::nullopt;
  if (!IsWildcard(flags.host)) return address;
  address.host = OwnPeerAddress(flags).host;
  if (IsWildcard(address.host)) address.host = "127.0.0.1";
  // 0.0.0.0 accepts no IPv6 connections.
  if (address.host.contains(':') && !flags.host.contains(':')) {
    return std::nullopt;
  }
  return address;
}

raft::http::ServerOptions PeerListener(const Flags& flags,
                                       std::shared_ptr<raft::http::Tls> tls) {
  raft::http::ServerOptions options{
      .host = HostToListenAt(flags.own.host),
      .port = flags.own.port,
      .tls = std::move(tls),
      .limits = {.connections_max =
                     std::min(kPeerConnectionsMax, OpenFilesMax() / 4)},
      .origin_policy = HostPolicy(flags)};
  options.origin_policy.own_hosts = {OwnPeerAddress(flags).host,
                                     flags.own.host};
  return options;
}

raft::http::ServerOptions ClientListener(const Flags& flags,
                                         std::shared_ptr<raft::http::Tls> tls) {
  raft::http::ServerOptions options{
      .host = HostToListenAt(flags.host),
      .port = flags.port,
      .tls = std::move(tls),
      .limits = {.bytes_max = kClientsBytesMax,
                 .request_bytes_max = kRequestBytesMax},
      .origin_policy = HostPolicy(flags),
      // A cached response would be a stale read.
      .cache_control = "no-store"};
  const size_t files = OpenFilesMax();
  options.limits.connections_max =
      std::min(options.limits.connections_max,
               std::max(files / 4, files - std::min(files, kReservedFiles)));
  raft::http::OriginPolicy& policy = options.origin_policy;
  policy.own_hosts = {flags.host};
  policy.origins = flags.allowed_origins;
  // Monitors use any name, and these responses hold no data.
  policy.open_paths = {"/-/livez", "/-/readyz", "/-/metrics"};
  if (!IsLoopback(flags.host)) {
    policy.own_hosts.push_back(OwnPeerAddress(flags).host);
  }
  if (flags.advertise) policy.origins.push_back(*flags.advertise);
  return options;
}

std::vector<std::string> HostsOf(const Members& members) {
  std::vector<std::string> hosts;
  for (const auto& [id, member] : members.there) {
    for (const std::string* url : {&member.peers, &member.clients}) {
      const auto address = raft::http::ParseAddress(*url);
      if (address) hosts.push_back(address->host);
    }
  }
  return hosts;
}

}  // namespace kv
