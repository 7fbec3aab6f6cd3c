// DivergenceWatch: compares state digests with the other members, and reports
// differences and impossible messages. It stops nothing, because it cannot tell
// which member is right.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "raft/cluster/node/digest_history.h"
#include "raft/cluster/node/glance.h"
#include "raft/cluster/node/loop/loop_context.h"
#include "raft/transport/transport.h"

namespace raft {

// Belongs to the node's loop.
class DivergenceWatch {
 public:
  // The references outlive it.
  DivergenceWatch(const LoopContext& loop, Transport& transport,
                  const DigestHistory& digests)
      : loop_(loop), transport_(transport), digests_(digests) {}

  void Tick();
  // Returns false if the message is not a digest.
  bool Take(const Message& message);
  // The core has refused a message that no correct peer sends.
  void OnImpossible(NodeId from, const Error& error);

  // A line for Glance::complaint, or empty.
  std::string Problem() const;
  Divergence status() const;

 private:
  uint64_t IntervalTicks() const;
  void Send(NodeId to, Index index, bool is_reply);

  const LoopContext& loop_;
  Transport& transport_;
  const DigestHistory& digests_;
  uint64_t next_tick_ = 0;
  uint64_t rounds_ = 0;
  std::map<NodeId, Index> mismatches_;  // Where each was first seen.
  std::string impossible_;
  uint64_t impossible_until_tick_ = 0;
  Divergence counts_;
};

}  // namespace raft
