// Forwarding: proposals that a follower passes to its leader, their refusal,
// and a change of leader.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/cluster/node/loop/loop_context.h"
#include "raft/transport/transport.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class Forwarding {
 public:
  using Admit = std::function<Result<void>(const Payload& command)>;

  // The references outlive it. `life` is random, so that a refusal for an
  // earlier run of this node means nothing.
  Forwarding(const LoopContext& loop, Transport& transport, uint64_t life,
             Admit admit)
      : loop_(loop),
        transport_(transport),
        mark_(life | 1U),
        admit_(std::move(admit)) {}

  // On a follower: marks a kProp that is about to be sent, takes the leader's
  // refusal, and ends or repeats the calls that an earlier leader has lost.
  void Mark(Message& proposal);
  void OnRefusal(const Message& refusal);
  void EndSupersededCalls();

  // On the receiver of a kProp. Both send a refusal if the follower wants one.
  bool Admits(const Message& proposal);
  void OnDropped(const Message& proposal);

 private:
  void Refuse(const Message& proposal, Reason reason, std::string_view why);

  const LoopContext& loop_;
  Transport& transport_;
  const uint64_t mark_;  // Never 0.
  const Admit admit_;
};

}  // namespace raft
