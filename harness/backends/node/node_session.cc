#include "harness/backends/node/node_session.h"

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "harness/action/backend/draw_setup.h"
#include "harness/backends/node/node_backend.h"
#include "harness/backends/node/settings.h"
#include "harness/backends/subject/rules.h"
#include "harness/world/setup.h"

namespace harness::node_sim {
namespace {

using subject::Capability;

constexpr std::string_view kWorkloadOption = "workload";

// The settings that only the core's backend has.
constexpr auto kCoreOnly = std::to_array<uint64_t Setup::*>(
    {&Setup::threads, &Setup::v1_changes, &Setup::reuse_ids, &Setup::slow_reads,
     &Setup::direct_storage, &Setup::sessions_kept,
     &Setup::disable_conf_change_validation});

class NodeSession final : public subject::Session {
 public:
  NodeSession(subject::Hello hello, std::vector<Workload> workloads,
              uint64_t* undecided, bool combines = true)
      : Session(std::move(hello)),
        workloads_(std::move(workloads)),
        undecided_(undecided),
        combines_(combines) {}

  // Draws the cluster as for the other I/O modes, without what Node lacks.
  void Draw(Random& random, std::span<const std::string> pinned,
            subject::Cluster& cluster) const override {
    std::vector<std::string> chosen;
    for (const SetupField& field : SetupFields()) {
      for (const std::string& assignment : pinned) {
        if (field.member != &Setup::drive &&
            assignment.substr(0, assignment.find('=')) == field.name) {
          chosen.push_back(assignment);
        }
      }
    }
    // The caller reports an invalid assignment when it applies `pinned`.
    Setup& setup = cluster.setup;
    setup = DrawSetup(random, chosen).value_or(setup);
    setup.drive = static_cast<uint64_t>(Drive::kNode);
    setup.spares =
        std::min(setup.spares, 2 - std::min<uint64_t>(setup.learners, 2));
    for (const auto field : kCoreOnly) setup.*field = 0;
    setup.keys = kVariants;
    // A generator of its own leaves the run's other draws as they are.
    if (!combines_) return;
    Random seeds = random;
    Setup standard = setup;
    if (CombineOptions(Random(seeds.Next()), cluster)) {
      standard = WithRecommendedConfig(setup);
    } else if (setup.max_skew == 1) {
      standard.lease_margin = raft::Config().lease_margin;
    }
    for (const std::string& one : chosen) (void)Set(standard, one);
    if (ValidateForSubject(standard) && InsideAtlas(standard)) setup = standard;
    if (workloads_.size() > 1 && hello().options.back().undrawn > 0 &&
        Random(seeds.Next()).Below(kOnDiskOneIn) == 0) {
      cluster.settings.options.back().second = workloads_.back().name;
    }
  }

  World Make(const Setup& setup, const SubjectSettings& settings) override {
    subject::Cluster cluster = {setup, settings};
    if (auto valid = CheckCluster(hello(), cluster); !valid)
      Fail(valid.error());
    const Workload* workload = &workloads_.front();
    for (const auto& [option, name] : cluster.settings.options) {
      if (option != kWorkloadOption || error()) continue;
      workload = &*std::ranges::find(workloads_, name, &Workload::name);
    }
    last_ = std::make_shared<LiveCluster>(*workload, cluster);
    last_->liveness_rounds = liveness_rounds();
    last_->undecided = undecided_;
    if (const auto& invalid = error()) {
      last_->run.events.Violate(subject::kSubjectError, "error", "{}",
                                invalid->Text());
    }
    return NodeBackend::Begin(last_);
  }

  std::vector<std::string> Inputs() const override {
    if (last_ == nullptr) return {};
    return last_->run.operations.Store();
  }

  invariants::Mechanisms OwnMechanisms() const override {
    if (last_ == nullptr) return 0;
    return MechanismsOf(last_->run.settings, last_->run.workload);
  }

 private:
  // The `key` of a client's action selects one of so many draws.
  static constexpr uint64_t kVariants = 16;
  static constexpr uint64_t kOnDiskOneIn = 8;  // Of the runs.

  const std::vector<Workload> workloads_;
  uint64_t* const undecided_;
  const bool combines_;
  std::shared_ptr<LiveCluster> last_;
};

}  // namespace

raft::Result<void> CheckCluster(const subject::Hello& hello,
                                subject::Cluster& cluster) {
  const Setup& setup = cluster.setup;
  const SubjectSettings& settings = cluster.settings;
  if (setup.drive != static_cast<uint64_t>(Drive::kNode) ||
      std::ranges::any_of(kCoreOnly,
                          [&](auto field) { return setup.*field != 0; })) {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        "raft::Node runs only with drive=node, and without threads, "
        "v1_changes, reuse_ids, slow_reads, direct_storage, sessions_kept and "
        "disable_conf_change_validation");
  }
  if (settings.black_box || !settings.without.empty() ||
      !settings.ignore.empty() || !settings.with.empty()) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "a run of raft::Node has all its faults and invariants; "
                      "remove without, ignore, with and black_box");
  }
  return Normalize(hello, cluster);
}

raft::Result<std::shared_ptr<subject::Session>> OpenNodeSession(
    std::vector<Workload> workloads, uint64_t* undecided) {
  subject::Hello hello = {.name = "raft::Node with " + workloads.front().name,
                          .can = {},
                          .network = subject::NetworkKind::kDatagrams,
                          .options = SettingsOptions()};
  for (const Capability one :
       {Capability::kLog, Capability::kRead, Capability::kChange,
        Capability::kLearners, Capability::kTransfer, Capability::kLibrary}) {
    hello.can.Add(one);
  }
  subject::Option names = {.name = std::string(kWorkloadOption), .values = {}};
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
    names.values.push_back({.text = workload.name});
  }
  // Stored fuzz inputs choose only among the workloads in memory.
  names.undrawn = workloads.back().open != nullptr ? 1 : 0;
  if (workloads.size() > 1) hello.options.push_back(std::move(names));
  return std::make_shared<NodeSession>(std::move(hello), std::move(workloads),
                                       undecided);
}

subject::Cluster DrawUncombinedCluster(const subject::Hello& hello,
                                       Random& random) {
  const NodeSession session(hello, {}, nullptr, /*combines=*/false);
  return subject::DrawCluster(session, {}, {}, random).value();
}

}  // namespace harness::node_sim
