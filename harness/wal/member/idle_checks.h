// What an idle member must report, and which files it must have.
#pragma once

#include <string>

#include "harness/wal/member/member_host.h"
#include "harness/wal/member/member_setup.h"
#include "raft/cluster/node/node.h"

namespace harness::member {

// It has had a second to measure its disk, and no error was injected.
struct IdleMember {
  MemberHost& host;
  const MemberSetup& setup;
  const raft::Node& node;
  const std::string& state;
  bool is_healthy = false;  // Its disk was never limited.
};

// Panics if something is wrong.
void CheckIdleMember(const IdleMember& member);

}  // namespace harness::member
