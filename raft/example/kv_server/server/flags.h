// Flags: how a kv_server is started. Those of etcd's raftexample (--id,
// --cluster, --port, --join) mean what they mean there.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/net/tls.h"
#include "raft/cluster/node/node_options.h"
#include "raft/example/kv_server/store/quota.h"
#include "raft/types.h"

namespace kv {

struct Flags {
  raft::NodeId id = 1;
  std::map<raft::NodeId, std::string> cluster;  // Where its members listen.
  raft::http::Address own;  // Where this node listens for the others.
  bool join = false;        // It waits to be added, and founds nothing.
  std::string host;         // Where it listens for clients.
  uint16_t port = 9121;
  std::string data;
  uint64_t cluster_id = 0x1000;  // raftexample's.
  // Of a file of the log, which is made as long as that at once.
  uint64_t segment_bytes = 16'000'000;
  uint64_t snapshot_every = raft::kSnapshotAutomatically;
  uint64_t tick_ms = 100;
  uint64_t election_ticks = 10;
  uint64_t batch_delay_ms = 5;
  uint64_t patience_ms = 5'000;
  bool compatible = false;  // With members of raftexample's.
  bool lease_reads = false;
  // For tests: every kill is a power cut (raft/durable/forgetful/), by this
  // seed, and the file kv-ID.faults in `data` says how the disk fails.
  std::optional<uint64_t> forgetful;
  std::string record;  // The file for a recording; empty: none.
  bool log_json = false;
  bool log_debug = false;
  raft::http::TlsFiles tls;  // All empty: none.
  bool explicit_cluster_id = false;  // --cluster-id was given.
  Quota quota;
  std::string restore;  // The backup to create a cluster from; empty: none.
  bool force_new_cluster = false;
  bool repair = false;
  uint64_t snapshot_chunk_bytes = 4 << 20;
  std::optional<raft::http::Address> advertise;  // For clients.
  raft::http::TlsFiles peer_tls;  // What is empty is that of `tls`.
  std::vector<std::string> admin_names;
  std::vector<raft::http::Address> allowed_origins;
  std::vector<std::string> allowed_hosts;

  bool secure() const { return !tls.certificate.empty(); }
};

// The directory of the member's log, with or without --compat.
std::string LogDirectory(const Flags& flags, bool compatible);
// Where `raftproof wal cut` puts the log. A member that starts from such a copy
// keeps its log there.
std::string CopiedLogDirectory(const Flags& flags);

// What the command line says. kBadConfig, with a line that names the flag and
// what was expected. For --help or --version, which are no errors, `help` has
// the text.
raft::Result<Flags> ParseFlags(int argc, const char* const* argv,
                               std::string& help);

}  // namespace kv
