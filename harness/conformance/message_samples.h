// One sample of each message that a node sends, with every field that it uses.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "raft/types.h"

namespace harness::conformance {

// Returns a message as a node would send it, with `bytes` of data if its type
// carries data.
raft::Message TestMessage(raft::MessageType type, raft::NodeId from,
                          raft::NodeId to, size_t bytes = 100);

struct MessageSample {
  std::string name;
  raft::Message message;
  // Differs from `message.from` in a request that a follower passes on.
  raft::NodeId sender = raft::kNone;
};

// No two are equal. `other` is a third node.
std::vector<MessageSample> MessageSamples(raft::NodeId from, raft::NodeId to,
                                          raft::NodeId other);

// The names of the fields in which the two differ.
std::vector<std::string> DifferingFields(const raft::Message& a,
                                         const raft::Message& b);

}  // namespace harness::conformance
