#include "raft/example/kv_server/server/server.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <random>
#include <set>
#include <thread>
#include <utility>

#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/net/socket.h"
#include "raft/cluster/http/net/tls.h"
#include "raft/cluster/node/name_thread.h"
#include "raft/example/kv_server/server/await_stop.h"
#include "raft/example/kv_server/server/disk.h"
#include "raft/example/kv_server/server/listeners.h"
#include "raft/example/kv_server/server/new_cluster.h"
#include "raft/example/kv_server/server/other_store.h"
#include "raft/example/kv_server/server/refused_start.h"
#include "raft/example/kv_server/store/entity_tag.h"
#include "raft/example/kv_server/store/exchange.h"
#include "raft/example/kv_server/store/quota.h"

namespace kv {
namespace {

using raft::LogLevel;
using raft::http::Tls;

constexpr std::chrono::seconds kAnnounceEvery{1};
// The longest value, with room for its key, condition and session. Members of
// release 0.3.0 drop a forwarded command of over 8 MiB, and store up to 10 MiB.
constexpr size_t kCommandBytesMax = (8 << 20) + (16 << 10);

// The founders' entries say where they are, but for those of raftexample, which
// are the same in all its members.
raft::NodeOptions NodeOptionsOf(const Flags& flags, raft::Logger& logger) {
  raft::NodeOptions options;
  raft::Config& config = options.config;
  config.id = flags.id;
  config.election_tick = flags.election_ticks;
  config.heartbeat_tick = 1;
  config.max_size_per_message = 1 << 20;
  config.max_inflight_messages = 256;
  // These two bound the memory of a leader and of a follower with a slow disk.
  config.max_uncommitted_entries_size = 56 << 20;
  config.max_inflight_bytes = 16 << 20;
  config.check_quorum = true;
  config.pre_vote = true;
  config.batch_appends = true;
  config.merge_acknowledgements = true;
  config.step_down_on_removal = true;
  config.empty_repeated_probes = true;
  config.jitter_seed = std::random_device()();
  config.logger = &logger;
  if (flags.lease_reads) {
    config.read_only_option = raft::ReadOnlyOption::kLeaseBased;
    config.lease_margin = flags.election_ticks / 4 + 1;
  }
  options.batch_delay_max = std::chrono::milliseconds(flags.batch_delay_ms);
  options.old_changes = flags.compatible;
  options.identity = flags.explicit_cluster_id
                         ? raft::IdentityMode::kExplicitClusterId
                         : raft::IdentityMode::kDerivedClusterId;
  options.command_bytes_max = kCommandBytesMax;
  options.tick = std::chrono::milliseconds(flags.tick_ms);
  options.snapshot_every = flags.snapshot_every;
  if (!flags.join) {
    for (const auto& [id, address] : flags.cluster) {
      options.founders.push_back(
          {id, flags.compatible ? raft::Payload() : raft::Payload(address)});
    }
  }
  return options;
}

uint64_t TicksIn(uint64_t milliseconds, const Flags& flags) {
  return std::max<uint64_t>(milliseconds / flags.tick_ms, 1);
}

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

// A request whose handler throws gets 500, and the others go on.
auto LogException(raft::Logger& logger) {
  return [&logger](const std::exception& thrown) {
    Log(&logger, LogLevel::kError, "an HTTP request failed: {}", thrown.what());
  };
}

}  // namespace

Server::Server(const Flags& flags, LogLines& logger)
    : id_(flags.id),
      compatible_(flags.compatible),
      patience_ticks_(TicksIn(flags.patience_ms, flags)),
      logger_(logger),
      certificates_(logger),
      peer_loop_(LogException(logger)),
      client_loop_(LogException(logger)) {}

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
  raft::NodeOptions options = NodeOptionsOf(flags, logger_);
  if (auto ready = PrepareNewCluster(flags, options, logger_); !ready) {
    return ready;
  }
  if (auto alone = CheckForOtherStore(flags); !alone) return alone;
  if (auto own = CheckStoredIdentity(flags, options); !own) return own;
  // Only now: a new log founds the cluster as these flags have it, for good.
  auto log = OpenLog(flags, options.founders, counters_, logger_);
  if (!log) return std::unexpected(std::move(log.error()));
  const raft::Index last = (*log)->view().LastIndex();
  // The log's lock shows that no other process of this member is recording.
  if (!flags.record.empty()) {
    auto recorder = raft::Recorder::Open(flags.record, id_, &logger_);
    if (!recorder) return std::unexpected(std::move(recorder.error()));
    recorder_ = *std::move(recorder);
    options.watcher = recorder_.get();
  }

