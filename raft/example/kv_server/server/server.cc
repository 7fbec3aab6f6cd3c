#include "raft/example/kv_server/server/server.h"

#include <fmt/format.h>
#include <malloc.h>

#include <exception>
#include <functional>
#include <utility>

#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/net/socket.h"
#include "raft/cluster/node/name_thread.h"
#include "raft/example/kv_server/server/advice.h"
#include "raft/example/kv_server/server/disk.h"
#include "raft/example/kv_server/server/earlier_addresses.h"
#include "raft/example/kv_server/server/listeners.h"
#include "raft/example/kv_server/server/new_cluster.h"
#include "raft/example/kv_server/server/other_store.h"
#include "raft/example/kv_server/server/refused_start.h"

namespace kv {
namespace {

using raft::LogLevel;

constexpr std::chrono::seconds kRefreshEvery{1};  // The certificates.

// Listens at both addresses for a moment. REQUIRES: the loop's thread.
raft::Result<void> TryAddresses(const Flags& flags, raft::http::Loop& loop,
                                raft::Logger& logger) {
  const auto open = [&](const raft::http::ServerOptions& at) {
    return raft::http::Listener::Open(loop, at.host, at.port, nullptr,
                                      [](auto) {});
  };
  const auto peers = open(PeerListener(flags, nullptr));
  const auto clients = open(ClientListener(flags, nullptr));
  // Debian maps a machine's own name to 127.0.1.1.
  if (peers && (*peers)->IsLoopbackOnly() &&
      !raft::http::IsLoopback(flags.own.host)) {
    Log(&logger, LogLevel::kWarn,
        "{} resolves to a loopback address here, so peers on other machines "
        "cannot connect: choose another address with --listen-peers",
        flags.own.host);
  }
  if (peers && clients) return {};
  return raft::Fail(
      raft::ErrorCode::kIo,
      fmt::format("{}: {}",
                  peers ? "--listen, --port" : "--cluster or --listen-peers",
                  (peers ? clients : peers).error().Text()));
}

// A restore or a force has loaded the store in this thread. The apply thread
// loads it again, into another arena of glibc.
void ReturnFreeMemory() {
#ifdef __GLIBC__
  malloc_trim(0);
#endif
}

// A request whose handler throws gets 500, and the others go on.
auto LogException(raft::Logger& logger) {
  return [&logger](const std::exception& thrown) {
    Log(&logger, LogLevel::kError, "an HTTP request failed: {}", thrown.what());
  };
}

}  // namespace

Server::Server(const Flags& flags, LogLines& logger)
    : logger_(logger),
      certificates_(logger),
      peer_loop_(LogException(logger)),
      client_loop_(LogException(logger)),
      instance_(flags, logger, counters_, peer_loop_, client_loop_) {}

Server::~Server() { (void)Stop(); }

raft::Result<std::unique_ptr<Server>> Server::Start(const Flags& flags,
                                                    LogLines& logger) {
  std::unique_ptr<Server> server(new Server(flags, logger));
  const NewDirectories directories(flags);
  const raft::Result<void> begun = server->Begin(flags);
  if (begun) return server;
  server.reset();
  directories.RemoveEmpty();
  return std::unexpected(begun.error());
}

raft::Result<void> Server::Begin(const Flags& flags) {
  peer_loop_.Post([] { raft::NameThread("http-peers"); });
  client_loop_.Post([] { raft::NameThread("http-clients"); });
  if (auto loaded = certificates_.Load(flags); !loaded) return loaded;
  raft::Result<void> tried;
  peer_loop_.RunAndWait(
      [&] { tried = TryAddresses(flags, peer_loop_, logger_); });
  if (!tried) return tried;
  if (auto usable = CheckCopiedLog(flags); !usable) return usable;
  if (auto writable = CheckRecordingPath(flags); !writable) return writable;
  InstanceOptions settings =
      InstanceOptionsOf(flags, logger_, raft::ThreadExecutor(),
                        certificates_.peer(), certificates_.client());
  raft::NodeOptions& options = settings.node;
  EarlierAddresses addresses(flags);
  if (auto ready = PrepareNewCluster(flags, options, logger_); !ready) {
    if (!flags.force_new_cluster) return ready;
    return std::unexpected(WithAccessAdvice(ready.error()));
  }
  if (auto alone = CheckForOtherStore(flags); !alone) return alone;
  if (auto own = CheckStoredIdentity(flags, options); !own) return std::unexpected(WithAdvice(flags, own.error()));
  if (auto only = addresses.CheckNoOriginalRuns(peer_loop_, settings.peers.tls);
      !only) {
    return only;
  }
  if (flags.compatible) {
    StoredAddresses& stored = stored_addresses_.emplace(flags, logger_);
    if (auto loaded = stored.Load(settings.machine.addresses); !loaded)
      return loaded;
    settings.wrap_roster = std::bind_front(&StoredAddresses::Wrap, &stored);
  }
  ReturnFreeMemory();
  // Only now: a new log founds the cluster as these flags have it, for good.
  auto log = OpenLog(flags, options.founders, counters_, logger_);
  if (!log) return std::unexpected(WithAdvice(flags, std::move(log.error())));
  // The log's lock shows that no other process of this member is recording.
  if (!flags.record.empty()) {
    auto recorder = raft::Recorder::Open(flags.record, flags.id, &logger_);
    if (!recorder) return std::unexpected(std::move(recorder.error()));
    recorder_ = *std::move(recorder);
    options.watcher = recorder_.get();
  }

  settings.service.more_metrics = [this] {
    return certificates_.Metrics() + logger_.Metrics();
  };
  const auto started =
      instance_.Start(flags, std::move(settings), *std::move(log));
  if (!started) return started;
  addresses.Save(logger_);
  return AllowNextForce(flags);
}

std::optional<std::string> Server::Look(bool& removed) {
  const auto now = std::chrono::steady_clock::now();
  if (now >= refreshed_ + kRefreshEvery) {
    refreshed_ = now;
    certificates_.Refresh(false);
  }
  return instance_.Look(removed);
}

raft::Result<void> Server::Stop() {
  if (!std::exchange(stopped_, true)) instance_.HandOver();
  return instance_.Stop();
}

}  // namespace kv
