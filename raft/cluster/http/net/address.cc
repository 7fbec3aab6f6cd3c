#include "raft/cluster/http/net/address.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <strings.h>

#include <charconv>
#include <optional>

namespace raft::http {
namespace {

bool TakePrefix(std::string_view prefix, std::string_view& text) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::optional<uint16_t> PortOf(std::string_view text) {
  uint16_t port = 0;
  const char* end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, port);
  if (read.ec != std::errc() || read.ptr != end || port == 0) return {};
  return port;
}

bool IsHost(std::string_view host, bool in_brackets) {
  const std::string_view marks = in_brackets ? ":.%" : "-._";
  for (const char c : host) {
    const bool word = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') ||
                      (c >= 'A' && c <= 'Z');
    if (!word && marks.find(c) == std::string_view::npos) return false;
  }
  return !host.empty();
}

std::optional<Address> Parse(std::string_view text) {
  Address address;
  address.tls = TakePrefix("https://", text);
  if (!address.tls && !TakePrefix("http://", text)) return {};
  if (text.ends_with('/')) text.remove_suffix(1);
  const size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return {};
  const auto port = PortOf(text.substr(colon + 1));
  std::string_view host = text.substr(0, colon);
  const bool in_brackets = host.starts_with('[') && host.ends_with(']');
  if (in_brackets) host = host.substr(1, host.size() - 2);
  if (!port || !IsHost(host, in_brackets)) return {};
  address.host = host;
  address.port = *port;
  return address;
}

// An IPv4 address is returned in its IPv4-mapped form.
std::optional<in6_addr> IpAddressIn(const std::string& host) {
  in6_addr ip{};
  if (inet_pton(AF_INET6, host.c_str(), &ip) == 1 ||
      inet_pton(AF_INET6, ("::ffff:" + host).c_str(), &ip) == 1) {
    return ip;
  }
  return std::nullopt;
}

}  // namespace

Result<Address> ParseAddress(std::string_view text) {
  if (auto address = Parse(text)) return *std::move(address);
  return Fail(ErrorCode::kBadConfig,
              fmt::format("invalid address '{}': expected http://HOST:PORT or "
                          "https://HOST:PORT",
                          text));
}

std::string HostAndPort(const Address& address) {
  const bool v6 = address.host.find(':') != std::string::npos;
  return v6 ? fmt::format("[{}]:{}", address.host, address.port)
            : fmt::format("{}:{}", address.host, address.port);
}

std::string UrlOf(const Address& address) {
  return (address.tls ? "https://" : "http://") + HostAndPort(address);
}

bool IsIpAddress(const std::string& host) {
  return IpAddressIn(host.contains(':') ? host.substr(0, host.find('%')) : host)
      .has_value();
}

bool IsLoopback(const std::string& host) {
  const std::optional<in6_addr> ip = IpAddressIn(host);
  if (!ip) return strcasecmp(host.c_str(), "localhost") == 0;
  return IN6_IS_ADDR_LOOPBACK(&*ip) ||
         (IN6_IS_ADDR_V4MAPPED(&*ip) && ip->s6_addr[12] == IN_LOOPBACKNET);
}

bool IsWildcard(const std::string& host) {
  const std::optional<in6_addr> ip = IpAddressIn(host);
  return host == "0.0.0.0" || (ip && IN6_IS_ADDR_UNSPECIFIED(&*ip));
}

}  // namespace raft::http
