#include "harness/node_sim/backend/node_subject.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "harness/node_sim/backend/host.h"
#include "harness/node_sim/backend/run_state.h"
#include "harness/node_sim/backend/settings.h"
#include "harness/node_sim/checks/history_check.h"
#include "harness/run/draw_setup.h"
#include "harness/strategy/random.h"
#include "harness/subject/protocol/protocol.h"
#include "harness/world/setup.h"
#include "invariants/goal_needs.h"
#include "raft/base/error.h"

namespace harness::node_sim {
namespace {

using subject::Capability;
using subject::Request;

constexpr std::string_view kWorkloadOption = "workload";

class NodeSubject final : public subject::Subject {
 public:
  NodeSubject(std::vector<Workload> workloads, uint64_t* undecided)
      : workloads_(std::move(workloads)), undecided_(undecided) {}

  raft::Result<subject::Hello> Greet() override {
    subject::Hello hello = {
        .name = "raft::Node with " + workloads_.front().name,
        .can = {},
        .network = subject::NetworkKind::kDatagrams,
        .options = SettingsOptions()};
    for (const Capability one :
         {Capability::kLog, Capability::kRead, Capability::kChange,
          Capability::kLearners, Capability::kTransfer, Capability::kActions}) {
      hello.can.Add(one);
    }
    subject::Option names = {.name = std::string(kWorkloadOption),
                             .values = {}};
    for (const Workload& workload : workloads_) {
      if (workload.make == nullptr || workload.command == nullptr ||
          (workload.model.model == nullptr) !=
              (workload.model.translate == nullptr)) {
        return raft::Fail(raft::ErrorCode::kBadConfig,
                          "a workload needs `make` and `command`, and its "
                          "`model` needs both of its fields or neither");
      }
      names.values.push_back({.text = workload.name});
    }
    if (workloads_.size() > 1) hello.options.push_back(std::move(names));
    return hello;
  }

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
    setup.spares = std::min<uint64_t>(setup.spares + setup.learners, 2);
    setup.learners = 0;
    setup.threads = 0;
    setup.v1_changes = 0;
    setup.disable_conf_change_validation = 0;
    setup.slow_reads = 0;
    setup.direct_storage = 0;
    setup.sessions_kept = 0;
    setup.extended_checks = 0;
    setup.keys = kVariants;
  }

  raft::Result<subject::Reply> Send(const Request& request) override {
    if (request.kind == Request::Kind::kBegin) return Begin(*request.cluster);
    if (request.kind == Request::Kind::kEnd && request.node == 1 &&
        run_->workload.model.model != nullptr) {
      try {
        if (!CheckHistory(*run_) && undecided_ != nullptr) ++*undecided_;
      } catch (const std::exception& exception) {
        run_->events.Panic(exception.what());
      }
      if (run_->events.violated()) {
        return subject::Reply{.events = run_->events.Take()};
      }
    }
    return hosts_.at(request.node - 1)->Handle(request);
  }

  std::vector<std::string> Inputs() const override {
    if (run_ == nullptr) return {};
    return run_->operations.Store();
  }

  invariants::Mechanisms OwnMechanisms() const override {
    if (run_ == nullptr) return 0;
    return MechanismsOf(run_->settings, run_->workload.retries);
  }

 private:
  // The `key` of a client's action selects one of so many draws.
  static constexpr uint64_t kVariants = 16;

  raft::Result<subject::Reply> Begin(const subject::Cluster& cluster) {
    const Setup& setup = cluster.setup;
    if (setup.drive != static_cast<uint64_t>(Drive::kNode) ||
        setup.learners + setup.threads + setup.v1_changes + setup.reuse_ids +
                setup.slow_reads + setup.direct_storage + setup.sessions_kept +
                setup.extended_checks + setup.disable_conf_change_validation !=
            0) {
      return raft::Fail(
          raft::ErrorCode::kBadConfig,
          "raft::Node runs only with drive=node, and without learners, "
          "threads, v1_changes, reuse_ids, slow_reads, direct_storage, "
          "sessions_kept, extended_checks and disable_conf_change_validation");
    }
    const Workload* workload = &workloads_.front();
    for (const auto& [option, name] : cluster.settings.options) {
      if (option != kWorkloadOption) continue;
      workload = &*std::ranges::find(workloads_, name, &Workload::name);
    }
    hosts_.clear();
    run_ = std::make_unique<RunState>(*workload, cluster);
    for (raft::NodeId id = 1; id <= setup.total(); ++id) {
      hosts_.push_back(std::make_unique<Host>(*run_, hosts_, id));
    }
    return subject::Reply();
  }

  const std::vector<Workload> workloads_;
  uint64_t* const undecided_;
  std::unique_ptr<RunState> run_;
  Host::All hosts_;
};

}  // namespace

std::unique_ptr<subject::Subject> MakeNodeSubject(
    std::vector<Workload> workloads, uint64_t* undecided) {
  return std::make_unique<NodeSubject>(std::move(workloads), undecided);
}

}  // namespace harness::node_sim
