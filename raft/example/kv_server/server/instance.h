// Instance: a running member, assembled from a log, an executor and two loops.
// It uses nothing else of the machine, so the simulator can run it.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "raft/base/error.h"
#include "raft/base/logger.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/peer/http_transport.h"
#include "raft/cluster/http/web/server.h"
#include "raft/cluster/node/node.h"
#include "raft/example/kv_server/server/flags.h"
#include "raft/example/kv_server/server/peers.h"
#include "raft/example/kv_server/server/version_gate.h"
#include "raft/example/kv_server/service/report.h"
#include "raft/example/kv_server/service/service.h"
#include "raft/example/kv_server/store/machine.h"

namespace kv {

struct InstanceOptions {
  raft::NodeOptions node;
  raft::http::PeerOptions peers;
  raft::http::ServerOptions peer_listener;
  raft::http::ServerOptions client_listener;
  ServiceOptions service;
  MachineOptions machine;
  // Returns the transport that the node uses, which outlives the instance.
  std::function<raft::PeerTransport&(raft::http::HttpTransport&)>
      wrap_transport = std::identity();
  // The same for the roster of the state machine.
  std::function<Roster&(Roster&)> wrap_roster = std::identity();
};

// Returns the options of kv_server. The certificates may be null.
InstanceOptions InstanceOptionsOf(
    const Flags& flags, raft::Logger& logger, raft::Executor& executor,
    const std::shared_ptr<raft::http::Tls>& peer_tls,
    const std::shared_ptr<raft::http::Tls>& client_tls);

// All calls come from the thread that created it.
class Instance {
 public:
  // All arguments but `flags` outlive it.
  Instance(const Flags& flags, raft::Logger& logger, Counters& counters,
           raft::http::Loop& peer_loop, raft::http::Loop& client_loop);

  // REQUIRES: one call, and Stop follows it, also after an error.
  raft::Result<void> Start(const Flags& flags, InstanceOptions options,
                           std::unique_ptr<raft::LogStore> log);

  // These three require a successful Start. Server describes the first two.
  const std::string& address() const { return address_; }
  std::optional<std::string> Look(bool& removed);
  const raft::Node& node() const { return *node_; }

  // On a leader, transfers the leadership and waits for the result.
  void HandOver();
  // Ends the open requests, and closes all connections.
  raft::Result<void> Stop();

 private:
  raft::Result<void> ServeClients(const Flags& flags,
                                  const raft::http::ServerOptions& listener);
  void AwaitWhatWasShown(raft::Index last, raft::Executor& executor);
  void WarnOfOtherMembers(const Flags& flags);
  void WatchConnections(const Report& report,
                        std::chrono::steady_clock::time_point now);

  const raft::NodeId id_;
  const bool compatible_;
  const uint64_t patience_ticks_;
  raft::Logger& logger_;
  Counters& counters_;
  raft::http::Loop& peer_loop_;
  raft::http::Loop& client_loop_;
  std::string address_;
  std::string advertised_;             // Empty: other machines cannot connect.
  raft::NodeId leader_ = raft::kNone;  // The last that was seen.
  std::string complaint_;

  // Each of these outlives the later ones.
  std::optional<VersionGate> gate_;
  std::unique_ptr<raft::http::HttpTransport> transport_;
  std::unique_ptr<Peers> peers_;
  std::unique_ptr<Machine> machine_;
  std::unique_ptr<raft::Node> node_;
  std::unique_ptr<Service> service_;
  std::unique_ptr<raft::http::Server> clients_;
};

}  // namespace kv
