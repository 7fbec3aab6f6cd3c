// Flights: follows every message from where it was sent to where it ended.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "harness/view/frames.h"
#include "harness/view/shown_entries.h"
#include "harness/world/world.h"

namespace harness {

// Knows messages by comparing the network before and after each step, so it
// needs to know no verb but those that name one message.
class Flights {
 public:
  // REQUIRES: the pools outlive this.
  Flights(size_t nodes, Frames& frames, ShownEntries& entries)
      : links_(nodes * nodes), frames_(frames), entries_(entries) {}

  // Adds to the last step of the frames what was sent in it and what ended.
  // REQUIRES: its action led from `before` to `after`, and it says which nodes
  // that touched.
  void Follow(const World& before, const World& after);
  // Adds the messages that a subject's nodes sent when they started.
  void FollowStart(const World& start);

  // These collect ShownStep::inner. The first precedes a coarse action, the
  // second follows each of its parts, and the third ends it.
  void BeginParts(const World& before);
  void FollowPart(const World& after, const Action& part);
  std::vector<ShownMessage> TakeInner() { return std::exchange(inner_, {}); }

 private:
  // Positions in Frames::messages, oldest first.
  using Link = std::vector<size_t>;

  void FollowLink(const World& before, const World& after, raft::NodeId from,
                  raft::NodeId to);
  void FollowLost(const World& before, const World& after);
  void FollowLostOfSubject(const World& after);
  ShownMessage Show(const World& world, const raft::Message& message,
                    raft::NodeId from, raft::NodeId to);
  size_t Add(const World& world, const raft::Message& message,
             raft::NodeId from, raft::NodeId to);
  void End(size_t message, Fate fate);
  Fate FateAt(raft::NodeId to, const World& after) const;

  std::vector<Link> links_;
  std::optional<Network> network_;  // Before the next part.
  std::vector<size_t> older_;       // By link: sent before the action.
  std::vector<ShownMessage> inner_;
  Frames& frames_;
  ShownEntries& entries_;
};

}  // namespace harness
