// However a node stops, every call ends, and so does the stop.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdlib>
#include <memory>
#include <random>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/gate.h"
#include "raft/cluster/node/testing/list_machine.h"
#include "raft/cluster/node/testing/network.h"
#include "raft/cluster/node/testing/slow_log.h"
#include "raft/types.h"

namespace raft {
namespace {

// How often the random test stops a node: more at night.
int Stops() {
  const char* stops = std::getenv("RAFT_NODE_STOPS");
  return stops == nullptr ? 60 : std::atoi(stops);
}

// A single node that a clock ticks, fast.
struct Single {
  Single() {
    options.tick = std::chrono::milliseconds(1);
    options.config.election_tick = 3;
    options.snapshot_every = 3;
    options.identity = IdentityMode::kOff;
  }
  void Start() {
    transport = network.Connect(1);
    auto started =
        Node::Start(options, std::make_unique<SlowLog>(MemoryStorage(), disk),
                    *transport, machine);
    ASSERT_TRUE(started.has_value()) << started.error().Text();
    node = std::move(*started);
  }
  // Applies `text`, however long the node takes to lead.
  void Write(const char* text) {
    while (node->Propose(Payload(text), 1000).outcome != Outcome::kApplied) {
    }
  }

  NodeOptions options = TestOptions(1, 1);
  TestNetwork network;
  std::shared_ptr<SlowDisk> disk = std::make_shared<SlowDisk>();
  std::unique_ptr<PeerTransport> transport;
  ListMachine machine;
  std::unique_ptr<Node> node;
};

// One call of each kind, by its number; returns its answer.
Answer Call(Node& node, uint64_t kind) {
  switch (kind % 5) {
    case 0:
      return node.Propose(Payload("x"), kUnlimited / 2);
    case 1:
      return node.Change(ChangeOf(ConfChangeType::kAddLearnerNode, 2),
                         kUnlimited / 2);
    case 2:
      return node.Read("", kUnlimited / 2);
    case 3:
      return node.ReadLocally("", kUnlimited / 2);
    default:
      return node.Transfer(1, kUnlimited / 2);
  }
}

// Calls of all kinds begin before, during and after each stop, which comes at a
// random moment, from two threads at once.
TEST(Stop, EveryCallAroundARandomStopEndsAndSaysSo) {
  std::mt19937_64 random(1);
  for (int stop = 0; stop < Stops(); ++stop) {
    Single single;
    single.options.calls_max = 1 + random() % 8;
    single.options.batches_max = 1 + random() % 2;
    single.Start();
    std::atomic<uint64_t> calls = 0;
    std::vector<std::thread> callers;
    for (uint64_t caller = 0; caller < 3; ++caller) {
      callers.emplace_back([&, caller] {
        for (uint64_t kind = caller;; ++kind) {
          const Answer answer = Call(*single.node, kind);
          ++calls;
          if (answer.reason == Reason::kStopped) return;
        }
      });
    }
    const uint64_t moment = random() % 400;
    while (calls < moment) std::this_thread::yield();
    std::thread other([&] { EXPECT_TRUE(single.node->Stop()); });
    EXPECT_TRUE(single.node->Stop());
    other.join();
    for (std::thread& caller : callers) caller.join();
    for (uint64_t kind = 0; kind < 5; ++kind) {
      const Answer answer = Call(*single.node, kind);
      EXPECT_EQ(answer.reason, Reason::kStopped);
      EXPECT_EQ(answer.outcome, Outcome::kRefused);
    }
    EXPECT_FALSE(single.node->GetStatus());
  }
}

TEST(Stop, ADiskThatIsBlockedHoldsNobodyUp) {
  Single single;
  single.options.stop_timeout = std::chrono::milliseconds(5);
  single.Start();
  single.Write("a");
  single.disk->Hold();
  Ticket put;
  single.node->Propose(Payload("b"), kUnlimited / 2, put.TakeDone());
  const Result<void> stopped = single.node->Stop();
  ASSERT_FALSE(stopped);
  EXPECT_TRUE(stopped.error().Text().ends_with("in time"));
  EXPECT_EQ(put.answer().outcome, Outcome::kUnknown);
  EXPECT_EQ(put.answer().reason, Reason::kStopped);
  single.disk->Release();
  EXPECT_TRUE(single.node->Stop());
}

TEST(Stop, ASnapshotUnderWayHoldsNobodyUp) {
  Single single;
  Gate gate;
  gate.Close();
  single.options.stop_timeout = std::chrono::milliseconds(5);
  single.machine.on_picture = [&] {
    gate.Pass();
    return Result<void>();
  };
  single.Start();
  for (int i = 0; i < 4; ++i) single.Write("a");
  gate.AwaitSomebody();
  const Result<void> stopped = single.node->Stop();
  ASSERT_FALSE(stopped);
  EXPECT_TRUE(stopped.error().Text().ends_with("in time"));
  gate.Open();
  single.node.reset();
}

TEST(Stop, AStateMachineThatIsBlockedHoldsNobodyUpWithAllQueuesFull) {
  Single single;
  Gate gate;
  single.options.stop_timeout = std::chrono::milliseconds(5);
  single.options.calls_max = 3;
  single.options.batches_max = 1;
  single.machine.on_apply = [&](const Entry&) { gate.Pass(); };
  single.Start();
  single.Write("a");
  gate.Close();
  std::vector<Ticket> puts(5);
  for (Ticket& put : puts) {
    single.node->Propose(Payload("b"), kUnlimited / 2, put.TakeDone());
  }
  gate.AwaitSomebody();
  const Result<void> stopped = single.node->Stop();
  ASSERT_FALSE(stopped);
  EXPECT_TRUE(stopped.error().Text().ends_with("in time"));
  for (const Ticket& put : puts) EXPECT_EQ(put.times(), 1u);
  EXPECT_EQ(puts[0].answer().reason, Reason::kStopped);
  EXPECT_EQ(puts[4].answer().reason, Reason::kBusy);
  gate.Open();
  single.node.reset();
}

TEST(Stop, TheStateMachineAndAnAnswerMayStopTheNode) {
  Single single;
  single.options.stop_timeout = std::chrono::milliseconds(5);
  single.machine.on_apply = [&](const Entry& entry) {
    if (entry.data.view() == "stop") (void)single.node->Stop();
  };
  single.Start();
  single.Write("a");
  const Answer answer = single.node->Propose(Payload("stop"), kUnlimited / 2);
  EXPECT_EQ(answer.reason, Reason::kStopped);

  Single second;
  second.options.stop_timeout = std::chrono::milliseconds(5);
  second.Start();
  second.Write("a");
  Ticket read;
  second.node->Read("", kUnlimited / 2,
                    [&, done = read.TakeDone()](Answer&& answer) {
                      (void)second.node->Stop();
                      done(std::move(answer));
                    });
  while (read.times() == 0) std::this_thread::yield();
  EXPECT_EQ(read.answer().value, "a\n");
}

}  // namespace
}  // namespace raft
