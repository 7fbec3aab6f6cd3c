#include "harness/backends/server/server_backend.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/backends/server/server_member.h"
#include "harness/backends/server/simulation.h"
#include "invariants/all.h"
#include "invariants/node_invariants.h"
#include "invariants/subject_invariants.h"

namespace harness::server_sim {
namespace {

constexpr std::array kLoadInvariants = {
    kProgressUnderLoad, kStalledLeadersYield, kHeartbeatsPassBulkData};

// Running servers cannot be copied. Copies of a world share them, and only one
// copy may continue.
class ServerHost final : public VirtualTimeHost {
 public:
  explicit ServerHost(const Settings& settings)
      : simulation_(std::make_shared<Simulation>(settings)) {}

  std::shared_ptr<Host> Clone() const override {
    return std::make_shared<ServerHost>(*this);
  }

  std::optional<invariants::Violation> Finish(World& world) override {
    if (IsOver(world)) return violation_;
    Enter(world);
    if (!simulation_->Finish(world.record.histories)) ++world.record.undecided;
    return violation_ = run().events.violation();
  }

  invariants::Mechanisms mechanisms(const World& /*world*/) const override {
    if (run().settings.is_soak()) return invariants::has::kSoak;
    return run().settings.phase == Phase::kFaults
               ? invariants::has::kConnectionFaults
               : invariants::has::kSteadyLoad;
  }
  std::vector<Action> DrawActions(uint64_t steps,
                                  Random& random) const override {
    return server_sim::DrawActions(run().settings, steps, random);
  }
  bool HasEnded() const override { return simulation_->HasEnded(); }
  Timeline timeline() const override { return run().timeline; }

  std::vector<Measurement> measurements() const override {
    std::vector<Measurement> all = run().measurements;
    all.push_back({"events per run", run().clock.work()});
    all.push_back({"virtual time per run, ms", run().now() / kMillisecond});
    return all;
  }

  std::vector<std::string> unchecked() const override {
    std::vector<std::string> names;
    for (const std::string& option : OutsidePremise(run().settings)) {
      for (const std::string_view name : kLoadInvariants)
        names.push_back(fmt::format("{} (with {})", name, option));
    }
    return names;
  }

 private:
  Run& run() const { return simulation_->run(); }

  void Enter(World& world) {
    RAFT_CHECK(actions_ == run().action, "a world of servers cannot be forked");
    run().events.Attach(world.record.milestones, notes_, &world.filter);
    if (!world.wants_notes) run().events.DropNotes();
  }

  bool Do(World& world, const Action& action) override {
    Enter(world);
    const bool took_effect = simulation_->Do(action);
    actions_ = run().action;
    const Servers& servers = simulation_->servers();
    for (NodeId id = 1; id <= world.setup().total(); ++id) {
      const raft::Glance glance = servers.GlanceOf(id);
      world.TouchAs<ServerMember>(id).Update(servers.up(id), glance,
                                             run().tcp.hash() + run().now());
      world.record.highest_commit =
          std::max(world.record.highest_commit, glance.commit);
    }
    violation_ = run().events.violation();
    return took_effect;
  }

  std::shared_ptr<Simulation> simulation_;
  uint64_t actions_ = 0;
};

std::vector<std::string> SwitchedOff(const SubjectSettings& settings) {
  std::vector<std::string> names = settings.ignore;
  if (!OutsidePremise(SettingsOf({Setup(), settings})).empty())
    names.insert(names.end(), kLoadInvariants.begin(), kLoadInvariants.end());
  return names;
}

class ServerBackend final : public Backend {
 public:
  ServerBackend()
      : Backend({.name = "kv_server",
                 .network = "connections",
                 .options = ServerOptions()}) {}

  Capabilities capabilities(
      const SubjectSettings& /*settings*/) const override {
    using enum Capability;
    return {kRead,  kChange,       kLearners, kTransfer,   kShutdown,
            kCrash, kAppliedIndex, kWorkload, kVirtualTime};
  }

  bool Takes(const SetupField& field) const override {
    return (field.backends & runs::kServers) != 0;
  }

  Cluster DefaultCluster() const override {
    return {{.drive = static_cast<uint64_t>(Drive::kServer)}};
  }

  // The invariants of the core and the node stay with drive=node.
  std::vector<std::string> Unchecked(
      const SubjectSettings& settings) const override {
    constexpr auto kShared = std::to_array<std::string_view>(
        {"linearizability", "no_panic", "no_hang", "progress",
         node_sim::kResourcesAreBounded, causes::kRefusalsHaveACause,
         causes::kCostsHaveACause});
    std::vector<std::string> names = SwitchedOff(settings);
    for (const auto table : {invariants::All(), invariants::NodeInvariants(),
                             invariants::SubjectInvariants()}) {
      for (const invariants::Invariant& row : table) {
        if (std::ranges::count(kShared, row.name) == 0)
          names.emplace_back(row.name);
      }
    }
    return names;
  }

  World Start(const Cluster& wanted) override {
    Cluster cluster = wanted;
    if (auto valid = Normalize(cluster); !valid) Fail(valid.error());
    std::vector<std::shared_ptr<Member>> members;
    for (NodeId id = 1; id <= cluster.setup.total(); ++id)
      members.push_back(std::make_shared<ServerMember>(id));
    World world(cluster.setup, std::move(members));
    world.capabilities = capabilities(cluster.settings);
    world.filter = ViolationFilter(SwitchedOff(cluster.settings));
    world.host = std::make_shared<ServerHost>(
        SettingsOf(error() ? DefaultCluster() : cluster));
    if (const auto& invalid = error()) {
      world.host->Judge(invariants::Violation{
          std::string(kBackendError), std::string(invalid->Text()), "error"});
    }
    return world;
  }

 private:
  raft::Result<void> Check(const Cluster& cluster) const override {
    const Setup& setup = cluster.setup;
    const SubjectSettings& settings = cluster.settings;
    Setup allowed = DefaultCluster().setup;
    const bool has_faults = SettingsOf(cluster).phase == Phase::kFaults;
    allowed.nodes = std::clamp<uint64_t>(
        setup.nodes, has_faults ? 1 : kUndisturbedNodesMin, 7);
    allowed.spares = std::min<uint64_t>(setup.spares, 1);
    allowed.jitter_seed = setup.jitter_seed;
    if (setup == allowed && !settings.black_box && settings.without.empty() &&
        settings.with.empty())
      return {};
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        "the server simulation needs drive=server, 1 to 7 nodes (3 to 7 unless "
        "phase=faults) and at most 1 spare, and has no other settings of the "
        "core");
  }

  raft::Result<Cluster> DrawFreely(const SubjectSettings& base,
                                   std::span<const std::string> pinned,
                                   Random& random) const override {
    Cluster cluster = {DefaultCluster().setup, base};
    server_sim::DrawCluster(pinned, random.Next(), cluster);
    return cluster;
  }
};

}  // namespace

std::shared_ptr<Backend> OpenServerBackend() {
  return std::make_shared<ServerBackend>();
}

}  // namespace harness::server_sim
