// SteppedCluster: three nodes with default options on the test's own thread.
// Nothing runs between its calls, so a test sees the same order every time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/cluster/node/node.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/list_machine.h"
#include "raft/cluster/node/testing/slow_log.h"
#include "raft/types.h"

namespace raft {

// A ListMachine that can report a durable index.
class IndexedListMachine final : public ListMachine {
 public:
  Result<std::string> Apply(const Entry& entry) override {
    index_ = entry.index;
    return ListMachine::Apply(entry);
  }
  Result<std::string> Changed(const Entry& entry,
                              const MembershipChange& change) override {
    index_ = entry.index;
    return ListMachine::Changed(entry, change);
  }
  Result<void> Restore(const Snapshot& snapshot) override {
    index_ = snapshot.index;
    ++restores;
    return ListMachine::Restore(snapshot);
  }
  std::optional<Index> DurableIndex() override {
    return on_disk ? std::optional(index_) : std::nullopt;
  }
  Result<void> FlushState() override { return {}; }

  std::optional<StateDigest> CurrentStateDigest() override {
    if (!digest_scheme) return std::nullopt;
    return StateDigest{*digest_scheme, std::hash<std::string>()(Query(""))};
  }

  std::optional<uint64_t> digest_scheme;
  bool on_disk = false;
  int restores = 0;

 private:
  Index index_ = 0;
};

class SteppedCluster {
 public:
  using Adapt = std::function<void(NodeOptions&, IndexedListMachine&)>;

  // Node 1 leads when it returns.
  explicit SteppedCluster(Adapt adapt = [](auto&, auto&) {});
  ~SteppedCluster();
  SteppedCluster(const SteppedCluster&) = delete;
  SteppedCluster& operator=(const SteppedCluster&) = delete;

  Node& node(NodeId id);
  IndexedListMachine& machine(NodeId id);
  SlowDisk& disk(NodeId id);
  Glance At(NodeId id) { return node(id).GetGlance(); }
  bool Leads(NodeId id) { return At(id).soft_state.role == Role::kLeader; }
  std::string TextOf(NodeId id) { return machine(id).Query(""); }

  void StallApply(NodeId id, bool stalled = true);
  void Restart(NodeId id);
  // Sets `passes`. kNone isolates nobody.
  void Isolate(NodeId id);

  // These return when no worker has a task.
  void Run();
  void Tick(uint64_t ticks = 1);
  void Deliver(const std::vector<Message>& messages);
  Ticket Propose(NodeId id, std::string_view command);
  Ticket Change(NodeId id, const ConfChangeV2& change,
                ChangeWaivers waivers = {});
  Ticket Transfer(NodeId id, NodeId to);

  // Sees each message that is sent, and may change it. If it returns false, the
  // message goes to `kept`.
  std::function<bool(Message&)> passes = [](Message&) { return true; };
  std::vector<Message> kept;
  NodeId undialed = kNone;  // See PeerTransport::CanDial.

 private:
  struct Member;

  void Start(NodeId id, MemoryStorage stored);
  void Carry(Message message);

  const Adapt adapt_;
  uint64_t random_ = 0;
  std::map<NodeId, std::unique_ptr<Member>> members_;
};

}  // namespace raft
