// Where a node listens, as its members write it: http://127.0.0.1:12379.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "raft/base/error.h"

namespace raft::http {

struct Address {
  bool tls = false;  // https.
  std::string host;  // A name, or an IP address without brackets.
  uint16_t port = 0;
  friend bool operator==(const Address&, const Address&) = default;
};

// Reads http://HOST:PORT or https://HOST:PORT, an IPv6 address in brackets; one
// slash behind it is passed over. kBadConfig otherwise: the text, and what was
// expected.
Result<Address> ParseAddress(std::string_view text);

// HOST:PORT, as a Host header and a log line have it.
std::string HostAndPort(const Address& address);

// The reverse of ParseAddress.
std::string UrlOf(const Address& address);

bool IsIpAddress(const std::string& host);
// Returns true for `localhost` and loopback IP addresses. Resolves nothing.
bool IsLoopback(const std::string& host);
// Returns true for the IP addresses that stand for all interfaces.
bool IsWildcard(const std::string& host);

}  // namespace raft::http
