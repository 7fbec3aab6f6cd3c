// GoalCounter: counts the coverage goals of a subject, from the requests that
// its nodes get and from their events and status.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/action/action.h"
#include "harness/backends/subject/protocol/protocol.h"
#include "harness/backends/subject/rules.h"
#include "harness/world/world.h"
#include "invariants/command_ledger.h"
#include "invariants/view.h"
#include "raft/types.h"

namespace harness::subject {

// A value. It changes only `world.record.milestones`, which decides nothing.
class GoalCounter {
 public:
  // `action` is about to send `request` to a node.
  void Requested(World& world, const Request& request, const Action& action);
  // An event of node `id` is about to take effect.
  void Emitted(World& world, raft::NodeId id, const Event& event,
               const invariants::CommandLedger& ledger);
  // The ghost state has not seen `step` yet. `before` is the membership before
  // it, and `status` is null if the node has only sent messages.
  void Stepped(World& world, const Rules& rules, const invariants::Step& step,
               const raft::ConfState& before, const Status* status);

 private:
  // What a node has met since its last start.
  struct Life {
    bool is_restart = false;
    bool has_received = false;   // Any message.
    bool has_installed = false;  // A snapshot, and no entries since.
    uint64_t stale_senders = 0;  // Bit n: node n's last message was outdated.
    raft::Term rejected_in = 0;  // An append, and none was accepted since.
    raft::Term timeout_now_in = 0;
  };
  // A client's newest command.
  struct Command {
    uint64_t number = 0;
    uint64_t called = 0;  // Bit n: it was sent to node n.
    bool called_leader = false;
  };

  Life& LifeOf(raft::NodeId id);
  Command& CommandOfClient(uint64_t command);
  void Sent(World& world, raft::NodeId id, const Event& event);
  void Restored(World& world, raft::NodeId id, const Event& event);
  void CountForwarded(World& world, const invariants::Step& step,
                      const Status& status);
  void CountMembership(World& world, const Rules& rules,
                       const invariants::Step& step, raft::ConfState before);

  std::vector<Life> lives_;        // By node id.
  std::vector<Command> commands_;  // By client.
  uint64_t reported_voters_ = 0;   // Bit n: node n has done so.
};

}  // namespace harness::subject
