// ReplyCauses: demands a cause for each call of a client that is refused, gets
// no response, or is slow.
#pragma once

#include <cstdint>
#include <map>

#include "harness/backends/causes/table.h"
#include "harness/backends/server/call.h"
#include "harness/backends/server/run.h"
#include "harness/backends/server/servers.h"

namespace harness::server_sim {

class ReplyCauses {
 public:
  // One attempt of a call, at one member.
  struct Attempt {
    Micros sent_at = 0;
    uint64_t incarnation = 0;  // Of the member.
  };

  ReplyCauses(Run& run, Servers& servers) : run_(run), servers_(servers) {}

  // Each Begin needs one End, for the same member. With `is_too_long`, the
  // reply is the refusal for a limit on sizes.
  Attempt Begin(const Call& call);
  void End(const Call& call, const Attempt& attempt, const Reply& reply,
           bool is_too_long = false);

 private:
  uint64_t ClientBytes();
  void NoteLimits(NodeId id);
  bool IsInvalid(const Call& call, const causes::Evidence& evidence);
  bool IsUnsafe(const Call& call, causes::Evidence evidence);
  causes::Evidence EvidenceAt(NodeId id, const Call& call,
                              const Attempt& attempt);
  bool Justifies(causes::Cost cost, const Call& call, const Attempt& attempt,
                 unsigned status);
  void CheckStatus(const Call& call, const Attempt& attempt,
                   const Reply& reply);
  void CheckWait(const Call& call, const Attempt& attempt);

  Run& run_;
  Servers& servers_;
  std::map<NodeId, uint64_t> open_;  // Attempts, by their member.
  uint64_t open_transfers_ = 0;
  uint64_t longest_value_bytes_ = 0;  // Of a key that clients read.
};

}  // namespace harness::server_sim