  raft::http::PeerOptions peer_options;
  peer_options.own = {.cluster = flags.cluster_id,
                      .node = id_,
                      .address = flags.cluster.at(id_)};
  peer_options.tls = certificates_.peer();
  peer_options.logger = &logger_;
  transport_ = std::make_unique<raft::http::HttpTransport>(
      peer_loop_, peer_options, PeerListener(flags, certificates_.peer()));
  peers_ = std::make_unique<Peers>(*transport_, flags.cluster);
  machine_ =
      std::make_unique<Machine>(MachineOptions{.compatible = flags.compatible,
                                               .addresses = flags.cluster,
                                               .digest = Sha256Of},
                                *peers_);
  options.admit = [this](std::string_view command, const raft::LogLoad& load) {
    return AdmitCommand(command, load, machine_->pair_bytes(), compatible_);
  };
  auto node = raft::Node::Start(std::move(options), *std::move(log), *peers_,
                                *machine_);
  if (!node) return std::unexpected(std::move(node.error()));
  node_ = *std::move(node);
  AwaitWhatWasShown(last);
  if (!flags.join) WarnOfOtherMembers(flags);

  service_ = std::make_unique<Service>(
      ServiceOptions{
          .id = id_,
          .compatible = flags.compatible,
          .lease_reads = flags.lease_reads,
          .patience_ticks = patience_ticks_,
          .tls = certificates_.client(),
          .quota_bytes = flags.quota_bytes,
          .pair_bytes = [this] { return machine_->pair_bytes(); },
          .admin_names = flags.admin_names,
          .more_metrics =
              [this] { return certificates_.Metrics() + logger_.Metrics(); },
          .summary = &machine_->summary(),
          .raftexample_member_routes = flags.raftexample_member_routes,
          .patience = std::chrono::milliseconds(flags.patience_ms)},
      *node_, *transport_, counters_, client_loop_);
  if (auto serving = ServeClients(flags); !serving) return serving;
  return AllowNextForce(flags);
}

raft::Result<void> Server::ServeClients(const Flags& flags) {
  const std::shared_ptr<Tls>& tls = certificates_.client();
  auto clients = raft::http::Server::Open(client_loop_, *service_,
                                          ClientListener(flags, tls));
  if (!clients) return std::unexpected(std::move(clients.error()));
  clients_ = *std::move(clients);
  address_ = raft::http::UrlOf({tls != nullptr, flags.host, clients_->port()});
  const auto advertised = AdvertisedAddress(flags, clients_->port());
  if (!advertised) {
    Log(&logger_, LogLevel::kInfo,
        "no client address is announced, because other machines cannot connect "
        "to {}: see --listen and --advertise",
        address_);
    return {};
  }
  advertised_ = raft::http::UrlOf(*advertised);
  if (tls != nullptr && !tls->Own().MatchesHost(advertised->host)) {
    Log(&logger_, LogLevel::kWarn,
        "--tls-cert is not for {}, to which clients are redirected: see "
        "--advertise",
        advertised->host);
  }
  return {};
}

