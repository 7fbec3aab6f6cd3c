// Process: one life of a raft::Node with its DiskLog, from start to exit.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/sim_executor.h"
#include "raft/base/error.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/state_machine.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/raw_node.h"
#include "raft/storage/storage.h"
#include "raft/transport/peer_identity.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace harness::node_sim {

// A message with the ids that a transport sends along.
struct Packet {
  raft::Message message;
  raft::PeerIdentity sender;
  bool after_failure = false;  // The sender had called `on_failure`.
  bool arrived = false;
  uint64_t origin = 0;  // See NodeHost::OriginOf.
};

// It is also the node's transport, which collects the sent packets.
class Process final : private raft::PeerTransport {
 public:
  // `disk` outlives it. `cluster` is the cluster id of the transport.
  Process(NodeDisk& disk, uint64_t seed, uint64_t cluster = 0)
      : disk_(disk), executor_(seed), cluster_(cluster) {}
  // A crash: no queued task runs and nothing more is written.
  ~Process() override;
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  using OpenLog = std::function<raft::Result<std::unique_ptr<raft::LogStore>>(
      raft::Executor&)>;

  // Opens the log and starts the node. `machine` outlives the process.
  // `open_log`, if any, replaces the DiskLog.
  raft::Result<void> Launch(raft::NodeOptions options,
                            const raft::durable::DiskOptions& disk_options,
                            raft::StateMachine& machine,
                            const OpenLog& open_log = nullptr);
  // The first half of a crash: the disk is cut off, but files can be closed.
  void Halt();
  // Stops and destroys the node, as a program does when it exits.
  raft::Result<void> Exit();

  // REQUIRES for the rest: Launch has succeeded, and Exit was not called.
  raft::Node& node() const { return *node_; }
  raft::Receiver& receiver() { return *receiver_; }
  const raft::Storage& log() const { return *log_; }
  raft::PeerIdentity IdentityFor(raft::NodeId to) const;
  // Returns true if the node accepts the sender's ids and the message.
  bool Receive(const Packet& packet);
  bool Admits(const Packet& packet);
  // Fires the timer, or calls Tick if the node has none. Returns false if the
  // timer is not due.
  bool FireTimer();
  bool IsIdle() const;
  // Calls `run` for the workers in turn, except `skipped`, until none has a
  // task or `done` is true. Panics if they keep posting tasks. A null `run`
  // runs all of a worker's tasks.
  void Drain(const std::function<void(WorkerId)>& run = nullptr,
             std::optional<WorkerId> skipped = std::nullopt,
             const std::function<bool()>& done = nullptr);

  SimExecutor& executor() { return executor_; }
  const SimExecutor& executor() const { return executor_; }
  // Sees each message that the node sends. May be null.
  std::function<void(const raft::Message&)> on_send;
  std::vector<Packet>& sent() { return sent_; }
  // The arguments of the calls of `on_failure`.
  const std::vector<raft::Error>& failures() const { return failures_; }
  // The arguments of the last call of `on_leader_change`.
  const std::pair<raft::NodeId, raft::Term>& reported_leader() const {
    return reported_leader_;
  }
  bool from_checkpoint() const { return from_checkpoint_; }
  // True if Launch has cut a torn tail off the log.
  bool cut_tail() const { return cut_tail_; }
  // True if Launch has opened the log. A DiskLog may have warnings.
  bool has_opened_log() const { return log_ != nullptr; }
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  raft::Result<std::unique_ptr<raft::LogStore>> OpenDiskLog(
      const raft::NodeOptions& options,
      const raft::durable::DiskOptions& disk_options);
  raft::Result<void> Start(raft::Receiver& receiver) override;
  void Send(raft::Message&& message) override;
  raft::Result<void> SetMember(raft::NodeId /*id*/,
                               std::string_view /*address*/) override {
    return {};
  }
  void RemoveMember(raft::NodeId /*id*/) override {}
  void Stop() override { receiver_ = nullptr; }
  std::optional<uint64_t> CarryIdentity(raft::IdentityGate& gate) override;

  NodeDisk& disk_;
  SimExecutor executor_;
  const uint64_t cluster_;
  raft::NodeId id_ = raft::kNone;
  raft::Receiver* receiver_ = nullptr;
  raft::IdentityGate* gate_ = nullptr;  // Null: no ids are exchanged.
  const raft::Storage* log_ = nullptr;
  bool has_timer_ = true;
  bool cut_tail_ = false;
  std::vector<std::string> warnings_;
  bool from_checkpoint_ = false;
  std::vector<Packet> sent_;
  std::vector<raft::Error> failures_;
  std::pair<raft::NodeId, raft::Term> reported_leader_;
  std::unique_ptr<raft::Node> node_;
};

}  // namespace harness::node_sim
