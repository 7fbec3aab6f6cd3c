// Node: a member of a cluster, for many threads. START HERE to run one.
//
//   auto node = raft::Node::Start(options, std::make_unique<raft::MemoryLog>(),
//                                 transport, machine);  // Result<unique_ptr>
//   raft::Answer answer = (*node)->Propose(raft::Payload("x"), 50);
//   if (answer.outcome == raft::Outcome::kApplied) /* answer.value */;
//
// Threads: the loop owns the driver, the log's view and all open calls, and
// waits for nothing; the apply thread owns the state machine; a third makes
// snapshots; the log writes in its own; a clock ticks. They hand one another
// functions (worker.h), and share no other data.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "raft/base/error.h"
#include "raft/base/move_only_function.h"
#include "raft/base/mutex.h"
#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/applier.h"
#include "raft/cluster/node/clock.h"
#include "raft/cluster/node/exceptions.h"
#include "raft/cluster/node/executor.h"
#include "raft/cluster/node/glance.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/node/worker.h"
#include "raft/cluster/state_machine.h"
#include "raft/driver.h"
#include "raft/raw_node.h"
#include "raft/transport/node_messages.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace raft {

class IdentityKeeper;
class Loop;
class Reply;
struct DurableStart;

// All calls from any thread, also from the state machine's and from within a
// Done. Every call has a deadline, in ticks from now, and ends once, by then or
// when the node stops, with what became of it (answer.h). The forms without
// Done wait for that; in the loop's own thread, where a Done runs, they refuse.
class Node : private Receiver {
 public:
  // Starts, or restarts from what `log` holds, and starts `transport`. It and
  // `machine`, which is new or has a DurableIndex, outlive the node.
  // kBadConfig, kBadState, or what log and transport say.
  static Result<std::unique_ptr<Node>> Start(NodeOptions options,
                                             std::unique_ptr<LogStore> log,
                                             PeerTransport& transport,
                                             StateMachine& machine);
  // Stops, and waits for the disk and the state machine however long they take.
  // REQUIRES: no other call is under way or follows, and no own thread does it.
  ~Node() override;
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Ends all calls at once, then waits, not longer than options.stop_timeout,
  // until all is written and the threads have ended. kIo if a write has failed
  // or that was not enough; then the destructor waits for the rest. May be
  // called again, and from several threads. The state machine finishes only its
  // current call; the next start applies the remaining entries.
  Result<void> Stop();

  // Has a command applied to the state machine, and brings its answer.
  void Propose(Payload command, uint64_t ticks, Done done);
  Answer Propose(Payload command, uint64_t ticks);
  // The same for a command that takes effect once however often it is applied,
  // such as one with a client session. If the leader changes after a follower
  // has forwarded a command, Propose soon ends with kUnknown, whereas this
  // sends the command again.
  void ProposeIdempotent(Payload command, uint64_t ticks, Done done);
  // Changes the membership. Applied when the change is complete: a quorum of
  // the new voters alone can elect a leader, also after power cuts. With
  // `may_lose_quorum`, applied when this node has made the change.
  // The leader refuses it with kRejected unless, within an election timeout,
  // each promoted learner and a quorum of the new voters respond and have all
  // that was committed at the request.
  void Change(ConfChangeV2 change, uint64_t ticks, Done done,
              ChangeWaivers waivers = {});
  Answer Change(ConfChangeV2 change, uint64_t ticks,
                ChangeWaivers waivers = {});
  // Asks the state machine, linearizably: the answer has seen all that was
  // applied anywhere before the call.
  void Read(std::string question, uint64_t ticks, Done done);
  Answer Read(std::string question, uint64_t ticks);
  // Asks this node's state machine as it is, which may be old.
  void ReadLocally(std::string question, uint64_t ticks, Done done);
  Answer ReadLocally(std::string question, uint64_t ticks);
  // Hands the leadership over; applied when this node sees `to` lead.
  void Transfer(NodeId to, uint64_t ticks, Done done);
  Answer Transfer(NodeId to, uint64_t ticks);
  // Captures this node's state as it is, for a backup (recovery.h). After a
  // Read, it includes all that the read has seen. `done` is called as a Done
  // is, with kUnavailable if the call fails or nothing is applied yet.
  void Capture(uint64_t ticks, std::function<void(Result<PictureAt>)> done);
  // Saves a snapshot of all that this node has applied, unless it has one, and
  // compacts the log. The answer's place is the snapshot's end.
  void TakeSnapshot(uint64_t ticks, Done done);
  Answer TakeSnapshot(uint64_t ticks);
  // Waits until this node knows a leader, and returns its id. kStopped, or
  // kUnavailable for any other failure, such as the deadline.
  Result<NodeId> WaitForLeader(uint64_t ticks);

  // All that the node knows, after all that was handed to it before. Waits for
  // the loop only. kStopped.
  Result<Status> GetStatus();
  // The most of it, without waiting.
  Glance GetGlance() const;
  // The ids of this member and its cluster, without waiting.
  IdentityStatus GetIdentity() const;
  // Lets a tick pass: where no clock does.
  void Tick();

 private:
  Node(NodeOptions options, std::unique_ptr<LogStore> log,
       PeerTransport& transport, StateMachine& machine, Driver driver,
       std::unique_ptr<IdentityKeeper> identity, DurableStart durable);

  Result<void> Deliver(Message&& message) override;
  void Unreachable(NodeId id) override;
  void SnapshotEnded(NodeId id, bool arrived) override;
  void Removed() override { removed_ = true; }

  // REQUIRES: the transport has started.
  void Run();
  // In the loop: tells it of the time that has passed.
  void LetTimePass();
  // Hands `call` to the loop, unless there are too many. `log_bytes` is as in
  // PostToLoop.
  void Begin(Done done, MoveOnlyFunction<void(Reply)> call,
             std::optional<uint64_t> log_bytes = std::nullopt);
  // A task with `log_bytes` keeps its order among such tasks, and may wait for
  // a batch. kUnlimited ends the batch. False if the node has stopped.
  bool PostToLoop(Worker::Task task, std::optional<uint64_t> log_bytes);
  void RefuseAsBusy(Done done);
  // Waits for the answer of a call that `begin` begins.
  Answer Wait(const std::function<void(Done)>& begin);

  const NodeOptions options_;
  PeerTransport& transport_;
  std::atomic<size_t> open_calls_ = 0;
  std::atomic<size_t> messages_ = 0;  // That the loop has not seen.
  std::atomic<uint64_t> message_bytes_ = 0;  // Of those messages.
  std::atomic<size_t> deferred_refusals_ = 0;
  std::atomic<bool> removed_ = false;
  const OnException stop_on_exception_;  // From any thread.
  const std::unique_ptr<IdentityKeeper> identity_;
  std::unique_ptr<LogStore> log_;
  std::unique_ptr<Loop> loop_;
  Worker pictures_;
  Worker apply_;
  Worker loop_thread_;
  std::optional<Stopwatch> stopwatch_;  // The loop's.
  std::unique_ptr<PeriodicTimer> pulse_;
  std::once_flag stopped_;
  // LogStore::Stop gets one call at a time.
  Mutex log_stop_mutex_{"LogStore::Stop"};
};

}  // namespace raft
