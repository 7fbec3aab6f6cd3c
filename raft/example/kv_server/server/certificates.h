// Certificates: a member's TLS files, checked at the start and when they
// change.
#pragma once

#include <memory>
#include <string>

#include "raft/base/error.h"
#include "raft/base/logger.h"
#include "raft/cluster/http/net/tls.h"
#include "raft/example/kv_server/server/flags.h"

namespace kv {

// Load and Refresh are called from one thread; the rest from any.
class Certificates {
 public:
  // `logger` outlives it.
  explicit Certificates(raft::Logger& logger) : logger_(logger) {}

  // Fails if peers would refuse the member's certificate, or with --admin-names
  // accept a client's. REQUIRES: called once, before all else.
  raft::Result<void> Load(const Flags& flags);
  // Loads the files again if they have changed, or if `forced`. Files that Load
  // would refuse are reported, and the old ones stay in use.
  void Refresh(bool forced);

  // Null without TLS. The two are the same without --peer-tls-ca.
  const std::shared_ptr<raft::http::Tls>& peer() const { return peer_.tls; }
  const std::shared_ptr<raft::http::Tls>& client() const {
    return client_.tls == nullptr ? peer_.tls : client_.tls;
  }
  // The expiry times in Prometheus's text format; empty without TLS.
  std::string Metrics() const;

 private:
  struct Port {
    std::shared_ptr<raft::http::Tls> tls;
    std::string certificate;  // The flag and the path, for messages.
    std::string authority;    // The same.
    std::string problem;      // The last one that was logged.
  };

  raft::Result<void> Check(const Port& port, const raft::http::Tls& tls) const;
  raft::Result<void> CheckSeparation(const raft::http::Tls& peers,
                                     const raft::http::Tls& clients) const;
  void Refresh(Port& port, bool forced);

  raft::Logger& logger_;
  bool has_administrators_ = false;
  std::string peer_host_;
  std::string advertised_host_;  // Empty without --advertise.
  Port peer_;
  Port client_;  // Unused without --peer-tls-ca.
};

}  // namespace kv
