// ReadQueue: the reads of a node, from their arrival to their results. All that
// have come since the last round share one confirmation (Raft thesis §6.4).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "raft/base/payload.h"
#include "raft/cluster/node/applier.h"
#include "raft/cluster/node/loop/apply_queue.h"
#include "raft/cluster/node/loop_state.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/node/open_calls.h"
#include "raft/driver.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class ReadQueue {
 public:
  using Question = loop_state::Question;

  // The references outlive it. `life` is random, so that a confirmation for an
  // earlier run of this node means nothing.
  ReadQueue(const NodeOptions& options, Driver& driver, OpenCalls& calls,
            ApplyQueue& apply, Applier& applier, uint64_t life)
      : options_(options),
        driver_(driver),
        calls_(calls),
        apply_(apply),
        applier_(applier),
        life_(life) {}

  void AddLinearizable(Question query);
  void AddLocal(Question query);
  // `state` gets a snapshot of the state machine, and nothing is queried.
  void AddCapture(CallId call, std::shared_ptr<PictureAt> state);
  void Clear();

  // Asks the core to confirm the new linearizable reads.
  void RequestConfirmation();
  // The reads of `context` are confirmed, and all that they must see is applied
  // or is with the apply thread already.
  void OnConfirmed(const Payload& context);
  void OnApplied() { requests_while_behind_ = 0; }
  // Hands the reads that need no more confirmation to the apply thread.
  void StartQueries();
  // Drops expired reads, and repeats requests that may have been lost.
  void Tick();

  // True while the apply thread has queries.
  bool querying() const { return querying_; }

 private:
  using Captures = std::map<CallId, std::shared_ptr<PictureAt>>;

  bool MayRequest();
  void Request(const Payload& context);
  // In the apply thread. Runs queries from `next` on; true after the last.
  bool RunQueries(const std::vector<Question>& queries,
                  const Captures& captures, size_t& next, uint64_t room);

  const NodeOptions& options_;
  Driver& driver_;
  OpenCalls& calls_;
  ApplyQueue& apply_;
  Applier& applier_;  // Used only in the apply thread.
  const uint64_t life_;
  uint64_t now_ = 0;  // In ticks.
  std::vector<Question> unrequested_;
  std::map<std::string, loop_state::Reads> requests_;  // By their context.
  std::vector<Question> ready_;  // They wait for the apply thread.
  Captures captures_;            // Of calls in `ready_`.
  bool querying_ = false;
  uint64_t last_request_ = 0;
  NodeId leader_ = kNone;             // At the last tick.
  size_t requests_while_behind_ = 0;  // Since the state machine last advanced.
};

}  // namespace raft
