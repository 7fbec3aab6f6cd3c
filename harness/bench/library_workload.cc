#include "harness/bench/library_workload.h"

#include <fmt/format.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/base/check.h"
#include "raft/raw_node.h"
#include "raft/storage/memory_storage.h"
#include "raft/wire/codec.h"

namespace harness {
namespace {

using Round = Workload::Round;

constexpr raft::Index kCompactEvery = 10000;

struct Node {
  raft::MemoryStorage storage;
  std::optional<raft::RawNode> raw;
  raft::Ready ready;
  std::vector<raft::Message> inbox;
  raft::Index applied = 1;
  uint64_t count = 0;  // Of the entries applied.
  uint64_t sum = 0;    // Of their first bytes.
  uint64_t reads = 0;
};

// A cluster that does all there is to do after each round of proposals.
class Cluster {
 public:
  explicit Cluster(const Workload& workload)
      : coded_(workload.coded), nodes_(workload.nodes) {
    auto snapshot = std::make_shared<raft::Snapshot>();
    snapshot->index = 1;
    snapshot->term = 1;
    for (raft::NodeId id = 1; id <= workload.nodes; ++id) {
      snapshot->conf_state.voters.push_back(id);
    }
    for (raft::NodeId id = 1; id <= workload.nodes; ++id) {
      Node& node = At(id);
      RAFT_CHECK(node.storage.ApplySnapshot(snapshot).has_value(), "empty");
      raft::Config config;
      config.id = id;
      // As in the program that measures etcd/raft.
      config.max_uncommitted_entries_size = 0;
      config.check_quorum = false;
      config.pre_vote = false;
      config.applied = 1;
      config.batch_appends = workload.round == Round::kBatched;
      config.merge_acknowledgements = workload.round == Round::kMerged;
      node.raw.emplace(*raft::RawNode::Create(config, node.storage));
    }
    Elect(1);
  }

  void Elect(raft::NodeId id) {
    At(id).raw->Campaign();
    Stabilize();
    RAFT_CHECK(At(id).raw->core().role() == raft::Role::kLeader, "no leader");
  }

  void Propose(raft::NodeId id, std::string_view data) {
    RAFT_CHECK(At(id).raw->Propose(raft::Payload(data)).has_value(), "dropped");
  }

  // Proposals that travel as one message, as a follower would pass them on.
  void ProposeTogether(raft::NodeId id, std::string_view data, size_t count) {
    raft::Message message;
    message.type = raft::MessageType::kProp;
    message.from = id;
    for (size_t i = 0; i < count; ++i) {
      message.entries.emplace_back().data = raft::Payload(data);
    }
    RAFT_CHECK(At(id).raw->Step(std::move(message)).has_value(), "dropped");
  }

  void Read(raft::NodeId id) {
    At(id).raw->ReadIndex(raft::Payload("12345678"));
    Stabilize();
  }

  void Stabilize() {
    for (bool worked = true; worked;) {
      worked = false;
      for (Node& node : nodes_) {
        for (raft::Message& message : node.inbox) {
          (void)node.raw->Step(std::move(message));
        }
        node.inbox.clear();
        while (node.raw->HasReady()) {
          worked = true;
          Process(node);
        }
      }
    }
  }

  Node& At(raft::NodeId id) { return nodes_[id - 1]; }

 private:
  // A function of its own, as in any application.
  [[gnu::noinline]] void Process(Node& node) {
    node.raw->TakeReady(node.ready);
    if (node.ready.hard_state)
      node.storage.SetHardState(*node.ready.hard_state);
    node.storage.Append(node.ready.entries);
    if (coded_) {
      for (const raft::Message& message : node.ready.messages)
        SendCoded(message);
    } else {
      for (raft::Message& message : node.ready.messages)
        At(message.to).inbox.push_back(std::move(message));
    }
    node.reads += node.ready.read_states.size();
    for (const raft::Entry& entry : node.ready.committed_entries) {
      node.applied = entry.index;
      ++node.count;
      if (!entry.data.empty()) node.sum += entry.data.view().front();
    }
    node.raw->Advance();
    if (node.applied < node.storage.FirstIndex() + kCompactEvery) return;
    RAFT_CHECK(node.storage.Compact(node.applied).has_value(), "compacted");
  }

  void SendCoded(const raft::Message& message) {
    bytes_.clear();
    raft::wire::AppendTo(message, bytes_);
    At(message.to).inbox.push_back(*raft::wire::DecodeMessage(bytes_));
  }

  bool coded_;
  std::string bytes_;
  std::vector<Node> nodes_;  // Never grows: nodes point to their storages.
};

template <typename Do>
Measured Repeat(uint64_t rounds, const Do& round) {
  const Reading before = ReadCounters();
  for (uint64_t i = 0; i < rounds; ++i) round();
  return {before, ReadCounters()};
}

Measured Commit(Cluster& cluster, const Workload& workload, uint64_t rounds) {
  constexpr uint64_t kWarmingRounds = 200;
  const std::string data(workload.payload, 'x');
  const auto round = [&] {
    if (workload.round == Round::kTogether) {
      cluster.ProposeTogether(1, data, workload.batch);
    } else {
      for (size_t i = 0; i < workload.batch; ++i) cluster.Propose(1, data);
    }
    cluster.Stabilize();
  };
  const raft::Index first = cluster.At(1).applied;
  Repeat(kWarmingRounds, round);
  const Measured measured = Repeat(rounds, round);
  const uint64_t count = (kWarmingRounds + rounds) * workload.batch;
  for (raft::NodeId id = 1; id <= workload.nodes; ++id) {
    const Node& node = cluster.At(id);
    // The leader's empty entry is counted, too.
    RAFT_CHECK(node.count == count + 1 && node.sum == count * 'x' &&
                   node.applied == first + count,
               "of {} proposals node {} applied {} up to {}, with the sum {}",
               count, id, node.count - 1, node.applied, node.sum);
  }
  return measured;
}

Measured Copy(Cluster& cluster, uint64_t rounds) {
  for (int i = 0; i < 9; ++i) {
    cluster.Propose(1, "sixteen bytes...");
    cluster.Stabilize();
  }
  const Node& node = cluster.At(1);
  return Repeat(rounds, [&] {
    const raft::MemoryStorage storage = node.storage;
    const raft::RawNode copy(*node.raw, storage);
    RAFT_CHECK(copy.core().term() != 0, "a copy is empty");
  });
}

}  // namespace

std::string Name(const Workload& workload) {
  constexpr std::string_view kRounds[] = {
      "commit",   "commit, merged", "batch_appends",   "one proposal",
      "election", "read index",     "copy of a leader"};
  std::string name = fmt::format(
      "{} n={}", kRounds[std::to_underlying(workload.round)], workload.nodes);
  if (workload.round <= Round::kTogether) {
    name += fmt::format(" {}x{} bytes", workload.batch, workload.payload);
  }
  return workload.coded ? name + " coded" : name;
}

Measured Measure(const Workload& workload, uint64_t rounds) {
  Cluster cluster(workload);
  uint64_t done = 0;
  switch (workload.round) {
    case Round::kElection:
      return Repeat(rounds,
                    [&] { cluster.Elect(1 + ++done % workload.nodes); });
    case Round::kRead:
      return Repeat(rounds, [&] {
        cluster.Read(1);
        RAFT_CHECK(cluster.At(1).reads == ++done, "a read was lost");
      });
    case Round::kCopy:
      return Copy(cluster, rounds);
    default:
      return Commit(cluster, workload, rounds);
  }
}

}  // namespace harness
