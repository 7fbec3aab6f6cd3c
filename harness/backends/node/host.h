// NodeHost: the machine of one simulated node. It keeps the disk, starts and
// ends processes, runs their workers, and injects faults.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/action/action.h"
#include "harness/backends/node/calls.h"
#include "harness/backends/node/checks/bounds.h"
#include "harness/backends/node/checks/call_results.h"
#include "harness/backends/node/checks/checked_machine.h"
#include "harness/backends/node/checks/core_probe.h"
#include "harness/backends/node/checks/fact_observer.h"
#include "harness/backends/node/checks/failed_reads.h"
#include "harness/backends/node/checks/message_queue.h"
#include "harness/backends/node/checks/node_goals.h"
#include "harness/backends/node/checks/read_checks.h"
#include "harness/backends/node/checks/snapshot_limits.h"
#include "harness/backends/node/checks/snapshot_outcomes.h"
#include "harness/backends/node/checks/stored_state.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/process.h"
#include "harness/backends/node/run_state.h"
#include "harness/backends/node/sim_executor.h"
#include "harness/backends/node/storage_damage.h"
#include "harness/backends/node/workload_files.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/types.h"

namespace harness::node_sim {

class NodeHost {
 public:
  using All = std::vector<std::unique_ptr<NodeHost>>;  // By id - 1.

  // The references outlive it.
  NodeHost(RunState& run, const All& hosts, raft::NodeId id)
      : run_(run), hosts_(hosts), id_(id), chunks_(run.events) {}

  // Runs `work` with this node, and checks the outcome. `work` calls some of
  // the functions below, and returns false for a no-op.
  bool Handle(const std::function<bool()>& work);

  // `fault`, if not 0, selects a file operation of the start and what happens.
  void Start(uint64_t fault);
  void Heal();
  bool Act(const Action& action);
  // REQUIRES for both: the node is up.
  void Deliver(size_t number);
  void Send(const Action& action, const Call& call);
  // A hash of which unreported snapshots of this node have arrived.
  uint64_t ArrivedShipments() const;
  // See Host.
  raft::StateMachine* machine() const {
    return life_ == nullptr ? nullptr : life_->machine.inner();
  }
  std::vector<std::string> Pending() const;
  uint64_t TimeoutIfReading() const;
  void AddFileSites(FileSiteCounts& sites) const {
    disk_.faults().sites().AddTo(sites);
  }
  bool LacksSpace() const {
    return disk_.LacksSpace(run_.settings.reserve_bytes);
  }
  CallCounts CountCalls() const {
    return life_ == nullptr ? CallCounts() : life_->calls.Count();
  }

 private:
  // A process and its observers. Destroying it is a crash.
  struct Life {
    Life(NodeHost& host, uint64_t seed);
    ~Life();

    const Settings settings;  // With raised limits in the liveness phase.
    std::unique_ptr<Process> process;
    CheckedMachine machine;
    ReadChecks watcher;
    NodeGoals goals;
    FactObserver facts;
    CoreProbe probe;
    CallResults results;
    Calls calls;
    SnapshotLimits snapshots;
    SnapshotOutcomes snapshot_outcomes;
    Bounds bounds;
    MessageQueue messages;
    FailedReads failed_reads;
    // Selects the bit that is flipped in the next chunk that arrives.
    std::optional<uint64_t> chunk_damage;
    bool reports_false_loss = false;  // Of the next shipment that arrives.
    raft::Index applied = 0;  // As the core knew it after its last round.
    // For how many more ticks each worker does not run.
    std::array<uint64_t, kWorkers.size()> stalls = {};
    bool is_stopping = false;  // The application has called Stop.
    bool stepped = true;       // The loop has run since the last inspection.
    bool paused = false;  // The timer does not fire while the loop is stalled.
    bool ticked = false;  // The timer has fired since the loop was last idle.
    // The snapshots whose end the transport has not reported yet.
    struct Shipment {
      size_t packet = 0;
      uint64_t sent_tick = 0;
    };
    std::vector<Shipment> shipments;
  };

  // host.cc
  bool CanRun(WorkerId worker) const;
  bool Run(WorkerId worker);
  bool DoWork(const Action& action);
  void Interrupt(WorkerId by, const std::string& place) noexcept;
  void Tick(uint64_t ticks);
  bool DoTicks(const Action& action);
  bool Receive(const Packet& packet);
  bool Offer(const Packet& packet);
  bool Change(const Action& action);
  void CountChunk(const raft::Message& sent);
  void Flush();
  void Transmit(const raft::Message& message, size_t packet);
  bool ReportShipments(raft::NodeId lost_to);
  // host_calls.cc
  bool DoCall(const Action& action);
  bool CanWait() const;
  // The liveness phase needs calls that outlast a round trip.
  bool MayBlock() const { return !run_.healed && CanWait(); }
  void RunForCaller(const std::function<bool()>& done);
  // host_start.cc
  void Found();
  void FoundOwnLog(const raft::durable::DiskBirth& birth);
  Process::OpenLog OwnLog();
  // host_faults.cc
  bool Inject(const Action& action);
  bool RestartVolatileCopy();
  bool AimAtSite(const Action& action);
  bool TestOlderCopy(uint64_t sevenths);
  bool Damage(NodeFault fault, uint64_t file);
  Process* PeerProcess(raft::NodeId first) const;
  bool Stall(std::span<const WorkerId> workers, uint64_t ticks);
  void CountRestart(raft::Index loaded, raft::Index newest);
  void Drain(std::optional<WorkerId> skipped = std::nullopt);
  void Inspect();
  void InspectIdle();
  bool MayHaveStopped() const;
  bool OwnLogMayThrow();
  void ExpectNoException();
  void InspectFailure();
  void Exit();
  void Crash(std::optional<uint64_t> power_cut);

  RunState& run_;
  const All& hosts_;
  const raft::NodeId id_;
  NodeDisk disk_;
  WorkloadFiles files_{run_.workload, disk_};
  StoredState stored_{run_, id_, disk_, files_};
  StorageDamage damage_{run_, id_, disk_};
  raft::durable::DiskBirth birth_;  // Of a volatile log.
  MachineFaults machine_faults_;
  ChunkGoals chunks_;
  uint64_t next_offset_ = 0;              // In its last reply to a chunk.
  std::optional<SimFileSystem> backup_;   // From the last start.
  std::optional<size_t> last_heartbeat_;  // The last packet of one to it.
  uint64_t attempts_ = 0;                 // To start.
  uint64_t starts_ = 0;
  uint64_t power_cut_ = 0;  // The choice for an injected power cut.
  bool unsynced_ = false;   // The process has ended without a power cut.
  bool killed_ = false;     // The same, and it was killed.
  std::unique_ptr<Life> life_;
};

}  // namespace harness::node_sim
