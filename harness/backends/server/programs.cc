#include "harness/backends/server/programs.h"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

#include "raft/cluster/node/disk_log.h"
#include "raft/example/kv_server/server/instance.h"
#include "raft/example/kv_server/server/listeners.h"

namespace harness::server_sim {
namespace {

// The shipped 16 MB would have to be zeroed twice for each member.
constexpr uint64_t kSegmentBytes = 256 << 10;
// A state on disk stands for one that is this many times larger.
constexpr uint64_t kScale = 500;

// In a soak test, everything that is kept is full after few requests.
constexpr uint64_t kSoakSegmentBytes = 16 << 10;
constexpr uint64_t kSoakKeptBytes = 4000;
constexpr size_t kSoakKeptItems = 32;

template <typename Limit>
void Override(Limit& limit, uint64_t value) {
  if (value != 0) limit = value;
}

void Override(std::chrono::milliseconds& time, uint64_t ms) {
  if (ms != 0) time = std::chrono::milliseconds(ms);
}

void Adapt(const Settings& settings, raft::http::PeerTimes& times) {
  Override(times.progress, settings.progress_ms);
  Override(times.introduced, settings.progress_ms);
  Override(times.heartbeat, settings.progress_ms / 3);
  Override(times.redial, settings.redial_ms);
  Override(times.probing, settings.probing_ms);
  Override(times.snapshot_answer, settings.snapshot_response_ms);
}

void Adapt(const Environment& in, raft::NodeOptions& options) {
  if (in.settings.pre_vote == 0) options.config.pre_vote = false;
  Override(options.log_kept, in.settings.log_kept);
  if (!in.settings.is_soak()) return;
  options.log_kept_bytes_max = kSoakKeptBytes;
  options.calls_max = 2 * kSoakKeptItems;
}

raft::Result<std::unique_ptr<raft::DiskLog>> OpenSimulatedLog(
    const Environment& in, const raft::NodeOptions& node) {
  raft::durable::DiskOptions options;
  options.log_directory = node_sim::kLogDirectory;
  options.snapshot_directory = node_sim::kSnapshotDirectory;
  options.log.segment_bytes = kSegmentBytes;
  options.reserve_bytes = kSegmentBytes;
  options.cache_bytes = in.settings.phase == Phase::kLoadOnDisk
                            ? options.cache_bytes / kScale
                            : 16 << 20;
  if (in.settings.small_files != 0) {
    options.log.segment_bytes = kSoakSegmentBytes;
    options.cache_bytes = options.page_bytes = 1000;
  }
  if (in.settings.is_soak()) {
    options.log.segment_bytes = kSoakSegmentBytes;
    options.reserve_bytes = kSoakSegmentBytes;
    options.cache_bytes = in.settings.cache_bytes;
    options.page_bytes = in.settings.cache_bytes;
  }
  options.snapshot_chunk_bytes = kv::Flags().snapshot_chunk_bytes;
  Override(options.snapshot_chunk_bytes, in.settings.chunk_bytes);
  return raft::DiskLog::Open(
      options,
      [&] { return in.storage.disk.Mount(node_sim::FileOwner::kDiskLog); },
      node.founders, in.process.threads());
}

kv::Flags FlagsOf(const Environment& in) {
  const Settings& settings = in.settings;
  kv::Flags flags;
  flags.id = in.id;
  flags.join = in.id > settings.setup.nodes;
  for (NodeId id = 1; id <= std::max(in.id, settings.setup.nodes); ++id)
    flags.cluster[id] = PeerUrl(id);
  flags.host = settings.redirects == 1   ? Tcp::HostOf(in.id)
               : settings.redirects == 2 ? "0.0.0.0"
                                         : "localhost";
  if (settings.redirects == 3)
    flags.advertise = {false, Tcp::HostOf(in.id), kClientPort};
  flags.allowed_hosts = {std::string(kAllowedHost)};
  flags.allowed_origins = {{false, std::string(kAllowedOriginHost), 80}};
  flags.port = kClientPort;
  flags.own = {false, Tcp::HostOf(in.id), kPeerPort};
  flags.lease_reads = settings.leases != 0;
  Override(flags.snapshot_every, settings.snapshot_every);
  flags.compatible = settings.compat != 0;
  flags.explicit_cluster_id = settings.cluster_id != 0;
  Override(flags.cluster_id, settings.cluster_id);
  flags.tick_ms = settings.tick_ms;
  flags.election_ticks = kElectionTimeout / kMillisecond / settings.tick_ms;
  flags.patience_ms = settings.timeout_ms;
  flags.batch_delay_ms = settings.batch_delay_ms;
  flags.quota.bytes = settings.quota();
  return flags;
}

class KvProgram final : public Program {
 public:
  explicit KvProgram(const Environment& in) : in_(in) {}

