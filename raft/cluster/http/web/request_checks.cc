#include "raft/cluster/http/web/request_checks.h"

#include <algorithm>
#include <string>
#include <vector>

namespace raft::http {
namespace {

// Beast would read a body with another coding as empty, or leave it encoded.
std::optional<Response> RefuseTransferCoding(const Headers& headers,
                                             bool http10) {
  const std::optional<std::string> field = headers.Joined("Transfer-Encoding");
  if (!field) return std::nullopt;
  const std::vector<std::string_view> codings = ListElements(*field);
  if (http10 || codings.empty() || !SameWord(codings.back(), "chunked") ||
      headers.Joined("Content-Length")) {
    return Refusal(400,
                   "Transfer-Encoding must be chunked, in HTTP/1.1 and without "
                   "Content-Length");
  }
  if (codings.size() == 1) return std::nullopt;
  return Refusal(501, "chunked is the only supported Transfer-Encoding");
}

// RFC 9112 §3.2.2. Returns false if the target has no host.
bool TakeAuthority(Request& request) {
  const std::string_view target = request.target;
  if (target.starts_with('/')) return true;
  const size_t colon = target.find("://");
  const std::string_view scheme = target.substr(0, colon);
  if (colon == std::string_view::npos ||
      !(SameWord(scheme, "http") || SameWord(scheme, "https"))) {
    return true;
  }
  const std::string_view rest = target.substr(colon + 3);
  const std::string_view authority = rest.substr(0, rest.find_first_of("/?"));
  if (HostIn(authority).empty()) return false;
  request.headers.Set("Host", authority);
  const std::string path(rest.substr(authority.size()));
  request.target = path.starts_with('/') ? path : '/' + path;
  return true;
}

bool IsAuthority(std::string_view text) {
  const bool is_literal = text.starts_with('[');
  const size_t end = is_literal ? text.find(']') : text.find(':');
  if (is_literal && end == std::string_view::npos) return false;
  const std::string_view port =
      text.substr(std::min(text.size(), is_literal ? end + 1 : end));
  if (!port.empty() &&
      (!port.starts_with(':') ||
       port.find_first_not_of("0123456789", 1) != std::string_view::npos)) {
    return false;
  }
  return std::ranges::none_of(text, [](char c) {
    return c <= ' ' || c == '/' || c == '?' || c == '#' || c == '@';
  });
}

}  // namespace

std::optional<Response> NormalizeHead(Request& request, bool http10) {
  if (auto refusal = RefuseTransferCoding(request.headers, http10)) {
    return refusal;
  }
  const auto hosts =
      std::ranges::count_if(request.headers, [](const Headers::Field& field) {
        return SameWord(field.first, "Host");
      });
  if (hosts > 1 || !TakeAuthority(request) ||
      !IsAuthority(request.headers.Get("Host"))) {
    return Refusal(400, "the request must name one valid host");
  }
  return std::nullopt;
}

std::optional<Response> RefusePartialOrEncoded(const Request& request) {
  for (const auto& [name, value] : request.headers) {
    if (SameWord(name, "Content-Range")) {  // RFC 9110 §14.5.
      return Refusal(400,
                     "Content-Range is not supported: send the whole body");
    }
    if (!SameWord(name, "Content-Encoding")) continue;
    for (const std::string_view coding : ListElements(value)) {
      if (SameWord(coding, "identity")) continue;
      Response refusal = Refusal(415, "Content-Encoding is not supported");
      refusal.headers.Add("Accept-Encoding", "identity");  // RFC 9110 §12.5.3.
      return refusal;
    }
  }
  return std::nullopt;
}

std::string_view HostIn(std::string_view authority) {
  const size_t bracket = authority.find(']');
  if (authority.starts_with('[') && bracket != std::string_view::npos) {
    return authority.substr(1, bracket - 1);
  }
  return authority.substr(0, authority.find(':'));
}

}  // namespace raft::http
