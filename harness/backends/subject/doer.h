// SubjectDoer: turns actions into requests, and replies into changes of the
// world and checks of the invariants.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/host.h"
#include "harness/backends/subject/declared_faults.h"
#include "harness/backends/subject/entry_holders.h"
#include "harness/backends/subject/goal_counter.h"
#include "harness/backends/subject/guest.h"
#include "harness/backends/subject/protocol/protocol.h"
#include "harness/backends/subject/resumed_term.h"
#include "harness/backends/subject/rules.h"
#include "harness/backends/subject/subject_backend.h"
#include "harness/world/world.h"
#include "invariants/applied_indexes.h"
#include "invariants/command_ledger.h"
#include "invariants/view.h"
#include "raft/example/kv/store.h"

namespace harness::subject {

// The host of one world of guests. SubjectBackend::Start creates it.
class SubjectDoer final : public Host {
 public:
  // Begins the cluster and starts all nodes. Sets `failure` if a child process
  // dies, hangs or panics meanwhile.
  static World Begin(std::shared_ptr<SubjectBackend> backend,
                     const std::shared_ptr<const Cluster>& cluster,
                     std::string& failure);

  SubjectDoer(std::shared_ptr<SubjectBackend> backend, const Cluster& cluster);

  std::shared_ptr<Host> Clone() const override {
    return std::make_shared<SubjectDoer>(*this);
  }
  invariants::Mechanisms mechanisms(const World& world) const override;
  void Fit(const World& world, Action& action) const override;
  std::unique_ptr<StallWatch> WatchStall(const Rounds& rounds) const override;
  std::span<const uint64_t> commands() const override { return ledger_.list(); }
  void AddStateTo(raft::Fingerprint& hash) const override;
  std::vector<std::string> unchecked() const override;
  std::optional<MissingInputs> missing_inputs() const override;
  std::string TextOf(const raft::Message& message) const override;
  // The stacks of the node's threads. REQUIRES: the node is up.
  std::vector<std::string> Pending(raft::NodeId id) const override;

  // For the interpreter: see NodeActions.
  bool MayTake(const World& world, const Action& action) const;
  void Deliver(World& world, const Action& action, raft::Message message);
  void Dropped(World& world, const Action& action);
  bool HealOwnFaults(World& world, const Action& action);
  bool SendCall(World& world, const Action& action, const Call& call);
  bool DoOnNode(World& world, const Action& action);

 private:
  // doer.cc: actions. Each Do function returns false for a no-op.
  bool Do(World& world, const Action& action) override;
  bool DoTicks(World& world, const Action& action);
  bool DoChange(World& world, const Action& action);
  bool DoSync(World& world, raft::NodeId id);
  bool ReportLosses(World& world, raft::NodeId id, raft::NodeId peer);
  void FinishAction(World& world);
  void Start(World& world, raft::NodeId id);
  void Crash(World& world, raft::NodeId id, uint64_t keep);
  void Stop(World& world, raft::NodeId id, uint64_t keep);
  void ShutDown(World& world, raft::NodeId id);
  void Abort(World& world, raft::NodeId id);
  bool Connected(raft::NodeId a, raft::NodeId b) const;
  void SetConnection(World& world, raft::NodeId a, raft::NodeId b, bool up);
  void UpdateConnections(World& world);

  // replies.cc
  bool Ask(World& world, Request request);
  void AskOnce(World& world, Request request);
  std::shared_ptr<const Reply> Send(World& world, Request request);
  void Release(World& world, raft::NodeId id, bool stop_at_sync);
  void Play(World& world, Guest& guest, const Event& event);
  void Sent(World& world, raft::NodeId from, const Event& event);
  void Apply(World& world, Guest& guest, const Event& event);
  void Append(World& world, Guest& guest, uint64_t command);
  void Answer(World& world, raft::NodeId id, const Event& event);
  void Report(World& world, std::optional<invariants::Violation> violation);

  // observe.cc
  void Observe(World& world, Guest& guest, const Reply* finished);
  void ObserveLeader(const World& world, const Guest& guest,
                     const raft::ConfState& before, invariants::Step& step);
  void Check(World& world, const invariants::Step& step,
             const raft::ConfState& membership_before);

  std::shared_ptr<SubjectBackend> backend_;
  std::shared_ptr<const Rules> rules_;
  Cursor cursor_;
  bool holds_events_;  // Syncs and flushes wait for the action `sync`.
  invariants::CommandLedger ledger_;
  invariants::AppliedIndexes indexes_;
  ResumedTerm resumed_term_;
  EntryHolders holders_;
  GoalCounter goals_;
  // By position in the ledger's list: the key-value store after the command,
  // and the command's result.
  std::vector<kv::Store> stores_ = {kv::Store()};
  std::vector<kv::Outcome> outcomes_ = {kv::Outcome()};
  // By node id, sets with bit n for node n: the open connections, and those
  // that overflowed and must break.
  std::vector<uint64_t> connected_;
  std::vector<uint64_t> overflowed_;
  StorageFaults storage_faults_;
  LostCalls lost_calls_;
  uint64_t shut_down_ = 0;  // Bit n: node n never starts again.
  std::string panic_;       // The first panic or hang, even if it is ignored.

  // Of the current action.
  Action action_;
  uint64_t sends_ = 0;
  bool node_stopped_ = false;  // Since the connections were last updated.
  std::vector<raft::NodeId> to_restart_;
  // Of the current step.
  std::vector<raft::Message> labelled_;
  std::vector<invariants::PeerView> peers_before_;
  std::vector<invariants::PeerView> peers_;
};

}  // namespace harness::subject
