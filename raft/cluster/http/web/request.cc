#include "raft/cluster/http/web/request.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/beast/http/status.hpp>
#include <ctime>
#include <iterator>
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
bool IsBare(unsigned status) {
  return status < 200 || status == 204 || status == 304;
}

// The Date field (RFC 9110 §5.6.7), which is formatted once a second.
std::string_view DateField(std::chrono::system_clock::time_point date) {
  constexpr std::string_view kDays = "SunMonTueWedThuFriSat";
  constexpr std::string_view kMonths = "JanFebMarAprMayJunJulAugSepOctNovDec";
  thread_local std::time_t formatted = -1;
  thread_local std::string field;
  const std::time_t now = std::chrono::system_clock::to_time_t(date);
  if (std::exchange(formatted, now) == now) return field;
  std::tm utc{};
  gmtime_r(&now, &utc);
  field = fmt::format("Date: {}, {:02} {} {} {:02}:{:02}:{:02} GMT\r\n",
                      kDays.substr(3 * static_cast<size_t>(utc.tm_wday), 3),
                      utc.tm_mday,
                      kMonths.substr(3 * static_cast<size_t>(utc.tm_mon), 3),
                      1900 + utc.tm_year, utc.tm_hour, utc.tm_min, utc.tm_sec);
  return field;
}

std::string ResponseHead(const Response& response, uint64_t length,
                         bool keep_alive, bool http10, std::string_view date) {
  RAFT_CHECK(response.status >= 100 && response.status < 1000,
             "invalid response status {}", response.status);
  const std::string_view reason = boost::beast::http::obsolete_reason(
      boost::beast::http::int_to_status(response.status));
  std::string head;
  head.reserve(160);
  fmt::format_to(std::back_inserter(head), "HTTP/1.1 {} {}\r\n{}",
                 response.status, reason, date);
  for (const auto& [name, value] : response.headers) {
    if (keep_alive || !SameWord(name, "Connection")) {
      AppendField(name, value, head);
    }
  }
  if (!keep_alive) AppendField("Connection", "close", head);
  if (keep_alive && http10) AppendField("Connection", "keep-alive", head);
  if (!IsBare(response.status) && !(http10 && length == kEndless)) {
    AppendLength(length, head);
  }
  head += "\r\n";
  return head;
}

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

std::optional<std::string> Headers::Joined(std::string_view name) const {
  std::optional<std::string> joined;
  for (const auto& [known, value] : fields_) {
    if (SameWord(known, name)) joined = joined ? *joined + ", " + value : value;
  }
  return joined;
}

void Headers::Set(std::string_view name, std::string_view value) {
  std::erase_if(fields_, [name](const Field& field) {
    return SameWord(field.first, name);
  });
  Add(name, value);
}

std::vector<std::string_view> ListElements(std::string_view value) {
  std::vector<std::string_view> elements;
  while (!value.empty()) {
    const std::string_view element = value.substr(0, value.find(','));
    value.remove_prefix(std::min(value.size(), element.size() + 1));
    const size_t first = element.find_first_not_of(" \t");
    if (first == std::string_view::npos) continue;
    elements.push_back(
        element.substr(first, element.find_last_not_of(" \t") + 1 - first));
  }
  return elements;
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
  return ResponseHead(response, length, keep_alive, false, "");
}

std::string DatedHeadOf(const Response& response, uint64_t length,
                        bool keep_alive, bool http10) {
  return DatedHeadOf(response, length, keep_alive, http10,
                     std::chrono::system_clock::now());
}

std::string DatedHeadOf(const Response& response, uint64_t length,
                        bool keep_alive, bool http10,
                        std::chrono::system_clock::time_point date) {
  return ResponseHead(response, length, keep_alive, http10, DateField(date));
}

}  // namespace raft::http
