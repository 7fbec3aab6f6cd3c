// Traffic: the message deliveries and node work of a healthy cluster, except
// that a few messages are lost, or are delayed until they are released.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "harness/action/action.h"
#include "harness/world/random.h"
#include "harness/world/world.h"

namespace harness {

// What happens to messages. Each rate is "one in so many"; 0 means never.
struct MessageFaults {
  uint64_t types = 0;  // Bit t: the rates apply to MessageType t.
  uint64_t drop_one_in = 0;
  uint64_t delay_one_in = 0;
  uint64_t duplicate_one_in = 0;  // One of the two copies is delayed.
};

MessageFaults DrawMessageFaults(Random& random);

// Each link delivers in order. A message also waits while its link is cut or
// its receiver is down. One Traffic serves one world from its first action on.
class Traffic {
 public:
  Traffic(const Setup& setup, const MessageFaults& faults, Random random);

  // Returns the next action, which the caller may also discard. Returns nothing
  // if no node has work and no message can be delivered.
  std::optional<Action> Next(const World& world);

  // Lets all waiting messages arrive, also those on cut links.
  void Release();
  void Reseed(Random random) { random_ = random; }

 private:
  struct Source {
    raft::NodeId from = raft::kNone;  // kNone: the work of node `to`.
    raft::NodeId to = raft::kNone;
  };

  size_t& Delayed(Source link) {
    return delayed_[(link.from - 1) * nodes_ + link.to - 1];
  }
  void FindSources(const World& world);
  std::optional<Action> NextOn(const World& world, Source link);
  bool OneIn(uint64_t rate) { return rate != 0 && random_.Below(rate) == 0; }

  uint64_t nodes_;
  size_t delayed_max_;  // Per link, so that other messages still fit.
  MessageFaults faults_;
  Random random_;
  // By link: the number of messages at its front that are delayed.
  std::vector<size_t> delayed_;
  bool releasing_ = false;  // From Release until no message is left.
  std::vector<Source> sources_;
};

}  // namespace harness
