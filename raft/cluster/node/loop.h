// Loop: all that a Node does in its loop thread. It owns the driver.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/mutex.h"
#include "raft/cluster/node/applier.h"
#include "raft/cluster/node/deferred_commits.h"
#include "raft/cluster/node/glance.h"
#include "raft/cluster/node/identity_keeper.h"
#include "raft/cluster/node/log_sizes.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/loop/apply_pipeline.h"
#include "raft/cluster/node/loop/campaign_timer.h"
#include "raft/cluster/node/loop/change_completion.h"
#include "raft/cluster/node/loop/change_gate.h"
#include "raft/cluster/node/loop/disk_health.h"
#include "raft/cluster/node/loop/divergence_watch.h"
#include "raft/cluster/node/loop/forwarding.h"
#include "raft/cluster/node/loop/leader_watch.h"
#include "raft/cluster/node/loop/leadership_transfers.h"
#include "raft/cluster/node/loop/loop_context.h"
#include "raft/cluster/node/loop/read_queue.h"
#include "raft/cluster/node/loop/replication_watch.h"
#include "raft/cluster/node/loop/snapshot_schedule.h"
#include "raft/cluster/node/loop/term_bound.h"
#include "raft/cluster/node/loop/vote_filter.h"
#include "raft/cluster/node/loop_state.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/node/open_calls.h"
#include "raft/cluster/node/proposal_batcher.h"
#include "raft/cluster/node/reply.h"
#include "raft/cluster/node/save_picture.h"
#include "raft/cluster/node/snapshot_receiver.h"
#include "raft/cluster/node/snapshot_sender.h"
#include "raft/cluster/node/workers.h"
#include "raft/cluster/state_machine.h"
#include "raft/driver.h"
#include "raft/raw_node.h"
#include "raft/transport/transport.h"
#include "raft/types.h"

namespace raft {

// Everything here is called in the loop thread, except GetGlance and batcher.
// After the end (Stop, or a failure) every call is refused and nothing else
// happens.
class Loop : private Effects {
 public:
  // Without `identity`, which outlives it, the loop exchanges no ids. Without
  // `peers`, it reports no bytes in transit.
  Loop(const NodeOptions& options, Driver driver, LogStore& log,
       Transport& transport, StateMachine& machine, Workers workers,
       IdentityKeeper* identity = nullptr, DurableStart durable = {},
       const PeerTransport* peers = nullptr);

  // Restores the newest snapshot. Until then nothing is written, sent or
  // applied, whatever else is called.
  void Begin();
  // Ends all calls.
  void Stop();
  // Ends the node after an exception, without using the driver again.
  void Abort(const Error& error);
  // Called in the apply thread: the state machine is not used again.
  void MachineThrew(const Error& error) { apply_.applier().SetFailure(error); }
  // Does what there is to do after something has happened.
  void Work();

  // `missed` have passed before, of which nobody was told.
  void Tick(uint64_t missed = 0);
  void Deliver(Message&& message);
  void Unreachable(NodeId id);
  void SnapshotEnded(NodeId id, bool arrived);
  void Written(const Result<size_t>& writes);

  // The calls of Node, each with its deadline in ticks from now.
  void Propose(Payload data, bool idempotent, uint64_t ticks, Reply reply);
  void Change(const ConfChangeV2& change, ChangeWaivers waivers, uint64_t ticks,
              Reply reply);
  void Read(std::string question, uint64_t ticks, Reply reply);
  void ReadLocally(std::string question, uint64_t ticks, Reply reply);
  void Transfer(NodeId to, uint64_t ticks, Reply reply);
  void Capture(std::shared_ptr<PictureAt> state, uint64_t ticks, Reply reply);
  void TakeSnapshot(uint64_t ticks, Reply reply);
  void AwaitLeader(std::shared_ptr<NodeId> leader, uint64_t ticks, Reply reply);
  Result<Status> GetStatus() const;

  Glance GetGlance() const;
  ProposalBatcher& batcher() { return batcher_; }
  // Proposes the waiting batch if it is due, or `early`.
  void RunBatch(bool early);

 private:
  Result<void> Write(const SnapshotPtr& snapshot,
                     std::span<const Entry> entries,
                     const HardState* hard_state, bool waits) override;
  void Send(Message&& message) override;
  // The apply thread does.
  void Apply(const Entry& /*entry*/) override {}
  bool Accepts(const Entry& entry, const ConfChangeV2& change) override {
    return apply_.Accepts(entry, change);
  }
  void ChangeFailed(const Entry& /*entry*/, const Error& error) override {
    apply_.ChangeFailed(error);
  }
  void Install(const Snapshot& snapshot) override;
  void Read(const Payload& context) override { reads_.OnConfirmed(context); }

