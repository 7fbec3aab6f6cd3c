// MessageQueue: compares the messages that a node takes or drops with
// `messages_max` and `message_bytes_max`.
#pragma once

#include <cstdint>
#include <deque>

#include "harness/backends/node/run_state.h"
#include "harness/backends/node/sim_executor.h"
#include "raft/types.h"

namespace harness::node_sim {

// Of one process.
class MessageQueue {
 public:
  // The references outlive it.
  MessageQueue(RunState& run, raft::NodeId node, const SimExecutor& executor)
      : run_(run), node_(node), executor_(executor) {}

  // Receiver::Deliver has just returned, and `taken` is true after a success.
  void Offered(const raft::Message& message, bool taken);
  // The loop has no task, so no proposal waits for a batch.
  void LoopIsIdle() {
    waiting_.clear();
    surely_ = perhaps_ = {};
  }

 private:
  struct Amount {
    uint64_t messages = 0;
    uint64_t bytes = 0;
  };
  struct Waiting {
    uint64_t task = 0;  // Its number in the loop.
    uint64_t data_bytes = 0;
    uint64_t encoded_bytes = 0;
  };

  void ForgetSeenMessages();
  void CheckDrop();

  RunState& run_;
  const raft::NodeId node_;
  const SimExecutor& executor_;
  std::deque<Waiting> waiting_;  // Without the proposals that join a batch.
  Amount surely_;                // Of `waiting_`, with only their data.
  Amount perhaps_;               // With those proposals, and encoded.
};

}  // namespace harness::node_sim
