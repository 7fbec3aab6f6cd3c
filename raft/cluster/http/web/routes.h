// Routes: a handler that leaves each request to another one, by its path.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/cluster/http/web/request.h"
#include "raft/cluster/http/web/server.h"

namespace raft::http {

// Says 404 where there is no route, and 405 with the methods that there are
// where there is one of another method. HEAD goes to the route of GET, unless
// it has its own.
class Routes : public Handler {
 public:
  // Requests of `method` for `path` go to `handler`, which outlives this; if
  // `path` ends with a slash, those for all paths below it. The longest path
  // that fits counts. Not to be called while a server uses this.
  void Add(std::string method, std::string path, Handler& handler);

  std::optional<Response> Refuse(const Request& request) override;
  uint64_t BodyBytesMax(const Request& request) override;
  void Handle(Request&& request, Answer answer) override;
  uint64_t ContentLengthMax(const Request& request) override;
  void OnPartialBody(const Request& request, size_t bytes) override;

 private:
  struct Route {
    std::string method;
    std::string path;
    Handler* handler;
  };
  // The path that fits best; empty: none.
  std::string_view PathFor(const Request& request) const;
  Handler* HandlerFor(const Request& request) const;

  std::vector<Route> routes_;
};

}  // namespace raft::http