// What clients were shown before a restart is in the log, which ends at `last`:
// not even those who take stale answers are to see less, as far as this member
// alone can know. Of a cluster that is nobody else all of it was committed. Who
// that is may change with each entry applied, so it is asked anew every time: a
// voter whom the log adds may be away, and is not waited for.
void Server::AwaitWhatWasShown(raft::Index last) {
  std::optional<raft::Index> committed;
  while (const auto status = node_->GetStatus()) {
    if (!committed) committed = status->hard_state.commit;
    const bool alone = status->configuration.voters.All() == raft::IdList{id_};
    if (status->applied >= (alone ? last : *committed)) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

// No error: this member may have been away while the members changed.
void Server::WarnOfOtherMembers(const Flags& flags) {
  const raft::Answer answer = node_->ReadLocally(
      EncodeQuestion({.kind = Question::Kind::kMembers}), patience_ticks_);
  if (answer.outcome != raft::Outcome::kApplied) return;
  Reader reader(answer.value);
  Members members = ReadMembers(reader);
  for (const auto& [id, address] : flags.cluster) {
    const std::string& known = members.there[id].peers;
    if (known == address || members.removed.contains(id)) continue;
    Log(&logger_, LogLevel::kWarn,
        "--cluster has member {} at {}, but the log in {} takes precedence and "
        "has {}",
        id, address, flags.data, known.empty() ? "no such member" : known);
  }
}

void Server::WatchConnections(const Report& report,
                              std::chrono::steady_clock::time_point now) {
  service_->quorum().Observe(report, now);
  std::set<raft::NodeId> connected;
  for (const raft::http::PeerStatus& peer : report.peers) {
    if (peer.heard) connected.insert(peer.id);
  }
  for (const auto& [id, address] : peers_->TryOtherAddresses(connected, now)) {
    Log(&logger_, LogLevel::kWarn,
        "member {0} answers at its address in --cluster, and not at the one in "
        "the log; 'kv update {0} {1}' records the new address",
        id, address);
  }
}

std::optional<std::string> Server::Look(bool& removed) {
  const auto now = std::chrono::steady_clock::now();
  const raft::Glance glance = node_->GetGlance();
  if (glance.stopped) return glance.complaint;
  if (glance.soft_state.lead != leader_) {
    leader_ = glance.soft_state.lead;
    if (leader_ == raft::kNone) {
      Log(&logger_, LogLevel::kWarn, "no leader is known in term {}",
          glance.term);
    } else {
      ++counters_.leader_changes;
      Log(&logger_, LogLevel::kInfo, "member {} leads in term {}", leader_,
          glance.term);
    }
  }
  const auto report = service_->GetReport();
  if (report) WatchConnections(*report, now);
  if (report && report->complaint != complaint_) {
    complaint_ = report->complaint;
    if (!complaint_.empty()) {
      Log(&logger_, LogLevel::kError, "{}", complaint_);
    }
  }
  if (now >= announced_ + kAnnounceEvery) {
    announced_ = now;
    service_->Announce(advertised_);
    certificates_.Refresh(false);
  }
  removed = peers_->EndFarewells(id_, now);
  // Where ids come back, a peer that lags may take this member for its
  // predecessor.
  if (!compatible_) removed |= glance.removed;
  return std::nullopt;
}

// To the healthy voter that knows most, so that nobody has to wait for an
// election.
void Server::HandOver() {
  if (service_ == nullptr) return;
  const auto report = service_->GetReport();
  if (!report || report->status.soft_state.role != raft::Role::kLeader) return;
  raft::NodeId to = raft::kNone;
  std::pair<bool, raft::Index> best;
  for (const auto& [id, progress] : report->status.progress) {
    if (id == id_ || progress.is_learner || !Reaches(*report, id)) continue;
    const std::pair rank(std::ranges::count(report->node.sick_peers, id) == 0,
                         progress.match);
    if (to != raft::kNone && rank <= best) continue;
    to = id;
    best = rank;
  }
  if (to == raft::kNone) return;
  const raft::Answer answer = node_->Transfer(to, patience_ticks_);
  if (answer.outcome == raft::Outcome::kApplied) {
    Log(&logger_, LogLevel::kInfo, "transferred leadership to member {}", to);
  } else {
    Log(&logger_, LogLevel::kWarn,
        "cannot transfer leadership to member {}: {}", to, answer.detail);
  }
}

raft::Result<void> Server::Stop() {
  if (node_ == nullptr) return {};
  if (!std::exchange(stopped_, true)) HandOver();
  // First the node, which answers all who wait, then the connections.
  const raft::Result<void> stopped =
      AwaitStop(*node_, raft::NodeOptions().stop_timeout, logger_);
  if (service_ != nullptr) service_->Stop();
  if (clients_ != nullptr) clients_->Close();
  return stopped;
}

}  // namespace kv
