// What a Node promises its callers and its state machine.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/immediate_answers.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/gate.h"
#include "raft/transport/exchange.h"
#include "raft/types.h"

namespace raft {
namespace {

constexpr uint64_t kLong = 1'000'000;  // Ticks that no test lets pass.

// Calls `hook` with the name of each function.
class HookedMachine : public StateMachine {
 public:
  Result<std::string> Apply(const Entry& entry) override {
    hook("Apply");
    return std::string(entry.data.view());
  }
  bool Accepts(const Entry&, const ConfChangeV2&) override {
    hook("Accepts");
    return true;
  }
  Result<std::string> Changed(const Entry&, const MembershipChange&) override {
    hook("Changed");
    return "";
  }
  std::string Query(std::string_view) override {
    hook("Query");
    return "";
  }
  Picture TakePicture() override {
    hook("TakePicture");
    return Pieces([this](const Put&) -> Result<void> {
      hook("Pieces");
      return {};
    });
  }
  Result<void> Restore(const Snapshot&) override { return {}; }

  std::function<void(std::string_view)> hook = [](std::string_view) {};
};

// A cluster of one node.
class NodeContract : public testing::Test {
 protected:
  void Start() {
    options_.on_failure = [this](const Error& error) {
      failure_.set_value(std::string(error.Text()));
    };
    node_ =
        Node::Start(options_, std::make_unique<MemoryLog>(), line_, machine_)
            .value();
    while (node_->Propose(Payload("first"), kLong).outcome !=
           Outcome::kApplied) {
      node_->Tick();
    }
  }
  void TearDown() override { gate_.Open(); }

  // From now on, the state machine's `function` waits at gate_.
  void StallIn(const char* function) {
    gate_.Close();
    stalled_ = function;
  }
  void StartStallable() {
    machine_.hook = [this](std::string_view function) {
      if (function == "Query") ++queries_;
      if (function == "Accepts" && inside_) overlapped_ = true;
      if (function != stalled_.load()) return;
      inside_ = true;
      gate_.Pass();
      inside_ = false;
    };
    Start();
  }
  // The loop has done all that follows from earlier calls.
  void Settle() {
    for (int i = 0; i < 10; ++i) (void)node_->GetStatus();
  }