  raft::Result<void> Start() override {
    const Settings& settings = in_.settings;
    kv::InstanceOptions options = kv::InstanceOptionsOf(
        flags_, in_.logger, in_.process.threads(), nullptr, nullptr);
    // These three would depend on the machine.
    raft::http::ServerLimits& clients = options.client_listener.limits;
    clients.connections_max = raft::http::ServerLimits().connections_max;
    options.peer_listener.limits.connections_max = kv::kPeerConnectionsMax;
    options.service.memory_bytes = [] { return uint64_t{0}; };
    // The clients have a machine of their own, whatever --listen is.
    options.client_listener.host = Tcp::HostOf(in_.id);

    // The snapshots of raftexample have no addresses, so its operator must add
    // each new member to --cluster.
    if (const NodeId last = settings.setup.total(); settings.compat != 0)
      options.machine.addresses[last] = PeerUrl(last);

    Adapt(in_, options.node);
    Override(options.machine.clients_kept, settings.sessions_kept);
    if (settings.is_soak())
      options.machine.clients_kept = options.machine.changes_kept =
          kSoakKeptItems;
    Override(options.peers.outbox.bytes_max, settings.outbox_bytes);
    Override(options.peers.frame_bytes_max, settings.frame_bytes);
    Override(options.peers.snapshot_bytes_max, settings.snapshot_post_bytes);
    Override(options.peers.outbox.messages_max, settings.outbox_messages);
    Override(options.service.value_bytes_max, settings.value_bytes_max);
    Override(clients.connections_max, settings.client_connections);
    Override(clients.bytes_max,
             settings.client_connections * clients.head_bytes_max);
    Override(clients.head_bytes_max, settings.head_bytes);
    Override(options.peer_listener.limits.head_bytes_max, settings.head_bytes);
    Override(clients.linger, settings.linger_ms);
    Adapt(settings, options.peers.times);
    options.wrap_transport =
        [this](raft::http::HttpTransport& inner) -> raft::PeerTransport& {
      transport_ = &inner;
      tap_ = in_.messages.Watch(in_.id, inner, in_.watch.observer());
      return *tap_;
    };
    in_.watch.Join(options.node);
    auto log = OpenSimulatedLog(in_, options.node);
    if (!log) return std::unexpected(log.error());
    return instance_.Start(flags_, std::move(options), *std::move(log));
  }

  // After a kill it fails, because the disk is gone.
  void Stop() override { (void)instance_.Stop(); }
  std::optional<std::string> Look(bool& removed) override {
    return instance_.Look(removed);
  }
  raft::Glance GetGlance() const override {
    return instance_.node().GetGlance();
  }
  raft::http::HttpTransport& transport() override { return *transport_; }

