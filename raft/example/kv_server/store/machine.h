// Machine: the key-value store as a raft::Node runs it, with the addresses of
// the cluster's members.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/cluster/state_machine.h"
#include "raft/example/kv/store.h"
#include "raft/example/kv_server/store/conditions.h"
#include "raft/example/kv_server/store/members.h"
#include "raft/example/kv_server/store/notices.h"
#include "raft/example/kv_server/store/quota.h"
#include "raft/example/kv_server/store/session_horizon.h"
#include "raft/example/kv_server/store/snapshot_input.h"
#include "raft/example/kv_server/store/state_summary.h"
#include "raft/types.h"

namespace kv {

// Who hears of members that come and go: the transport, and who ends the server
// when it was removed. Called from the apply thread; does not wait. The same
// may be said again.
class Roster {
 public:
  virtual ~Roster() = default;
  virtual void Joined(raft::NodeId id, const std::string& address) = 0;
  virtual void Left(raft::NodeId id) = 0;
};

struct MachineOptions {
  // Writes snapshots as etcd's raftexample does, which have pairs and nothing
  // else; takes every membership change, as it does.
  bool compatible = false;
  // Where members are that no change names an address of.
  std::map<raft::NodeId, std::string> addresses = {};
  // Sessions of so many clients are remembered: the same on all nodes.
  size_t clients_kept = 10'000;
  // Without it, a KeyWrite entry is an error.
  Digest digest = nullptr;
  size_t changes_kept = StateSummary::kChangesKept;  // See StateSummary.
  // Skips all keys and sessions, to learn the members in little memory.
  bool members_only = false;
};

// Reads its own entries and snapshots, and those of raftexample, in both modes.
// Puts of raftexample's form take effect each time, whatever session they name:
// its members know of none.
class Machine : public raft::StateMachine {
 public:
  // `roster` outlives it.
  Machine(MachineOptions options, Roster& roster);

  // Answers with an EncodeOutcome (exchange.h). kBadBytes for what is no
  // command: this node knows less than the one that wrote it, and must stop.
  raft::Result<std::string> Apply(const raft::Entry& entry) override;
  // Not who was removed.
  bool Accepts(const raft::Entry& entry,
               const raft::ConfChangeV2& change) override;
  // The context of a change is the address of the nodes that it adds.
  raft::Result<std::string> Changed(
      const raft::Entry& entry, const raft::MembershipChange& change) override;
  // Answers an EncodeQuestion.
  std::string Query(std::string_view question) override;
  Picture TakePicture() override;
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override;
  raft::Result<void> RestoreFrom(const raft::Snapshot& head,
                                 raft::SnapshotSource& data) override;
  bool RestoresInPieces() const override { return true; }
  std::optional<raft::StateDigest> CurrentStateDigest() override {
    return raft::StateDigest{.scheme = 1, .value = summary_.Newest().hash};
  }

  // For a new cluster: the members are those of MachineOptions::addresses, and
  // no id counts as removed.
  void ResetMembers();

  // The server's NodeOptions::admit, on member `self` with the quota `own`. It
  // refuses a put while space is low, or if it could take the store past the
  // lowest quota of the members. From any thread, as is the next.
  raft::Result<void> Admit(std::string_view command, const raft::LogLoad& load,
                           raft::NodeId self, const Quota& own) const;
  // An upper bound of what the pairs take in a snapshot.
  uint64_t pair_bytes() const { return summary_.Newest().bytes; }
  const StateSummary& summary() const { return summary_; }

 private:
  raft::Result<void> Load(const raft::Snapshot& snapshot, SnapshotInput& data);
  raft::Result<std::string> Execute(raft::Index index, const Command& command);
  void Take(raft::Index index, const Notice& notice);
  void BeginFormats(raft::Index index, const FormatNotice& notice);
  void ReadJsonMembers(const Members& before, const raft::ConfState& members);
  Store EmptyStore() const;
  void ReplaceStore(Store store);
  // The bytes that the put `command` adds to the pairs; negative if it frees.
  std::optional<int64_t> GrowthBy(std::string_view command) const;
  std::string EncodeResult(const Outcome& outcome);
  void Add(raft::NodeId id, std::string_view address);
  void Remove(raft::NodeId id);

  const MachineOptions options_;
  Roster& roster_;
  // The apply thread holds it to change `store_`, and Admit to read it.
  mutable std::mutex store_mutex_;
  Store store_ = EmptyStore();
  SessionHorizon horizon_;
  Members members_;
  StateSummary summary_{options_.compatible, options_.changes_kept};
  // The last long value that was in the way of a write.
  raft::Payload digested_;
  std::string digest_;
};

}  // namespace kv
