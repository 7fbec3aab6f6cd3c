// Harm: the damage to a member's files, and what a start and a force may then
// do.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/wal/member/member_host.h"
#include "harness/wal/member/member_setup.h"
#include "harness/wal/member/write_model.h"

namespace harness::member {

struct Harm {
  bool may_refuse_start = true;
  bool may_refuse_force = false;
  bool hits_identity = false;
  // The member is one of 3 voters, so only a force makes it serve.
  bool has_peers = false;
  // The states that a force may keep. Empty: any prefix of the confirmed one.
  std::set<std::string> states = {};
  // A force must delete none of these contents.
  std::vector<std::string> unused = {};

  bool Allows(const std::string& state, const WriteModel& model) const {
    return states.empty() ? model.confirmed().starts_with(state)
                          : states.contains(state);
  }
};

// Damages one file. `is_linear`: no force has continued the log in place.
// REQUIRES: the member has stopped in good order, and `model` is confirmed.
Harm DamageOneFile(MemberHost& host, const MemberSetup& setup,
                   const WriteModel& model, bool is_linear);

// Replaces the disk by that of a DamagedMember, and points `setup` to it.
Harm TakeDiskOfDamagedVoter(MemberHost& host, MemberSetup& setup);

}  // namespace harness::member
