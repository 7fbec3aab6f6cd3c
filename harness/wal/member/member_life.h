// MemberLife: one member and its operator, step by step.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "harness/wal/member/member_host.h"
#include "harness/wal/member/recoveries.h"
#include "harness/wal/member/running_member.h"
#include "raft/cluster/node/identity_keeper.h"

namespace harness::member {

// Every function panics if the library does something wrong.
class MemberLife {
 public:
  // `seed` selects the options.
  explicit MemberLife(uint64_t seed);

  // `kind` selects what happens, and `parameter` and `seed` how.
  void Step(uint8_t kind, uint8_t parameter, uint64_t seed);
  // Ends all faults. The member must then serve again, after a force if it is
  // damaged.
  void Finish();

  // A line for each event.
  const std::string& history() const { return host_.history(); }

 private:
  enum class Ending : uint8_t { kStop, kKill, kPowerCut };

  void Work(uint8_t kind, uint8_t parameter);
  void Operate(uint8_t kind, uint8_t parameter);
  void Misuse();
  bool has_peers() const { return member_.harm && member_.harm->has_peers; }
  void Start();
  void CheckRefusedStart(const raft::Error& error, const Listing& before);
  void CheckStart();
  void CheckIds();
  void End(Ending ending);
  void Damage();
  void Force();
  // A force or a restore has made a new cluster.
  void NoteNewCluster(bool in_place);

  MemberHost host_;
  StoredMember member_;
  Recoveries recoveries_{host_, member_};
  std::optional<Backup> backup_;

  // What is known about the member's directories.
  struct Directories {
    bool has_log = false;
    bool is_linear = true;       // No force has continued the log in place.
    bool is_damaged = false;     // Perhaps unnoticed.
    bool is_lost = false;        // A force was refused for good.
    bool may_be_forced = false;  // By an interrupted force.
    bool is_clean = true;  // No program on them had a fault or a power cut.
    bool is_new_cluster = false;  // No node has run since it was made.
    bool has_reserve = false;     // It was full when the last node ended.
  };
  Directories directories_;
  std::optional<raft::IdentityStatus> ids_;  // At the last start.
  raft::Term term_ = 0;                      // The same.
  std::unique_ptr<RunningMember> running_;
};

}  // namespace harness::member
