// ClusterHost: what happens on a node that is a raft::Node with its DiskLog.
// docs/node-simulation.md describes its actions and faults.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/backend/backend.h"
#include "harness/action/crash/heartbeat.h"
#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/backends/node/calls_only/call_runner.h"
#include "harness/backends/node/host.h"
#include "harness/backends/node/run_state.h"
#include "harness/backends/node/workload.h"

namespace harness::node_sim {

// The running nodes of one world, and of its copies.
struct LiveCluster {
  // `workload` outlives it.
  LiveCluster(const Workload& workload, const Cluster& wanted)
      : cluster(wanted), run(workload, wanted) {}
  // The world may be gone when the nodes end.
  ~LiveCluster() {
    run.events.End();
    stopping.emplace();
  }

  // Returns the run's violation. A failure of the harness's own file operations
  // replaces it by an error of the backend.
  std::optional<invariants::Violation> Verdict();

  std::optional<InTestedCode> stopping;  // First, so that it ends last.
  Backend* backend = nullptr;
  Cluster cluster;
  RunState run;
  NodeHost::All hosts;
  std::unique_ptr<CallRunner> calls;  // If it is set, no host starts.
  std::vector<Action> actions;        // All so far.
  ViolationFilter filter;             // Before the first action.
  uint64_t* undecided = nullptr;      // Counts histories, if not null.
};

// Running nodes cannot be copied. When a copy of a world continues after they
// have moved on, it starts new ones and repeats its actions.
class ClusterHost final : public WorkloadHost {
 public:
  // Starts the nodes, unless `live` has a violation already.
  static World Begin(const std::shared_ptr<LiveCluster>& live);

  std::shared_ptr<Host> Clone() const override {
    return std::make_shared<ClusterHost>(*this);
  }
  std::optional<invariants::Violation> Finish(World& world) override;
  void Fit(const World& world, Action& action) const override;
  bool IsSwitchedOn(const Action& action) const override;
  raft::Entry Shown(const raft::Entry& entry) const override;
  invariants::Mechanisms mechanisms(const World& world) const override {
    return CommonMechanisms(world.setup(), world.capabilities) |
           MechanismsOf(live_->run.settings, live_->run.workload);
  }
  std::vector<std::string> Inputs() const override;
  void KeepFatalInputs(std::vector<std::string> inputs) override;
  std::string_view fatal_request() const override { return fatal_request_; }
  uint64_t drawn() const override;
  std::vector<Action> DrawActions(uint64_t steps,
                                  Random& random) const override;
  std::vector<CallsRun> AsCalls() const override;
  uint64_t AddRequest(std::string_view bytes) override;
  std::string ResponseTo(uint64_t command) const override;
  raft::StateMachine* MachineOf(raft::NodeId id) const override {
    return live_->hosts[id - 1]->machine();
  }
  std::vector<std::string> Pending(raft::NodeId id) const override {
    return live_->hosts[id - 1]->Pending();
  }
  uint64_t TimeoutIfReading(raft::NodeId id) const override {
    return live_->hosts[id - 1]->TimeoutIfReading();
  }
  CallCounts CountCalls(raft::NodeId id) const override {
    return live_->hosts[id - 1]->CountCalls();
  }
  bool LacksPublishedId(raft::NodeId id) const override;
  bool LacksSpace(raft::NodeId id) const override {
    return live_->hosts[id - 1]->LacksSpace();
  }
  bool MayRepeat(uint64_t command) const override;
  const ReturnedResults* results() const override;
  ChunkCounts chunks() const override { return chunks_; }
  const raft::ConfState* promised_members() const override {
    return promised_members_.get();
  }
  bool RefusesOnFullDisks() const override;
  FileSiteCounts file_sites() const override;
  // REQUIRES: no other copy of the world has continued.
  void AddStateTo(raft::Fingerprint& hash) const override;
  uint64_t OriginOf(const raft::Message& label) const override {
    return live_->run.packets[label.vote].origin;
  }
  raft::MessageKind KindOf(const raft::Message& label) const override {
    return raft::KindOf(live_->run.packets[label.vote].message);
  }
  // What a reply to a chunk asks for.
  std::string TextOf(const raft::Message& label) const override;
  std::span<const uint64_t> commands() const override {
    return std::span(live_->run.ledger.list()).first(commands_);
  }

  // For the interpreter: see NodeActions.
  static bool MayTake(const World& /*world*/, const Action& /*action*/) {
    return true;
  }
  void Deliver(World& world, const Action& action, const raft::Message& label);
  static void Dropped(World& world, const Action& action);
  bool HealOwnFaults(World& world, const Action& action);
  bool SendCall(World& world, const Action& action, const Call& call);
  bool DoOnNode(World& world, const Action& action);

 private:
  bool Do(World& world, const Action& action) override;
  bool MakeCall(const Action& action);
  void Enter(World& world);
  void Rewind(World& world);
  // Calls `work` with the node's NodeHost, and adds `input` to the node's
  // history.
  template <typename Work>
  bool On(raft::NodeId id, uint64_t input, const Work& work);

  std::shared_ptr<LiveCluster> live_;
  // How many of the cluster's actions and commands this world has had.
  size_t actions_ = 0;
  size_t commands_ = 0;
  ChunkCounts chunks_;
  std::shared_ptr<const raft::ConfState> promised_members_;
  std::vector<std::string> fatal_inputs_;
  std::string fatal_request_;
};

}  // namespace harness::node_sim
