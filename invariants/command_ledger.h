// CommandLedger: the ghost state and the checks of the invariants that judge a
// subject by its events. The subject's state machine is a list of commands.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "invariants/view.h"
#include "raft/base/fingerprint.h"
#include "raft/types.h"

namespace invariants {

// A value. Each function records its event even if it returns a violation, so
// that a run can continue when the user ignores that invariant.
class CommandLedger {
 public:
  struct Call {
    uint64_t command = 0;
    bool is_read = false;  // It does not go through the log.
    uint64_t floor = 0;    // The highest position answered before it began.
    bool refused = false;
  };

  // The longest list so far. Every node's list must be a prefix of it.
  const std::vector<uint64_t>& list() const { return list_; }
  // The highest position in any answer; at most list().size().
  uint64_t answered() const { return freshest_; }
  const Call* FindCall(uint64_t call) const;

  void Called(uint64_t call, uint64_t command, bool is_read);
  // `position` counts from 1. REQUIRES: position <= list().size() + 1.
  std::optional<Violation> Applied(raft::NodeId node, uint64_t position,
                                   uint64_t command);
  // REQUIRES: the call exists.
  std::optional<Violation> Answered(raft::NodeId node, uint64_t call,
                                    uint64_t position);
  std::optional<Violation> Refused(raft::NodeId node, uint64_t call);

  // The network has duplicated a message, which may carry any earlier command.
  void Duplicated() { ++duplicates_; }
  // Checks the last command of the list, which `node` has just applied.
  std::optional<Violation> CheckAtMostOnce(raft::NodeId node) const;

  void AddTo(raft::Fingerprint& hash) const;

 private:
  struct Proposal {
    uint64_t unrefused_calls = 0;
    bool applied = false;
    uint64_t calls = 0;
    uint64_t positions = 0;
    uint64_t duplicates_before = 0;  // Before its first call.
  };

  std::map<uint64_t, Call> calls_;
  std::map<uint64_t, Proposal> proposals_;  // By command.
  std::vector<uint64_t> list_;
  uint64_t freshest_ = 0;  // The highest position in any answer.
  uint64_t duplicates_ = 0;
};

// Checks a snapshot that replaced a list of `before` commands with `after`.
std::optional<Violation> ListsNeverShrink(raft::NodeId node, uint64_t before,
                                          uint64_t after);

}  // namespace invariants
