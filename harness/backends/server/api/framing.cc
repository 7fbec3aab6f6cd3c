#include "harness/backends/server/api/framing.h"

#include <fmt/format.h>

#include <array>
#include <string_view>

namespace harness::server_sim {
namespace {

std::string DrawChunks(std::string_view body, Random& random) {
  constexpr std::array kExtensions = {"", "", ";a", ";a=\"b c\""};
  constexpr std::array kLastChunks = {"0\r\n", "000\r\n", "0;a=b\r\n",
                                      "0\r\nIf-Match: \"trailer\"\r\n"};
  std::string chunks;
  while (!body.empty()) {
    const size_t size = 1 + random.Below(body.size());
    const char* const extension = kExtensions[random.Below(kExtensions.size())];
    const char* const zeros = random.Below(4) == 0 ? "00" : "";
    chunks += fmt::format("{}{:x}{}\r\n{}\r\n", zeros, size, extension,
                          body.substr(0, size));
    body.remove_prefix(size);
  }
  return chunks + kLastChunks[random.Below(kLastChunks.size())] + "\r\n";
}

std::string DrawHarmlessField(NodeId at, Random& random) {
  const std::array<std::string, 12> fields = {
      fmt::format("Host: {}:{}", Tcp::HostOf(at), kClientPort),
      fmt::format("host: {}", kAllowedHost),
      fmt::format("Host: {}.:80", kAllowedHost),
      fmt::format("Host: {}", kAllowedOriginHost),
      "Host: LOCALHOST",
      "Host: [::1]:2379",
      fmt::format("Origin: http://{}", kAllowedOriginHost),
      fmt::format("origin: http://{}:80/", kAllowedOriginHost),
      fmt::format("Origin: http://{}:{}", Tcp::HostOf(at), kClientPort),
      "Content-Encoding: , Identity ,identity",
      "Range: bytes=0-0",
      "Accept:\t*/* "};
  return fields[random.Below(fields.size())] + "\r\n";
}

}  // namespace

RawRequest DrawFraming(const PlainRequest& request, NodeId at, Random& random) {
  const auto sometimes = [&random] { return random.Below(6) == 0; };
  const bool is_http10 = sometimes();
  RawRequest raw = {.head = {}, .body = request.body, .closes = sometimes()};
  if (sometimes()) {
    for (uint64_t lines = 1 + random.Below(4); lines > 0; --lines)
      raw.head += "\r\n";
  }
  const std::string origin =
      sometimes() ? fmt::format("http://{}:{}", kAllowedHost, kClientPort) : "";
  raw.head += fmt::format("{} {}{} HTTP/1.{}\r\n{}", request.method, origin,
                          request.target, is_http10 ? 0 : 1, request.fields);
  raw.head += DrawHarmlessField(at, random);
  if (raw.closes != is_http10)
    raw.head +=
        is_http10 ? "Connection: keep-alive\r\n" : "Connection: close\r\n";
  // HTTP/1.0 has no interim responses, so the server must ignore the header.
  if (!request.body.empty() && sometimes()) {
    raw.head += "Expect: 100-Continue\r\n";
    raw.awaits_continue = !is_http10;
  }
  if (request.method == "PUT" && !is_http10 && random.Below(3) == 0) {
    raw.head += "Transfer-Encoding: Chunked\r\n";
    raw.body = DrawChunks(request.body, random);
  } else if (!request.body.empty() || sometimes()) {
    raw.head += fmt::format("Content-Length: {}\r\n", request.body.size());
  }
  raw.head += "\r\n";
  return raw;
}

}  // namespace harness::server_sim
