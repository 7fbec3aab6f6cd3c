// DamagedMember: the files of one of 3 voters, with damage and repairs, and the
// oracle of what a forced recovery must keep of them.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "harness/wal/test_member.h"
#include "harness/world/disk/sim_file_system.h"
#include "harness/world/random.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/types.h"

namespace harness {

raft::durable::DiskOptions DiskIn(const std::string& home,
                                  const char* log = "log");
Terms DrawCommittedTerms(Random& random);
raft::EntryId LastOf(const Terms& terms);
bool IsBefore(raft::EntryId a, raft::EntryId b);

// Kills the process, and may cut the power.
void Interrupt(SimFileSystem& files, Random& random);
// Durably removes or cuts the file, zeroes a range, or flips a bit.
void DamageFile(SimFileSystem& files, const std::string& path, Random& random);
// True if the files below `home` still have each of `contents`.
bool AreAllKept(const std::vector<std::string>& contents, SimFileSystem& files,
                const std::string& home);

// Its files are in DiskIn("member").
class DamagedMember {
 public:
  // `random` outlives it.
  DamagedMember(raft::NodeId id, Terms committed, Random& random);

  // Any file of any of its logs, or the identity.
  void Damage();
  // A leader may then begin or finish the refill.
  void RepairIfPossible();

  // Of the logs that count, those that no other one surely exceeds.
  std::set<Terms> Recoverable();
  bool HasHad(const std::string& state) const;
  // The contents of the snapshots, and of the segments with later entries.
  std::vector<std::string> FilesAbove(raft::Index index);

  SimFileSystem& files() { return files_; }

 private:
  raft::IdentityRecord Identity();
  bool HasIdentity() { return Identity() != raft::IdentityRecord(); }
  void SaveIdentity(const raft::IdentityRecord& record);

  const raft::NodeId id_;
  const Terms committed_;
  Random& random_;
  const raft::durable::DiskOptions disk_ = DiskIn("member");
  const std::string identity_;
  SimFileSystem files_;
  std::vector<WrittenLog> logs_;  // The member's own is the last.
  size_t obsolete_ = 0;           // So many date from before a refill.
  std::string set_aside_;
};

}  // namespace harness
