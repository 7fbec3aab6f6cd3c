// CampaignTimer: adjusts the core's election timeout. It delays the campaign of
// a member that should not lead, and keeps rejected candidates from delaying a
// campaign for ever.
#pragma once

#include <cstdint>

#include "raft/raw_node.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class CampaignTimer {
 public:
  // `node` outlives it.
  explicit CampaignTimer(RawNode& node) : node_(node) {}

  // Called before each tick of the core. The member campaigns after `timeouts`
  // election timeouts without a leader, and a random part of one more. That is
  // at least 1; kUnlimited means never. The core still ticks, so the member
  // votes and its lease promise expires.
  void Tick(uint64_t timeouts);
  // Called before and after each message, so that no campaign, vote or leader
  // between two ticks is missed.
  void CountDiscardedTicks();

  // Before the core steps a peer's message.
  void OnMessage(const Message& message);

 private:
  [[nodiscard]] bool IsAheadOf(const Message& message) const;

  RawNode& node_;
  // The core's state after its last input.
  Term term_ = 0;
  NodeId vote_ = kNone;
  uint64_t elapsed_ = 0;
  // Ticks without a leader that the core discarded only because of a new term.
  uint64_t discarded_ = 0;
  // The last term in which its own campaign was ahead of a node that it does
  // not know as a voter, and the timeouts that it waits in that term.
  Term outran_in_ = 0;
  uint64_t backoff_ = 1;
};

}  // namespace raft
