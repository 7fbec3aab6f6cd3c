// Server: one member of a cluster that keeps keys and values: its node, its
// files, its peers and its clients.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "raft/base/error.h"
#include "raft/base/logger.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/peer/http_transport.h"
#include "raft/cluster/http/web/server.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/recording/recorder.h"
#include "raft/example/kv_server/server/certificates.h"
#include "raft/example/kv_server/server/flags.h"
#include "raft/example/kv_server/server/log_lines.h"
#include "raft/example/kv_server/server/peers.h"
#include "raft/example/kv_server/service/report.h"
#include "raft/example/kv_server/service/service.h"
#include "raft/example/kv_server/store/machine.h"

namespace kv {

// All calls from the thread that made it.
class Server {
 public:
  // Runs from now on; `logger` outlives it. An error names what is in the way.
  static raft::Result<std::unique_ptr<Server>> Start(const Flags& flags,
                                                     LogLines& logger);
  ~Server();

  // Where it listens for clients.
  const std::string& address() const { return address_; }

  // To be called some times a second: says what has changed. Returns why the
  // server cannot go on, if so; `removed` tells that it need not.
  std::optional<std::string> Look(bool& removed);
  // Loads the TLS files again.
  void ReloadCertificates() { certificates_.Refresh(true); }
  // Hands the leadership over, ends what is under way, and closes.
  raft::Result<void> Stop();

 private:
  Server(const Flags& flags, LogLines& logger);
  raft::Result<void> Begin(const Flags& flags);
  raft::Result<void> ServeClients(const Flags& flags);
  void AwaitWhatWasShown(raft::Index last);
  void WarnOfOtherMembers(const Flags& flags);
  void WatchConnections(const Report& report,
                        std::chrono::steady_clock::time_point now);
  void HandOver();

  const raft::NodeId id_;
  const bool compatible_;
  const uint64_t patience_ticks_;
  LogLines& logger_;
  Counters counters_;
  Certificates certificates_;
  std::string address_;
  std::string advertised_;             // Empty: other machines cannot connect.
  raft::NodeId leader_ = raft::kNone;  // The last that was seen.
  std::string complaint_;
  std::chrono::steady_clock::time_point announced_;
  bool stopped_ = false;

  // What comes first outlives what follows. Clients have a thread of their own:
  // they must not keep peers waiting.
  raft::http::Loop peer_loop_;
  raft::http::Loop client_loop_;
  std::unique_ptr<raft::http::HttpTransport> transport_;
  std::unique_ptr<Peers> peers_;
  std::unique_ptr<Machine> machine_;
  std::unique_ptr<raft::Recorder> recorder_;
  std::unique_ptr<raft::Node> node_;
  std::unique_ptr<Service> service_;
  std::unique_ptr<raft::http::Server> clients_;
};

}  // namespace kv
