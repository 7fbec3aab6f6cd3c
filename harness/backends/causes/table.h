// The table of causes: for each cost that a simulated node or server can have,
// the facts that justify it. A new cost needs an enumerator and a row in
// table.cc.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/backends/causes/facts.h"
#include "invariants/view.h"
#include "raft/cluster/node/answer.h"
#include "raft/types.h"

namespace harness::causes {

// See invariants/node_invariants.cc.
inline constexpr std::string_view kRefusalsHaveACause = "refusals_have_a_cause";
inline constexpr std::string_view kCostsHaveACause = "costs_have_a_cause";

enum class Cost : uint8_t {
  // A call ends without success. CostOf selects among the first 9.
  kFailedCapture,
  kNoLeader,
  kBusy,
  kRejected,
  kDeadline,
  kOvertaken,
  kStopped,
  kNoSpace,
  kInvalidReason,
  kRedirect,
  kNoResponse,
  // A change of term.
  kCampaign,
  kNewTerm,
  kStepDown,
  kTransfer,
  // A wait.
  kSlowCall,
  kNoHeartbeat,
  kNoCampaign,
  kLostMessage,
  kNoStream,
  // A snapshot.
  kSnapshot,
  kRepeatedSnapshot,
  kDroppedEntries,
  // A resource.
  kOpenSnapshotFile,
  kPartialSnapshotFile,
};

enum class CallKind : uint8_t {
  kCommand,
  kRead,
  kChange,
  kTransfer,
  kSnapshot,
  kLocalRead,
  kCapture
};

// What a backend knows about a call that has ended.
struct Request {
  CallKind kind = CallKind::kCommand;
  bool is_checked_change = false;  // It may wait for the members' responses.
  bool leaves_joint = false;
  bool is_invalid = false;  // It is too long, or does not fit the membership.
  bool is_unsafe = false;   // A member that it needs may not be ready.
  bool is_overdue = false;  // Its deadline has passed.
  bool met_calls_max = false;
  bool may_lack_space = false;  // NodeOptions::admit sees it.
  bool may_exceed_quota = false;
  bool may_lose_result = false;  // For `result_bytes_max`.
  bool may_lose_session = false;
  // The application has called Stop, or a fault allows the node to stop.
  bool may_have_stopped = false;
};

// The circumstances of one cost.
struct Evidence {
  const Facts& facts;
  raft::NodeId node = raft::kNone;  // It has the cost.
  Facts::Time since = 1;            // Earlier facts justify nothing.
  raft::NodeId peer = raft::kNone;  // The other end, or the node's leader.
  Facts::Time started = 1;          // The node's process.
  raft::IdList voters = {};         // Of the leader. Empty: unknown.
  Request request = {};
};

struct Rule {
  std::string_view key;  // Of the violation.
  bool (*holds)(const Evidence&) = nullptr;
  std::string_view causes;  // A clause with what justifies the cost.
  // The outcome may be unknown, if the call can take effect without the node.
  bool may_be_unknown = false;
};

Rule RuleOf(Cost cost);
Cost CostOf(raft::Reason reason);

inline bool HasCause(Cost cost, const Evidence& evidence) {
  return RuleOf(cost).holds(evidence);
}
// False if such a call never ends with that cost and an unknown outcome.
bool MayBeUnknown(Cost cost, CallKind kind);
// True if the link to `member`, or that member, may delay a call of the leader
// `evidence.peer`.
bool IsUnready(const Evidence& evidence, raft::NodeId member);

// The violation for a cost without a cause. `what` is a clause that describes
// the cost.
invariants::Violation WithoutCause(Cost cost, std::string_view what);

}  // namespace harness::causes
