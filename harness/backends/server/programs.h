// The programs that simulated members run.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "harness/backends/node/node_disk.h"
#include "harness/backends/server/call.h"
#include "harness/backends/server/checks/cause_watch.h"
#include "harness/backends/server/checks/message_checks.h"
#include "harness/backends/server/os/process.h"
#include "harness/backends/server/run.h"
#include "raft/base/logger.h"
#include "raft/cluster/http/peer/http_transport.h"
#include "raft/cluster/node/node.h"

namespace harness::server_sim {

// What survives a member's processes.
struct Storage {
  node_sim::NodeDisk disk;
  // The index of a state on disk, and the one that a power cut leaves.
  raft::Index applied = 0;
  raft::Index flushed = 0;
};

// All of these outlive the program.
struct Environment {
  const Settings& settings;
  NodeId id = raft::kNone;
  Process& process;
  Storage& storage;
  MessageChecks& messages;
  ProcessWatch& watch;
  raft::Logger& logger;
};

class Program {
 public:
  virtual ~Program() = default;

  // Stop must follow, also after an error. The rest requires a success.
  virtual raft::Result<void> Start() = 0;
  virtual void Stop() = 0;
  // The main thread's periodic work, as in kv::Server.
  virtual std::optional<std::string> Look(bool& removed) = 0;
  virtual raft::Glance GetGlance() const = 0;
  virtual raft::http::HttpTransport& transport() = 0;
  // Returns null if clients use HTTP.
  virtual raft::Node* direct_node() { return nullptr; }
};

// Returns kv_server, or a plain node with a state on disk.
std::unique_ptr<Program> NewProgram(const Environment& environment);

}  // namespace harness::server_sim
