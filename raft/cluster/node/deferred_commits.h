// DeferredCommits: lets the next append carry the commit index.
//
// After each commit, a leader sends its followers an append without entries,
// and they respond to it. Under load the next append follows at once and has
// the same commit index, so half of all messages can be saved.
#pragma once

#include <cstdint>
#include <map>

#include "raft/transport/transport.h"
#include "raft/types.h"

namespace raft {

// Holds at most one message per peer, and never reorders a peer's messages.
class DeferredCommits {
 public:
  // `transport` outlives it.
  explicit DeferredCommits(Transport& transport) : transport_(transport) {}

  // True if `message` only raises the commit index. False, though, if the peer
  // has lately forwarded a proposal: its clients are waiting for that index.
  bool CanDefer(const Message& message) const;
  // REQUIRES: CanDefer(message).
  void Defer(Message&& message);
  // An append replaces the peer's deferred message. Any other message, such as
  // the confirmation of a read, is sent after it.
  void Send(Message&& message);
  // Sends all deferred messages.
  void Flush();

  void NoteForwarded(NodeId from) { forwarders_[from] = kForwarderTicks; }
  void Tick();
  bool empty() const { return deferred_.empty(); }

 private:
  static constexpr uint64_t kForwarderTicks = 10;

  Transport& transport_;
  std::map<NodeId, Message> deferred_;
  std::map<NodeId, Index> commits_;        // Of the last append to each peer.
  std::map<NodeId, uint64_t> forwarders_;  // Ticks until each is forgotten.
};

}  // namespace raft