 private:
  const Environment in_;
  const kv::Flags flags_ = FlagsOf(in_);
  kv::Counters counters_;
  raft::http::Loop peer_loop_{in_.process};
  raft::http::Loop client_loop_{in_.process};
  raft::http::HttpTransport* transport_ = nullptr;
  std::unique_ptr<raft::PeerTransport> tap_;
  kv::Instance instance_{flags_, in_.logger, counters_, peer_loop_,
                         client_loop_};
};

// It has only an index and a size. drive=node checks the contents of states.
class SizedState final : public raft::StateMachine {
 public:
  SizedState(Storage& storage, const Settings& settings)
      : storage_(storage),
        bytes_(1 + (1000 * settings.state_kb)),
        streamed_(settings.streamed != 0) {}

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    storage_.applied = entry.index;
    return "";
  }
  raft::Result<std::string> Changed(
      const raft::Entry& entry,
      const raft::MembershipChange& /*change*/) override {
    return Apply(entry);
  }
  std::string Query(std::string_view /*question*/) override { return ""; }
  Picture TakePicture() override {
    return Bytes([bytes = bytes_] { return std::string(bytes, 's'); });
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    storage_.applied = snapshot.index;
    return {};
  }
  bool RestoresInPieces() const override { return streamed_; }
  std::optional<raft::Index> DurableIndex() override {
    return storage_.applied;
  }
  raft::Result<void> FlushState() override {
    if (!storage_.disk.damage().power_is_off)
      storage_.flushed = storage_.applied;
    return {};
  }

 private:
  Storage& storage_;
  const uint64_t bytes_;
  const bool streamed_;
};

class PlainNode final : public Program {
 public:
  explicit PlainNode(const Environment& in) : in_(in) {}

  raft::Result<void> Start() override {
    const Setup& setup = in_.settings.setup;
    raft::NodeOptions options;
    options.config = raft::Config::Recommended(in_.id);
    options.config.logger = &in_.logger;
    options.executor = &in_.process.threads();
    options.config.jitter_seed = options.executor->Random();
    for (NodeId id = 1; id <= setup.nodes && in_.id <= setup.nodes; ++id)
      options.founders.push_back({id});
    options.config.max_size_per_message /= 8;  // Less would not fill a link.
    options.log_kept /= kScale;
    options.log_kept_max /= kScale;
    options.log_kept_bytes /= kScale;
    options.snapshot_log_bytes_min /= kScale;
    Override(options.snapshot_every, in_.settings.snapshot_every);
    if (in_.settings.is_soak())
      options.command_bytes_max = in_.settings.value_bytes_max;
    Adapt(in_, options);
    in_.watch.Join(options);

    auto log = OpenSimulatedLog(in_, options);
    if (!log) return std::unexpected(log.error());
    auto node = raft::Node::Start(options, *std::move(log), *tap_, state_);
    if (!node) return std::unexpected(node.error());
    node_ = *std::move(node);
    for (NodeId id = 1; id <= setup.total(); ++id) {
      if (auto set = tap_->SetMember(id, PeerUrl(id)); !set) return set;
    }
    return {};
  }

  void Stop() override {
    if (node_ != nullptr) (void)node_->Stop();
  }
  std::optional<std::string> Look(bool& /*removed*/) override {
    const raft::Glance glance = GetGlance();
    return glance.stopped ? std::optional(glance.complaint) : std::nullopt;
  }
  raft::Glance GetGlance() const override { return node_->GetGlance(); }
  raft::http::HttpTransport& transport() override { return transport_; }
  raft::Node* direct_node() override { return node_.get(); }

 private:
  static raft::http::PeerOptions PeerOptionsOf(const Environment& in) {
    raft::http::PeerOptions options;
    options.own = {.node = in.id, .address = PeerUrl(in.id)};
    options.logger = &in.logger;
    return options;
  }

  const Environment in_;
  raft::http::Loop loop_{in_.process};
  raft::http::HttpTransport transport_{
      loop_,
      PeerOptionsOf(in_),
      {.host = Tcp::HostOf(in_.id), .port = kPeerPort}};
  const std::unique_ptr<raft::PeerTransport> tap_ =
      in_.messages.Watch(in_.id, transport_, in_.watch.observer());
  SizedState state_{in_.storage, in_.settings};
  std::unique_ptr<raft::Node> node_;
};

}  // namespace

std::unique_ptr<Program> NewProgram(const Environment& environment) {
  if (environment.settings.is_on_disk())
    return std::make_unique<PlainNode>(environment);
  return std::make_unique<KvProgram>(environment);
}

}  // namespace harness::server_sim
