#include "raft/cluster/node/testing/stepped_cluster.h"

#include <chrono>
#include <utility>

namespace raft {
namespace {

constexpr uint64_t kDeadlineTicks = 1'000'000;

class SteppedQueue final : public TaskQueue {
 public:
  explicit SteppedQueue(std::function<void()> after_round)
      : after_round_(std::move(after_round)) {}

  // Returns false if it had no task.
  bool RunRound() {
    if (tasks_.empty()) return false;
    running_ = true;
    for (auto& task : std::exchange(tasks_, {})) task();
    after_round_();
    running_ = false;
    return true;
  }

  bool Post(MoveOnlyFunction<void()> task) override {
    if (!closed_) tasks_.push_back(std::move(task));
    return !closed_;
  }
  void Close() override { closed_ = true; }
  bool IsClosed() override { return closed_; }
  bool EndsBefore(std::chrono::steady_clock::time_point /*deadline*/) override {
    Join();
    return true;
  }
  void Join() override { RunRound(); }
  bool IsThisThread() const override { return running_; }

 private:
  const std::function<void()> after_round_;
  std::vector<MoveOnlyFunction<void()>> tasks_;
  bool closed_ = false;
  bool running_ = false;
};

}  // namespace

// It is also its node's executor and transport.
struct SteppedCluster::Member final : Executor, PeerTransport {
  explicit Member(SteppedCluster& owner) : cluster(owner) {}

  std::unique_ptr<TaskQueue> NewQueue(const char* name,
                                      std::function<void()> after_round,
                                      OnException /*on_exception*/) override {
    auto queue = std::make_unique<SteppedQueue>(std::move(after_round));
    queues[name] = queue.get();
    return queue;
  }
  std::unique_ptr<PeriodicTimer> NewTimer(
      std::chrono::milliseconds /*interval*/,
      std::function<void()> /*fire*/) override {
    return std::make_unique<PeriodicTimer>();
  }
  std::chrono::nanoseconds Now() override { return {}; }
  uint64_t Random() override { return ++cluster.random_ << 32U; }

  Result<void> Start(Receiver& started) override {
    receiver = &started;
    return {};
  }
  void Send(Message&& message) override {
    if (cluster.passes(message)) return cluster.Carry(std::move(message));
    cluster.kept.push_back(std::move(message));
  }
  Result<void> SetMember(NodeId /*id*/, std::string_view /*address*/) override {
    return {};
  }
  void RemoveMember(NodeId /*id*/) override {}
  void Stop() override {}
  bool CanDial(NodeId id) const override { return id != cluster.undialed; }

  SteppedCluster& cluster;
  std::map<std::string, SteppedQueue*> queues;
  bool apply_stalled = false;
  Receiver* receiver = nullptr;
  IndexedListMachine machine;
  std::shared_ptr<SlowDisk> disk = std::make_shared<SlowDisk>();
  const MemoryLog* log = nullptr;
  std::unique_ptr<Node> node;
};

SteppedCluster::SteppedCluster(Adapt adapt) : adapt_(std::move(adapt)) {
  for (NodeId id = 1; id <= 3; ++id) Start(id, {});
  Tick(4 * kElection);
  Transfer(1, 1);
  Tick();
}

SteppedCluster::~SteppedCluster() {
  for (auto& [id, member] : members_) {
    member->disk->Release();
    (void)member->node->Stop();
  }
}

Node& SteppedCluster::node(NodeId id) { return *members_.at(id)->node; }

IndexedListMachine& SteppedCluster::machine(NodeId id) {
  return members_.at(id)->machine;
}

SlowDisk& SteppedCluster::disk(NodeId id) { return *members_.at(id)->disk; }

void SteppedCluster::Start(NodeId id, MemoryStorage stored) {
  Member& member = *(members_[id] = std::make_unique<Member>(*this));
  NodeOptions options = TestOptions(id, 3);
  options.config = Config::Recommended(id);
  options.identity = IdentityMode::kOff;
  options.executor = &member;
  adapt_(options, member.machine);
  auto log = std::make_unique<SlowLog>(std::move(stored), member.disk);
  member.log = log.get();
  member.node =
      Node::Start(options, std::move(log), member, member.machine).value();
}

void SteppedCluster::Restart(NodeId id) {
  node(id).Stop().value();
  Start(id, members_.at(id)->log->storage());
}

void SteppedCluster::StallApply(NodeId id, bool stalled) {
  members_.at(id)->apply_stalled = stalled;
}

void SteppedCluster::Isolate(NodeId id) {
  passes = [id](Message& message) {
    // A request for a transfer names the successor as its sender.
    return (message.from != id ||
            message.type == MessageType::kTransferLeader) &&
           message.to != id;
  };
}

void SteppedCluster::Carry(Message message) {
  const NodeId to = message.to;
  if (!members_.contains(to)) return;
  if (message.type == MessageType::kSnap) {
    members_.at(message.from)->receiver->SnapshotEnded(to, /*arrived=*/true);
  }
  (void)members_.at(to)->receiver->Deliver(std::move(message));
}

void SteppedCluster::Run() {
  for (bool ran = true; std::exchange(ran, false);) {
    for (auto& [id, member] : members_) {
      for (auto& [name, queue] : member->queues) {
        if (member->apply_stalled && name == kApplyWorker) continue;
        ran |= queue->RunRound();
      }
    }
  }
}

void SteppedCluster::Tick(uint64_t ticks) {
  for (Run(); ticks > 0; --ticks) {
    for (auto& [id, member] : members_) {
      member->node->Tick();
      Run();
    }
  }
}

void SteppedCluster::Deliver(const std::vector<Message>& messages) {
  for (const Message& message : messages) Carry(message);
  Run();
}

Ticket SteppedCluster::Propose(NodeId id, std::string_view command) {
  Ticket ticket;
  node(id).Propose(Payload(command), kDeadlineTicks, ticket.TakeDone());
  Run();
  return ticket;
}

Ticket SteppedCluster::Change(NodeId id, const ConfChangeV2& change,
                              ChangeWaivers waivers) {
  Ticket ticket;
  node(id).Change(change, kDeadlineTicks, ticket.TakeDone(), waivers);
  Run();
  return ticket;
}

Ticket SteppedCluster::Transfer(NodeId id, NodeId to) {
  Ticket ticket;
  node(id).Transfer(to, kDeadlineTicks, ticket.TakeDone());
  Run();
  return ticket;
}

}  // namespace raft
