// Three nodes in one program: elect a leader, write, and read what was written.
// It needs nothing but the library (@raftproof//raft, or raftproof-core); a
// real system would write to a disk, send over sockets and let a clock tick.
#include <array>
#include <iostream>
#include <map>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include "raft/core/config.h"
#include "raft/driver.h"
#include "raft/raw_node.h"
#include "raft/storage/memory_storage.h"
#include "raft/transport/loopback.h"
#include "raft/types.h"

namespace {

// The state machine. A command is a line `key=value`, a snapshot one for each
// key that there is.
class Store {
 public:
  void Apply(std::string_view command) {
    const size_t equals = command.find('=');
    values_[std::string(command.substr(0, equals))] =
        command.substr(equals + 1);
  }
  void Restore(std::string_view snapshot) {
    values_.clear();
    std::istringstream lines{std::string(snapshot)};
    for (std::string line; std::getline(lines, line);) Apply(line);
  }
  // The value of `key`, or nothing.
  std::string Get(std::string_view key) const {
    const auto found = values_.find(std::string(key));
    return found == values_.end() ? "" : found->second;
  }
  friend bool operator==(const Store&, const Store&) = default;

 private:
  std::map<std::string, std::string> values_;
};

// One member: a node, what it has on disk, and its state machine. Where value()
// is called, nothing can fail here; it would throw.
class Member : public raft::Effects {
 public:
  Member(raft::NodeId id, raft::Transport& network)
      : driver_(Start(id)), network_(network) {}
  Member(const Member&) = delete;  // The node reads this member's storage.
  // The application's side of the library: seven small functions.
  raft::Result<void> Write(const raft::SnapshotPtr& snapshot,
                           std::span<const raft::Entry> entries,
                           const raft::HardState* hard_state,
                           bool /*waits*/) override {
    // Memory is durable enough here; a disk would have to be synced.
    if (snapshot != nullptr) storage_.ApplySnapshot(snapshot).value();
    storage_.Append(entries);
    if (hard_state != nullptr) storage_.SetHardState(*hard_state);
    return {};
  }
  void Send(raft::Message&& message) override {
    network_.Send(std::move(message));
  }
  void Apply(const raft::Entry& entry) override {
    // A new leader's first entry is empty; the driver changes the membership.
    if (entry.type != raft::EntryType::kNormal || entry.data.empty()) return;
    store_.Apply(entry.data.view());
  }
  bool Accepts(const raft::Entry&, const raft::ConfChangeV2&) override {
    return true;
  }
  void ChangeFailed(const raft::Entry& entry,
                    const raft::Error& error) override {
    std::cerr << "the membership change at index " << entry.index
              << " failed: " << error.Text() << '\n';
  }
  void Install(const raft::Snapshot& snapshot) override {
    store_.Restore(snapshot.data.view());
  }
  void Read(const raft::Payload& key) override {
    answer_ = store_.Get(key.view());
  }

  raft::RawNode& node() { return driver_.node(); }
  void Run() { driver_.Run(*this); }
  bool leads() const {
    return driver_.node().core().role() == raft::Role::kLeader;
  }
  const Store& store() const { return store_; }
  const std::string& answer() const { return answer_; }

 private:
  raft::Driver Start(raft::NodeId id) {
    auto node =
        raft::RawNode::Create(raft::Config::Recommended(id), storage_);
    const raft::Peer peers[] = {{1, {}}, {2, {}}, {3, {}}};
    node.value().Bootstrap(peers).value();
    return raft::Driver(std::move(*node));
  }

  raft::MemoryStorage storage_;
  Store store_;
  std::string answer_;
  raft::Driver driver_;
  raft::Transport& network_;
};

class Cluster {
 public:
  Cluster() {
    for (raft::NodeId id : {1, 2, 3}) network_.Join(id);
  }
  Member& at(raft::NodeId id) { return members_.at(id - 1); }

  // Everybody works until nothing is in flight.
  void Settle() {
    for (Member& member : members_) member.Run();
    while (auto message = network_.Receive()) {
      Member& receiver = at(message->to);
      // An error means that the node has no use for the message.
      (void)receiver.node().Step(std::move(*message));
      receiver.Run();
    }
  }
  void Tick() {
    for (Member& member : members_) member.node().Tick();
    Settle();
  }
  // The id of the leader, or kNone.
  raft::NodeId Leader() {
    for (raft::NodeId id : {1, 2, 3}) {
      if (at(id).leads()) return id;
    }
    return raft::kNone;
  }

 private:
  raft::Loopback network_;
  std::array<Member, 3> members_ = {Member(1, network_), Member(2, network_),
                                    Member(3, network_)};
};

}  // namespace

int main() {
  Cluster cluster;
  int ticks = 0;
  while (cluster.Leader() == raft::kNone && ticks++ < 100) cluster.Tick();
  const raft::NodeId leader = cluster.Leader();
  if (leader == raft::kNone) return 1;
  std::cout << "node " << leader << " became leader after " << ticks
            << " ticks\n";

  for (const std::string_view command : {"color=red", "color=green", "color=blue"}) {
    cluster.at(leader).node().Propose(raft::Payload(command)).value();
    cluster.Settle();
    std::cout << "wrote " << command << '\n';
  }

  // Any node may answer a read, and none with less than was there when it was
  // asked. The context is ours: the key to look up.
  Member& reader = cluster.at(leader % 3 + 1);
  reader.node().ReadIndex(raft::Payload("color"));
  cluster.Settle();
  std::cout << "a follower read color=" << reader.answer() << '\n';

  cluster.Tick();  // The leader's heartbeat tells all what is committed.
  for (raft::NodeId id : {1, 2, 3}) {
    if (cluster.at(id).store() != cluster.at(leader).store()) return 1;
  }
  std::cout << "all three stores agree\n";
  return reader.answer() == "blue" && std::cout.flush() ? 0 : 1;
}
