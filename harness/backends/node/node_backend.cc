#include "harness/backends/node/node_backend.h"

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "harness/action/backend/backend.h"
#include "harness/action/backend/draw_setup.h"
#include "harness/action/backend/seeded_cluster.h"
#include "harness/action/check_properties.h"
#include "harness/backends/node/calls_only/sequences.h"
#include "harness/backends/node/cluster_host.h"
#include "harness/backends/node/folder_image.h"
#include "harness/backends/node/image_tally.h"
#include "harness/backends/node/scaled_limits.h"
#include "harness/backends/node/settings.h"
#include "harness/backends/node/volatile_logs.h"
#include "harness/backends/node/workload_files.h"
#include "harness/world/setup.h"
#include "invariants/node_invariants.h"

namespace harness::node_sim {
namespace {

constexpr std::string_view kWorkloadOption = "workload";

// The `key` of a client's action selects one of so many draws.
constexpr uint64_t kVariants = 16;
constexpr uint64_t kOnDiskOneIn = 4;  // Of the runs.

bool IsOfTheNode(const SetupField& field) {
  return (field.backends & runs::kNode) != 0;
}

// The assignments to settings of a Setup, other than `drive`.
std::vector<std::string> ChosenSettings(std::span<const std::string> pinned) {
  std::vector<std::string> chosen;
  for (const SetupField& field : SetupFields()) {
    for (const std::string& assignment : pinned) {
      if (field.member != &Setup::drive &&
          assignment.substr(0, assignment.find('=')) == field.name) {
        chosen.push_back(assignment);
      }
    }
  }
  return chosen;
}

// The node's cluster is drawn as for the other I/O modes, and then loses what
// Node lacks.
Setup ForTheNode(Setup setup) {
  setup.drive = static_cast<uint64_t>(Drive::kNode);
  setup.spares =
      std::min(setup.spares, 2 - std::min<uint64_t>(setup.learners, 2));
  for (const SetupField& field : SetupFields()) {
    if (!IsOfTheNode(field)) setup.*field.member = 0;
  }
  setup.keys = kVariants;
  return setup;
}

class NodeBackend final : public Backend {
 public:
  NodeBackend(Info info, std::vector<Workload> workloads, uint64_t* undecided)
      : Backend(std::move(info)),
        workloads_(std::move(workloads)),
        undecided_(undecided) {
    properties = workloads_.front().properties;
    for (const Workload& workload : workloads_)
      volatile_workloads_.push_back(WithVolatileLogs(workload));
  }

  Capabilities capabilities(const SubjectSettings& settings) const override {
    return CapabilitiesOf({Setup(), settings});
  }
  bool Takes(const SetupField& field) const override {
    return IsOfTheNode(field);
  }
  Cluster DefaultCluster() const override { return DefaultNodeCluster(); }

  // The library's own workloads test the node. An instance on disk costs as
  // much as a node does. docs/benchmarks.md has the resulting share.
  uint64_t ActionsPerRunOfCalls() const override {
    if (workloads_.size() > 1) return 0;
    return workloads_.front().open == nullptr ? 200 : 1'000;
  }

  std::vector<std::string> Unchecked(
      const SubjectSettings& settings) const override {
    std::vector<std::string> names = settings.ignore;
    for (const invariants::Invariant& row : invariants::All()) {
      if (!invariants::WhyNotForNode(row.name).empty())
        names.emplace_back(row.name);
    }
    return names;
  }

  raft::Result<void> Check(const Cluster& cluster) const override {
    const Setup& setup = cluster.setup;
    const SubjectSettings& settings = cluster.settings;
    if (setup.drive != static_cast<uint64_t>(Drive::kNode)) {
      return raft::Fail(raft::ErrorCode::kBadConfig,
                        "raft::Node runs only with drive=node");
    }
    for (const SetupField& field : SetupFields()) {
      if (IsOfTheNode(field) || setup.*field.member == 0) continue;
      return raft::Fail(
          raft::ErrorCode::kBadConfig,
          "raft::Node runs only without " + std::string(field.name));
    }
    if (settings.black_box || !settings.without.empty() ||
        !settings.with.empty()) {
      return raft::Fail(
          raft::ErrorCode::kBadConfig,
          "a run of raft::Node has all its faults and invariants; "
          "remove without, with and black_box");
    }
    return ValidateForSubject(setup);
  }

  raft::Result<Cluster> DrawFreely(const SubjectSettings& base,
                                   std::span<const std::string> pinned,
                                   Random& random) const override {
    if (base.calls_only) return CallsCluster(base, random.Next());
    const std::vector<std::string> chosen = ChosenSettings(pinned);
    const uint64_t seed = random.Next();
    // The caller reports an invalid assignment when it applies it.
    Cluster cluster = {ForTheNode(DrawSetup(seed, chosen).value_or(Setup())),
                       base};
    if (cluster.setup.max_skew == 1 && !kDefaults.IsDrawn(seed))
      cluster.setup.lease_margin = 0;  // The node raises it.
    ScaleSetup(sizes, chosen, cluster.setup);
    auto& options = cluster.settings.options;
    for (const SettingsRow& row : SettingsRows()) {
      const uint64_t value = row.Draw(seed, runs::kNode);
      options.emplace_back(row.name,
                           row.TextOf(Scaled(value, row.scale, sizes)));
    }
    if (workloads_.size() > 1)
      options.emplace_back(kWorkloadOption, DrawWorkload(seed).name);
    return cluster;
  }

