// Recoveries: an operator's programs on the files of a member that is down.
// Each function panics if the library breaks a promise of recovery.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/wal/member/harm.h"
#include "harness/wal/member/member_host.h"
#include "harness/wal/member/member_setup.h"
#include "harness/wal/member/running_member.h"
#include "harness/wal/member/text_machine.h"
#include "harness/wal/member/write_model.h"
#include "raft/cluster/node/recovery.h"

namespace harness::member {

// What outlives a member's processes, besides its files.
struct StoredMember {
  MemberSetup setup;
  TextMachine machine{setup.form};
  WriteModel model = {};
  std::optional<Harm> harm = std::nullopt;  // Until a start or a force.
};

enum class Recovery : uint8_t {
  kDone,
  kRefused,      // For good, and nothing has changed.
  kInterrupted,  // By a fault. It may have finished.
};

// True if the marker of an unfinished force or restore exists.
bool IsMarked(const MemberHost& host, const raft::durable::DiskOptions& disk);

class Recoveries {
 public:
  // The references outlive it.
  Recoveries(MemberHost& host, StoredMember& member)
      : host_(host), member_(member) {}

  Recovery Force();
  // These two move the member to a new directory. They repeat the call after a
  // fault, which `fault` selects unless it is 0. The first returns false if it
  // was refused for good.
  bool ForceInNewDirectory(uint8_t fault);
  void Restore(const Backup& backup, uint8_t fault);

  // None of these may change a file.
  void RestoreOverMember(const Backup& backup);
  void RestoreDamaged(const Backup& backup);
  void RepairSoleVoter();
  void UseAsOtherMember();
  void ReplayOffline();
  void StartWithOtherState();
  // REQUIRES: a node runs on the files.
  void UseWhileRunning();

 private:
  raft::NewCluster ClusterIn(const raft::durable::DiskOptions& disk);
  // A copy of a state on disk, or else a new machine.
  TextMachine MachineForForce() const;
  void StoreBackup(const std::string& bytes);
  // Ends the program that has returned `result`. Returns true if it had a
  // fault.
  template <typename T>
  bool End(std::string_view name, const raft::Result<T>& result);
  template <typename Program>
  void ExpectRefusal(std::string_view name, const Program& program);
  template <typename Program>
  raft::Result<raft::LoadedState> Repeat(std::string_view name,
                                         const raft::durable::DiskOptions& disk,
                                         uint8_t fault, const Program& program);
  void CheckForced(const raft::LoadedState& loaded, const TextMachine& machine);
  void CheckRefusedForce(const raft::Error& error) const;
  void Adopt(const TextMachine& machine);

  MemberHost& host_;
  StoredMember& member_;
  uint64_t resets_ = 0;  // The calls of NewCluster::reset_members.
};

}  // namespace harness::member
