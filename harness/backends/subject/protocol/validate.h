// Checks that a parsed reply makes sense, before any of it is used.
#pragma once

#include <string>

#include "harness/backends/subject/guest.h"
#include "harness/backends/subject/protocol/protocol.h"
#include "harness/backends/subject/rules.h"
#include "invariants/command_ledger.h"

namespace harness::subject {

struct ReplyContext {
  const Rules& rules;
  const Guest& guest;  // The node that replied, before the reply.
  const invariants::CommandLedger& ledger;
  raft::NodeId id_max;
  bool needs_status;
};

// Returns what is wrong with the reply as a phrase, or an empty string. Wrong
// behaviour of the node is left to the invariants.
std::string Problem(const Reply& reply, const ReplyContext& context);

}  // namespace harness::subject