  World Start(const Cluster& wanted) override {
    Cluster cluster = wanted;
    if (auto valid = Normalize(cluster); !valid) Fail(valid.error());
    const auto live =
        std::make_shared<LiveCluster>(WorkloadOf(cluster), cluster);
    live->filter = ViolationFilter(Unchecked(cluster.settings));
    live->backend = this;
    live->undecided = undecided_;
    if (const auto& invalid = error()) {
      live->run.events.Violate(kBackendError, "error", "{}", invalid->Text());
    }
    live->run.logger = logger;
    World world = ClusterHost::Begin(live);
    if (!cluster.settings.calls_only) SetProperties(world, properties);
    return world;
  }

  World WithoutStart(const Cluster& cluster) override {
    static const Workload none;
    const auto live = std::make_shared<LiveCluster>(none, cluster);
    live->filter = ViolationFilter(Unchecked(cluster.settings));
    live->run.events.End();
    return ClusterHost::Begin(live);
  }

  NoEffect IneffectiveSettings(const Cluster& cluster) const override {
    const Settings settings = SettingsOf(cluster);
    NoEffect ineffective;
    if (settings.damage != 0 &&
        !SurvivesDamage(settings, WorkloadOf(cluster))) {
      ineffective["damage"] =
          "it needs detects_lost_tail=1 and the library's log";
    }
    if (settings.preemption != 0 && !MayPreempt(WorkloadOf(cluster)))
      ineffective["preemption"] = "it needs the library's log";
    if (settings.volatile_logs != 0 && !HasVolatileLogs(WorkloadOf(cluster))) {
      ineffective["volatile_logs"] =
          "it needs a built-in workload in memory, and the default limits on "
          "commands and snapshots";
    }
    return ineffective;
  }

  std::vector<std::string> Doubts() const override {
    const Workload& workload = workloads_.front();
    if (workload.real_folders && MostImagesWereDiscarded()) {
      return {
          "most crash images were discarded, because the folder kept changing. "
          "Let the store's own threads pause between its calls"};
    }
    if (!workload.real_folders || workload.open == nullptr ||
        workload.may_skip_power_cuts) {
      return {};
    }
    try {
      if (CanCutPowerInRealFolders()) return {};
    } catch (const std::system_error&) {
      return {};  // The first run reports that the folder cannot be used.
    }
    return {WhyNoPowerCuts(ReportsUnwrittenPages, "Workload")};
  }

  bool Lacks(std::string_view invariant) const override {
    return std::ranges::all_of(workloads_, [&](const Workload& one) {
      return (invariant == kWorkloadCheck && one.check == nullptr) ||
             (invariant == "linearizability" && one.model.model == nullptr);
    });
  }

 private:
  const Workload& DrawWorkload(uint64_t seed) const {
    Random random = KeyedRandom(seed, kWorkloadOption);
    const size_t on_disk = workloads_.back().open != nullptr ? 1 : 0;
    if (on_disk != 0 && random.Below(kOnDiskOneIn) == 0)
      return workloads_.back();
    return workloads_[random.Below(workloads_.size() - on_disk)];
  }

  // A user's state machine needs its restarts, and so do small limits in bytes.
  const Workload& WorkloadOf(const Cluster& cluster) const {
    size_t chosen = 0;
    for (const auto& [option, name] : cluster.settings.options) {
      if (option != kWorkloadOption) continue;
      const auto found = std::ranges::find(workloads_, name, &Workload::name);
      if (found != workloads_.end()) chosen = found - workloads_.begin();
    }
    const Settings settings = SettingsOf(cluster);
    const bool is_volatile =
        settings.volatile_logs != 0 && workloads_.size() > 1 &&
        workloads_[chosen].open == nullptr && !WithRaisedLimits(settings);
    return (is_volatile ? volatile_workloads_ : workloads_)[chosen];
  }

  const std::vector<Workload> workloads_;
  std::vector<Workload> volatile_workloads_;
  uint64_t* const undecided_;
};

}  // namespace

raft::Result<std::shared_ptr<Backend>> OpenNodeBackend(
    std::vector<Workload> workloads, uint64_t* undecided) {
  Backend::Info info = {.name = "raft::Node with " + workloads.front().name};
  for (const SettingsRow& row : SettingsRows())
    info.options.push_back(Option::Of(row));
  Option names = {
      .name = std::string(kWorkloadOption),
      .values = {},
      .help =
          "`kv_server`: clients retry, with sessions. `eviction`: the store "
          "keeps only 2 sessions. `on_disk`, in 1 run of 4: `kv_server` with "
          "its [state on disk](state-on-disk.md)."};
  for (const Workload& workload : workloads) {
    if ((workload.make == nullptr && workload.open == nullptr) ||
        workload.command == nullptr ||
        (workload.model.model == nullptr) !=
            (workload.model.translate == nullptr)) {
      return raft::Fail(raft::ErrorCode::kBadConfig,
                        "a workload needs `make` and `command`, or `open` in "
                        "place of `make`, and its "
                        "`model` needs both of its fields or neither");
    }
    if (HasPreviousRelease(workload) &&
        (workload.open == nullptr) != (workload.open_previous == nullptr)) {
      return raft::Fail(raft::ErrorCode::kBadConfig,
                        "a workload with a previous release needs both `open` "
                        "and `open_previous`, or neither");
    }
    if (auto valid = Validate(workload.properties); !valid)
      return std::unexpected(valid.error());
    names.values.push_back({.text = workload.name});
  }
  if (workloads.size() > 1) info.options.push_back(std::move(names));
  return std::make_shared<NodeBackend>(std::move(info), std::move(workloads),
                                       undecided);
}

Cluster SeededNodeCluster(const Backend& backend, Random& random) {
  Cluster cluster = SeededCluster(backend.info().options, random);
  cluster.setup = ForTheNode(cluster.setup);
  return cluster;
}

}  // namespace harness::node_sim