  const Raft& core() const { return driver_.node().core(); }
  // Returns the driver, after the watcher knows what it is for.
  Driver& DriverFor(DriverInput input, const Message* message = nullptr);
  void End(const std::string& why);
  void Halt(const Error& error);
  void TickHealthAndPromise();
  void Publish();
  bool WouldPileUp(const Message& message) const;
  void TakeForCore(Message&& message);
  void TakeHeartbeatResponse(Message& response);
  void TakeForwarded(const Message& message);
  void AppendForwarded(const Message& message);
  Result<void> Step(Message&& message);
  // loop_calls.cc
  CallId Open(uint64_t ticks, Reply reply);
  void RequestChange(const ChangeGate::Request& request, const Entry& entry);
  void ProposeChange(ChangeGate::Request request, const Entry& entry);
  void Await(ForwardedCalls::Attempt attempt, ChangeWaivers waivers = {});
  Answer RefusalOf(const Error& error) const;
  Result<void> Admit(const Payload& command);
  LogLoad Load(uint64_t command_bytes) const;
  // loop_effects.cc
  void SendOrDefer(Message&& message);
  void AddToHeartbeatResponse(Message& response) const;
  void FinishBatch(const Batch& batch);
  Result<void> StoreRaisedCommit();
  void RestoreAtStart(const SnapshotPtr& snapshot);
  void Restore(const SnapshotPtr& snapshot, SnapshotFilePtr file);
  void OnSaved(const Result<SavedSnapshot>& saved);
  TransferContext MakeTransferContext();
  // Members of etcd take none, and only a node without ids admits those.
  bool PeersTakeChunks() const { return options_.identity != IdentityMode::kOff; }
  bool AllowsLargeSnapshots() const;
  uint64_t SnapshotDataPerMessage() const;
  // loop_identity.cc
  bool ShowsLostData(const Message& message);
  void SaveIdentity();
  void PublishIds();
  Result<void> ApplyToIdentity(const Batch& batch);

  const NodeOptions& options_;
  const DurableStart durable_;
  Driver driver_;
  LogStore& log_;
  Transport& transport_;
  StateMachine& machine_;
  Workers workers_;
  const uint64_t snapshot_message_bytes_max_;  // Of the transport.
  IdentityKeeper no_identity_;
  IdentityKeeper& identity_;
  EntryId publishing_;  // The last entry with ids that this node proposed.

  bool begun_ = false;
  bool ended_ = false;
  bool failure_reported_ = false;
  uint64_t now_ = 0;  // In ticks.
  OpenCalls calls_;
  ProposalBatcher batcher_;
  DeferredCommits commits_{transport_};

  const uint64_t life_ = options_.executor->Random();  // Names this run.
  uint64_t old_changes_ = 0;  // How many were proposed.
  const LoopContext context_{.options = options_,
                             .driver = driver_,
                             .log = log_,
                             .workers = workers_,
                             .calls = calls_,
                             .stopped = ended_,
                             .now = now_,
                             .halt = std::bind_front(&Loop::Halt, this),
                             .durable = durable_};
  ApplyPipeline apply_{context_, machine_, identity_,
                       std::bind_front(&Loop::FinishBatch, this)};
  SnapshotSchedule snapshots_{context_, apply_,
                              std::bind_front(&Loop::OnSaved, this)};
  Forwarding forwarding_{context_, transport_, life_,
                         std::bind_front(&Loop::Admit, this)};
  ReadQueue reads_{options_,       driver_,          calls_,
                   apply_.queue(), apply_.applier(), life_};
  DiskHealth health_{options_, driver_.node(), log_, context_.peers};
  ReplicationWatch replication_;
  CampaignTimer campaign_timer_{driver_.node()};
  VoteFilter vote_filter_{driver_.node().core()};
  LeaderWatch leader_watch_{context_};
  TermBound term_bound_{context_, identity_};
  DivergenceWatch divergence_{context_, transport_, apply_.digests()};
  LeadershipTransfers transfers_{context_, health_};
  ChangeGate changes_;
  ChangeCompletion completion_{context_, apply_, transport_};

  LogSizes unapplied_sizes_;  // Of written entries that are not applied.
  uint64_t proposed_bytes_ = 0;  // Admitted in this round, and not written yet.
  SnapshotStore* const store_ = log_.StreamSnapshots();  // May be null.
  SnapshotSender sender_{MakeTransferContext(), SnapshotDataPerMessage()};
  SnapshotReceiver receiver_{MakeTransferContext()};
  std::string complaint_;
  std::optional<Error> write_failure_;

  mutable Mutex glance_mutex_{"the published Glance"};
  Glance glance_;  // Under glance_mutex_.
};

}  // namespace raft