  NodeOptions options_ = TestOptions(1, 1);
  Gate gate_;
  std::atomic<const char*> stalled_ = "";
  std::atomic<size_t> queries_ = 0;
  std::atomic<bool> inside_ = false;
  std::atomic<bool> overlapped_ = false;
  std::promise<std::string> failure_;
  Exchange exchange_;
  Exchange::Line line_{exchange_, 1};
  HookedMachine machine_;
  std::unique_ptr<Node> node_;
};

TEST_F(NodeContract, ACallbackThatRetriesForEverDoesNotKeepStopFromEnding) {
  options_.stop_timeout = std::chrono::minutes(1);
  StartStallable();
  StallIn("Apply");
  size_t answers = 0;
  Done retry = [&](Answer&&) {
    ++answers;
    gate_.Open();
    node_->Propose(Payload("x"), kLong, retry);
  };
  node_->Propose(Payload("x"), kLong, retry);
  gate_.AwaitSomebody();
  ASSERT_TRUE(node_->Stop());
  EXPECT_GT(answers, kImmediateRetriesMax);
}

TEST_F(NodeContract, EveryRetryOfABoundedChainIsAnsweredAfterStop) {
  Start();
  ASSERT_TRUE(node_->Stop());
  size_t answers = 0;
  Done retry = [&](Answer&& answer) {
    EXPECT_EQ(answer.reason, Reason::kStopped);
    EXPECT_EQ(node_->Read("", 1).reason, Reason::kStopped);
    if (++answers < kImmediateRetriesMax) node_->Read("", 1, retry);
  };
  node_->Read("", 1, retry);
  EXPECT_EQ(answers, kImmediateRetriesMax);
}

TEST_F(NodeContract, ACallbackThatRetriesWhileTheNodeIsBusySucceedsLater) {
  options_.calls_max = 1;
  StartStallable();
  StallIn("Apply");
  node_->Propose(Payload("slow"), kLong, [](Answer&&) {});
  gate_.AwaitSomebody();
  size_t refusals = 0;
  std::promise<Answer> end;
  Done retry = [&](Answer&& answer) {
    if (answer.reason != Reason::kBusy) return end.set_value(answer);
    if (++refusals == 2 * kImmediateRetriesMax) gate_.Open();
    node_->Propose(Payload("x"), kLong, retry);
  };
  node_->Propose(Payload("x"), kLong, retry);
  EXPECT_EQ(end.get_future().get().outcome, Outcome::kApplied);
  ASSERT_TRUE(node_->Stop());
}

TEST_F(NodeContract, ExpiredReadsAreNotKeptForAStalledStateMachine) {
  options_.calls_max = 50;
  StartStallable();
  StallIn("Apply");
  node_->Propose(Payload("slow"), kLong, [](Answer&&) {});
  gate_.AwaitSomebody();
  size_t expired = 0;
  const Done count = [&](Answer&& answer) {
    expired += answer.reason == Reason::kDeadline ? 1 : 0;
  };
  for (int round = 0; round < 100; ++round) {
    for (int i = 0; i < 20; ++i) {
      node_->ReadLocally("", 1, count);
      node_->Read("", 1, count);
    }
    Settle();
    node_->Tick();
    Settle();
  }
  EXPECT_EQ(expired, 4000U);
  gate_.Open();
  EXPECT_EQ(node_->Read("", kLong).outcome, Outcome::kApplied);
  EXPECT_LE(queries_, options_.calls_max);
}

class AcceptsWaitsFor : public NodeContract,
                        public testing::WithParamInterface<std::string> {};

TEST_P(AcceptsWaitsFor, TheApplyThread) {
  const bool pictures = GetParam() == "TakePicture";
  options_.snapshot_every = pictures ? 10 : 0;
  StartStallable();
  StallIn(GetParam().c_str());
  if (pictures) {
    while (node_->GetGlance().applied < 10) {
      (void)node_->Propose(Payload("x"), kLong);
      Settle();
    }
  } else {
    node_->ReadLocally("", kLong, [](Answer&&) {});
  }
  gate_.AwaitSomebody();
  std::promise<Outcome> changed;
  const Index before = node_->GetGlance().commit;
  node_->Change(ChangeOf(ConfChangeType::kAddLearnerNode, 2), kLong,
                [&](Answer&& answer) { changed.set_value(answer.outcome); });
  while (node_->GetGlance().commit == before) Settle();
  Settle();
  gate_.Open();
  EXPECT_EQ(changed.get_future().get(), Outcome::kApplied);
  EXPECT_FALSE(overlapped_);
}

INSTANTIATE_TEST_SUITE_P(Each, AcceptsWaitsFor,
                         testing::Values("TakePicture", "Query"));

class AnExceptionIn : public NodeContract,
                      public testing::WithParamInterface<std::string> {};

TEST_P(AnExceptionIn, StopsTheNodeAndReachesOnFailure) {
  options_.snapshot_every = 10;
  const auto armed = std::make_shared<std::atomic<bool>>(false);
  machine_.hook = [armed, name = GetParam()](std::string_view function) {
    if (*armed && function == name) throw std::runtime_error("mine");
  };
  options_.admit = [this](std::string_view, const LogLoad&) -> Result<void> {
    machine_.hook("admit");
    return {};
  };
  Start();
  *armed = true;
  node_->Read("", kLong, [this](Answer&&) { machine_.hook("Done"); });
  (void)node_->Change(ChangeOf(ConfChangeType::kAddLearnerNode, 2), kLong);
  for (int i = 0; i < 10; ++i) (void)node_->Propose(Payload("x"), kLong);
  EXPECT_EQ(failure_.get_future().get(), "uncaught exception: mine");
  EXPECT_TRUE(node_->GetGlance().stopped);
  EXPECT_EQ(node_->Propose(Payload("x"), kLong).reason, Reason::kStopped);
}

INSTANTIATE_TEST_SUITE_P(Each, AnExceptionIn,
                         testing::Values("Apply", "Accepts", "Changed", "Query",
                                         "TakePicture", "Pieces", "Done",
                                         "admit"));

// Catches the Receiver, to deliver messages by hand.
class Inlet : public Exchange::Line {
 public:
  using Line::Line;
  Result<void> Start(Receiver& to) override {
    receiver = &to;
    return Line::Start(to);
  }
  Receiver* receiver = nullptr;
};

TEST_F(NodeContract, WaitingMessagesAreBoundedInBytes) {
  options_.message_bytes_max = 3000;
  Inlet inlet(exchange_, 1);
  const auto node =
      Node::Start(options_, std::make_unique<MemoryLog>(), inlet, machine_)
          .value();
  gate_.Close();
  node->ReadLocally("", kLong, [this](Answer&&) { gate_.Pass(); });
  gate_.AwaitSomebody();
  const auto deliver = [&] {
    Message message{.type = MessageType::kProp, .to = 1, .from = 2};
    message.entries.push_back({.data = Payload(std::string(1000, 'x'))});
    return inlet.receiver->Deliver(std::move(message)).has_value();
  };
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(deliver());
  EXPECT_FALSE(deliver());
  gate_.Open();
  (void)node->GetStatus();
  EXPECT_TRUE(deliver());
}

TEST_F(NodeContract, TheLongestCommandIsAppliedAndALongerOneIsRefused) {
  Start();
  const std::string longest(options_.command_bytes_max, 'x');
  EXPECT_EQ(node_->Propose(Payload(longest), kLong).outcome, Outcome::kApplied);
  EXPECT_EQ(node_->Propose(Payload(longest + "x"), kLong).reason,
            Reason::kRejected);
}

// The leader and one follower are cut off from a majority, and the leader's
// process is paused for longer than its lease.
TEST(Lease, EndsDuringAPauseAlsoForAReadThatAFollowerForwards) {
  std::map<NodeId, std::atomic<int64_t>> hours;
  TestCluster cluster(5, [&](NodeOptions& options) {
    options.config.read_only_option = ReadOnlyOption::kLeaseBased;
    options.config.lease_margin = 2;
    options.tick = std::chrono::hours(1);
    options.clock = [&own = hours[options.config.id]] {
      return std::chrono::hours(own.load());
    };
  });
  const NodeId leader = cluster.Leader();
  const NodeId follower = leader % 5 + 1;
  cluster.Tick(3);
  for (NodeId id = 1; id <= 5; ++id) {
    if (id != leader && id != follower) cluster.network().Cut(id);
  }
  Ticket within;
  cluster.node(follower).Read("", 3, within.TakeDone());
  ASSERT_EQ(cluster.Wait(within).outcome, Outcome::kApplied);

  hours[leader] += 3 * kElection;
  Ticket after;
  cluster.node(follower).Read("", 3, after.TakeDone());
  EXPECT_EQ(cluster.Wait(after).reason, Reason::kDeadline);
}

}  // namespace
}  // namespace raft
