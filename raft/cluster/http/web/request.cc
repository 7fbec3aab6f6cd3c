#include "raft/cluster/http/web/request.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/beast/http/status.hpp>
#include <ostream>  // Boost 1.91 needs it with libc++.

#include "raft/base/check.h"

namespace raft::http {
namespace {

char Lower(char c) { return c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c; }

void AppendWithoutControls(std::string_view text, std::string& out) {
  std::copy_if(text.begin(), text.end(), std::back_inserter(out),
               [](char c) { return static_cast<unsigned char>(c) >= ' '; });
}

void AppendField(std::string_view name, std::string_view value,
                 std::string& out) {
  AppendWithoutControls(name, out);
  out += ": ";
  AppendWithoutControls(value, out);
  out += "\r\n";
}

void AppendLength(uint64_t length, std::string& out) {
  if (length == kEndless) {
    AppendField("Transfer-Encoding", "chunked", out);
  } else {
    AppendField("Content-Length", std::to_string(length), out);
  }
}

// These have no body, and no length either.
bool IsBare(unsigned status) { return status < 200 || status == 204; }

}  // namespace

bool SameWord(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](char x, char y) { return Lower(x) == Lower(y); });
}

std::string_view Headers::Get(std::string_view name) const {
  const auto found = std::find_if(
      fields_.begin(), fields_.end(),
      [name](const Field& field) { return SameWord(field.first, name); });
  return found == fields_.end() ? std::string_view() : found->second;
}

Response Refusal(unsigned status, std::string_view text) {
  return {status,
          {{"Content-Type", "text/plain; charset=utf-8"}},
          fmt::format("{}\n", text)};
}

std::string HeadOf(const Request& request, std::string_view host,
                   uint64_t length) {
  RAFT_CHECK(!request.method.empty() && request.target.starts_with('/'),
             "invalid request '{} {}' to {}", request.method, request.target,
             host);
  std::string head = fmt::format("{} ", request.method);
  AppendWithoutControls(request.target, head);
  head += " HTTP/1.1\r\n";
  AppendField("Host", host, head);
  for (const auto& [name, value] : request.headers) {
    AppendField(name, value, head);
  }
  if (length > 0 || request.method != "GET") AppendLength(length, head);
  return head += "\r\n";
}

std::string HeadOf(const Response& response, uint64_t length, bool keep_alive) {
  RAFT_CHECK(response.status >= 100 && response.status < 1000,
             "invalid response status {}", response.status);
  const std::string_view reason = boost::beast::http::obsolete_reason(
      boost::beast::http::int_to_status(response.status));
  std::string head = fmt::format("HTTP/1.1 {} {}\r\n", response.status, reason);
  for (const auto& [name, value] : response.headers) {
    AppendField(name, value, head);
  }
  if (!keep_alive) AppendField("Connection", "close", head);
  if (!IsBare(response.status)) AppendLength(length, head);
  return head += "\r\n";
}

}  // namespace raft::http
