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
#include "raft/cluster/recording/recorder.h"
#include "raft/example/kv_server/server/certificates.h"
#include "raft/example/kv_server/server/flags.h"
#include "raft/example/kv_server/server/instance.h"
#include "raft/example/kv_server/server/log_lines.h"
#include "raft/example/kv_server/server/stored_addresses.h"
#include "raft/example/kv_server/service/report.h"

namespace kv {

// All calls from the thread that made it.
class Server {
 public:
  // Runs from now on; `logger` outlives it. An error names what is in the way.
  static raft::Result<std::unique_ptr<Server>> Start(const Flags& flags,
                                                     LogLines& logger);
  ~Server();

  // Where it listens for clients.
  const std::string& address() const { return instance_.address(); }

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

  LogLines& logger_;
  Counters counters_;
  Certificates certificates_;
  std::chrono::steady_clock::time_point refreshed_;
  bool stopped_ = false;

  // What comes first outlives what follows. Clients have a thread of their own:
  // they must not keep peers waiting.
  raft::http::Loop peer_loop_;
  raft::http::Loop client_loop_;
  std::unique_ptr<raft::Recorder> recorder_;
  std::optional<StoredAddresses> stored_addresses_;
  Instance instance_;
};

}  // namespace kv
