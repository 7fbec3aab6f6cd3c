// Calls from the application on one member to that on another, over the peer
// port. They reach a member whose client port is out of reach, and they are
// authenticated as Raft messages are.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "raft/cluster/http/peer/members.h"
#include "raft/cluster/http/peer/peer_options.h"
#include "raft/cluster/http/web/request.h"
#include "raft/cluster/http/web/server.h"
#include "raft/types.h"

namespace raft::http {

inline constexpr std::string_view kApplicationPath = "/raft/application";
// Of a call's body, and of its response's.
inline constexpr uint64_t kApplicationBytesMax = 64 << 10;

// Runs on the transport's loop, and must not wait.
using ApplicationHandler = std::function<void(std::string body, Answer answer)>;

// Returns the request that carries `body` to `peer`.
Request ApplicationRequest(const PeerOptions& options, NodeId peer,
                           std::string_view body);

// POST /raft/application. Responds with 503 unless the sender is a known member
// and there is a handler. Belongs to the loop's thread.
class ApplicationCalls : public Handler {
 public:
  // Both outlive it.
  ApplicationCalls(const PeerOptions& options, const Members& members)
      : options_(options), members_(members) {}

  void SetHandler(ApplicationHandler handler) { handler_ = std::move(handler); }

  std::optional<Response> Refuse(const Request& request) override;
  uint64_t BodyBytesMax(const Request& /*request*/) override {
    return kApplicationBytesMax;
  }
  void Handle(Request&& request, Answer answer) override;

 private:
  const PeerOptions& options_;
  const Members& members_;
  ApplicationHandler handler_;
};

}  // namespace raft::http
