#include "raft/cluster/http/web/routes.h"

#include <algorithm>
#include <utility>

#include "raft/base/check.h"

namespace raft::http {

void Routes::Add(std::string method, std::string path, Handler& handler) {
  RAFT_CHECK(path.starts_with('/'), "the route '{}' must start with a slash",
             path);
  RAFT_CHECK(std::ranges::none_of(routes_,
                                  [&](const Route& route) {
                                    return route.method == method &&
                                           route.path == path;
                                  }),
             "two handlers for {} {}", method, path);
  routes_.push_back({std::move(method), std::move(path), &handler});
}

std::string_view Routes::PathFor(const Request& request) const {
  std::string_view best;
  for (const Route& route : routes_) {
    const bool fits = route.path.ends_with('/')
                          ? request.path().starts_with(route.path)
                          : request.path() == route.path;
    if (fits && route.path.size() > best.size()) best = route.path;
  }
  return best;
}

Handler* Routes::HandlerFor(const Request& request) const {
  const std::string_view path = PathFor(request);
  Handler* of_get = nullptr;
  for (const Route& route : routes_) {
    if (route.path != path) continue;
    if (route.method == request.method) return route.handler;
    if (route.method == "GET") of_get = route.handler;
  }
  return request.method == "HEAD" ? of_get : nullptr;
}

std::optional<Response> Routes::Refuse(const Request& request) {
  if (Handler* handler = HandlerFor(request)) return handler->Refuse(request);
  const std::string_view path = PathFor(request);
  if (path.empty()) return Refusal(404, "not found");
  std::string allowed;
  for (const Route& route : routes_) {
    if (route.path != path) continue;
    if (!allowed.empty()) allowed += ", ";
    allowed += route.method;
  }
  if (allowed.contains("GET") && !allowed.contains("HEAD")) allowed += ", HEAD";
  Response refusal = Refusal(405, "method not allowed");
  refusal.headers.Add("Allow", allowed);
  return refusal;
}

uint64_t Routes::BodyBytesMax(const Request& request) {
  Handler* const handler = HandlerFor(request);
  RAFT_CHECK(handler != nullptr, "accepted {} {}, which has no handler",
             request.method, request.target);
  return handler->BodyBytesMax(request);
}

uint64_t Routes::ContentLengthMax(const Request& request) {
  Handler* const handler = HandlerFor(request);
  return handler == nullptr ? 0 : handler->ContentLengthMax(request);
}

void Routes::OnPartialBody(const Request& request, size_t bytes) {
  if (Handler* const handler = HandlerFor(request))
    handler->OnPartialBody(request, bytes);
}

void Routes::Handle(Request&& request, Answer answer) {
  Handler* const handler = HandlerFor(request);
  RAFT_CHECK(handler != nullptr, "no handler for {} {}", request.method,
             request.target);
  handler->Handle(std::move(request), std::move(answer));
}

}  // namespace raft::http
