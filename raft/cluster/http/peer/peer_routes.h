// PeerRoutes: the routes of the peer port, for peers' certificates only.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "raft/base/error.h"
#include "raft/base/logger.h"
#include "raft/cluster/http/net/tls.h"
#include "raft/cluster/http/peer/members.h"
#include "raft/cluster/http/web/request.h"
#include "raft/cluster/http/web/routes.h"

namespace raft::http {

// With TLS, every request except a probe needs a certificate that allows server
// authentication and matches the host of the sender's peer URL. That URL is the
// one on record, or for a sender without one the first in X-PeerURLs.
// Message::from is not compared, because followers forward others' messages.
class PeerRoutes : public Routes {
 public:
  // `tls` is the listener's; null: none. `members` and `logger`, which may be
  // null, outlive this.
  PeerRoutes(std::shared_ptr<Tls> tls, const Members& members, Logger* logger)
      : tls_(std::move(tls)), members_(members), logger_(logger) {}

  std::optional<Response> Refuse(const Request& request) override;

 private:
  Result<void> CheckCertificate(const Request& request) const;

  const std::shared_ptr<Tls> tls_;
  const Members& members_;
  Logger* const logger_;
  std::chrono::steady_clock::time_point quiet_until_;  // Of the log.
};

}  // namespace raft::http
