#include "raft/example/kv_server/server/instance.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <thread>
#include <utility>

#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/net/tls.h"
#include "raft/example/kv_server/server/await_stop.h"
#include "raft/example/kv_server/server/listeners.h"
#include "raft/example/kv_server/store/entity_tag.h"
#include "raft/example/kv_server/store/exchange.h"
#include "raft/example/kv_server/store/quota.h"

namespace kv {
namespace {

using raft::LogLevel;
using raft::http::Tls;

// The longest value, with room for its key, condition and session.
constexpr size_t kCommandBytesMax = (8 << 20) + (16 << 10);

// The founders' entries say where they are, but for those of raftexample, which
// are the same in all its members.
raft::NodeOptions NodeOptionsOf(const Flags& flags, raft::Logger& logger) {
  raft::NodeOptions options;
  raft::Config& config = options.config;
  config = raft::Config::Recommended(flags.id);
  config.election_tick = flags.election_ticks;
  // These two bound the memory of a leader and of a follower with a slow disk.
  config.max_uncommitted_entries_size = 56 << 20;
  config.max_inflight_bytes = 16 << 20;
  config.merge_acknowledgements = true;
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

}  // namespace

InstanceOptions InstanceOptionsOf(const Flags& flags, raft::Logger& logger,
                                  raft::Executor& executor,
                                  const std::shared_ptr<Tls>& peer_tls,
                                  const std::shared_ptr<Tls>& client_tls) {
  InstanceOptions options;
  options.node = NodeOptionsOf(flags, logger);
  options.node.executor = &executor;
  options.node.config.jitter_seed = executor.Random();
  options.peers.own = {.cluster = flags.cluster_id,
                       .node = flags.id,
                       .address = flags.cluster.at(flags.id)};
  options.peers.tls = peer_tls;
  options.peers.checksums = !flags.compatible;
  options.peers.logger = &logger;
  options.peer_listener = PeerListener(flags, peer_tls);
  options.client_listener = ClientListener(flags, client_tls);
  options.service = {.id = flags.id,
                     .compatible = flags.compatible,
                     .lease_reads = flags.lease_reads,
                     .patience_ticks = TicksIn(flags.patience_ms, flags),
                     .tls = client_tls,
                     .quota = flags.quota,
                     .admin_names = flags.admin_names,
                     .patience = std::chrono::milliseconds(flags.patience_ms),
                     .executor = &executor};
  options.machine = {.compatible = flags.compatible,
                     .addresses = flags.cluster,
                     .digest = Sha256Of};
  return options;
}

Instance::Instance(const Flags& flags, raft::Logger& logger, Counters& counters,
                   raft::http::Loop& peer_loop, raft::http::Loop& client_loop)
    : id_(flags.id),
      compatible_(flags.compatible),
      patience_ticks_(TicksIn(flags.patience_ms, flags)),
      logger_(logger),
      counters_(counters),
      peer_loop_(peer_loop),
      client_loop_(client_loop) {}

raft::Result<void> Instance::Start(const Flags& flags, InstanceOptions options,
                                   std::unique_ptr<raft::LogStore> log) {
  const raft::Index last = log->view().LastIndex();
  // Neither port is open before the machine exists.
  options.peer_listener.origin_policy.more_hosts =
      options.client_listener.origin_policy.more_hosts =
          [this] { return HostsOf(machine_->summary().members()); };
  transport_ = std::make_unique<raft::http::HttpTransport>(
      peer_loop_, options.peers, options.peer_listener);
  peers_ = std::make_unique<Peers>(
      options.wrap_transport(*transport_), flags.cluster,
      [this] { return peer_loop_.Now(); },
      [this](raft::IdentityGate& node) -> raft::IdentityGate& {
        return gate_.emplace(node, machine_->summary());
      });
  machine_ =
      std::make_unique<Machine>(options.machine, options.wrap_roster(*peers_));
  options.node.admit = [this, quota = options.service.quota](
                           std::string_view command,
                           const raft::LogLoad& load) {
    return machine_->Admit(command, load, id_, quota);
  };
  auto node =
      raft::Node::Start(options.node, std::move(log), *peers_, *machine_);
  if (!node) return std::unexpected(std::move(node.error()));
  node_ = *std::move(node);
  AwaitWhatWasShown(last, *options.node.executor);
  if (!flags.join) WarnOfOtherMembers(flags);

  options.service.summary = &machine_->summary();
  service_ = std::make_unique<Service>(std::move(options.service), *node_,
                                       *transport_, counters_, client_loop_);
  return ServeClients(flags, options.client_listener);
}

raft::Result<void> Instance::ServeClients(
    const Flags& flags, const raft::http::ServerOptions& listener) {
  const std::shared_ptr<Tls>& tls = listener.tls;
  auto clients = raft::http::Server::Open(client_loop_, *service_, listener);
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
void Instance::AwaitWhatWasShown(raft::Index last, raft::Executor& executor) {
  std::optional<raft::Index> committed;
  const auto is_applied = [&] {
    const auto status = node_->GetStatus();
    if (!status) return true;
    if (!committed) committed = status->hard_state.commit;
    const bool alone = status->configuration.voters.All() == raft::IdList{id_};
    return status->applied >= (alone ? last : *committed);
  };
  while (!is_applied()) {
    bool applied = false;
    executor.RunUntil([&] { return applied = is_applied(); });
    if (applied) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

// No error: this member may have been away while the members changed.
void Instance::WarnOfOtherMembers(const Flags& flags) {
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

void Instance::WatchConnections(const Report& report,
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

std::optional<std::string> Instance::Look(bool& removed) {
  const auto now = peer_loop_.Now();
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
  if (report && !compatible_) service_->upkeep().Look(*report, advertised_);
  removed = glance.membership_complete && peers_->EndFarewells(id_, now);
  // Where ids come back, a peer that lags may take this member for its
  // predecessor.
  if (!compatible_) removed |= glance.removed;
  return std::nullopt;
}

// To the healthy voter that knows most, so that nobody has to wait for an
// election.
void Instance::HandOver() {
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

raft::Result<void> Instance::Stop() {
  if (node_ == nullptr) return {};
  // First the node, which answers all who wait, then the connections.
  const raft::Result<void> stopped =
      AwaitStop(*node_, raft::NodeOptions().stop_timeout, logger_);
  if (service_ != nullptr) service_->Stop();
  if (clients_ != nullptr) clients_->Close();
  return stopped;
}

}  // namespace kv
