// Watcher: hears of all that a node does, in the order in which it happens. For
// recordings (raft/cluster/recording/recorder.h).
#pragma once

#include <cstdint>
#include <span>

#include "raft/base/error.h"
#include "raft/cluster/node/glance.h"
#include "raft/storage/storage.h"
#include "raft/types.h"

namespace raft {

class Driver;
struct Batch;

// What the loop does next with its driver. Most are named after a function of
// Driver. Watcher::Heard announces a message.
enum class DriverInput : uint8_t {
  kCall,  // A proposal, a read, a transfer or a report.
  kTick,
  kTake,
  kDurable,
  kHear,
  kStartApplying,
  kFinishApplying,
  kResumeReplication,
};

// Called from the node's loop, which waits for it; Began from Node::Start.
class Watcher {
 public:
  virtual ~Watcher() = default;
  // The log as the node finds it.
  virtual void Began(const Storage& log) = 0;
  // A message has come that the node takes.
  virtual void Heard(const Message& message) = 0;
  virtual void Said(const Message& message) = 0;
  // As Effects::Write (raft/driver.h).
  virtual void Wrote(const SnapshotPtr& snapshot,
                     std::span<const Entry> entries,
                     const HardState* hard_state) = 0;
  // The node has done what there was to do, and waits for more; `members` are
  // those that it goes by.
  virtual void Rested(const Glance& glance, const ConfState& members) = 0;

  // The rest lets a checker follow the core input by input.

  // Called from Node::Start. `driver` lives as long as the node, and may be read
  // in the loop.
  virtual void Attached(const Driver& /*driver*/) {}
  // For a kCall, `message` may be the kProp of a membership change or the
  // kReadIndex of a read. Otherwise it is null.
  virtual void Stepping(DriverInput /*input*/, const Message* /*message*/) {}
  // The core has returned an error for the last message.
  virtual void Rejected(const Error& /*error*/) {}
  // The outcome of the last kStartApplying.
  virtual void HandedOut(const Batch& /*batch*/) {}
};

inline void Announce(Watcher* watcher, DriverInput input,
                     const Message* message = nullptr) {
  if (watcher != nullptr) watcher->Stepping(input, message);
}

}  // namespace raft
