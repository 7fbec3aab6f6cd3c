#include "harness/backends/subject/subject_backend.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <initializer_list>
#include <map>
#include <memory>
#include <utility>

#include "harness/action/apply.h"

namespace harness::subject {
namespace {

// A node's term is the number of its ticks.
class TickCounter final : public Subject {
 public:
  explicit TickCounter(int& requests) : requests_(requests) {}
  raft::Result<Hello> Greet() override { return Hello(); }
  raft::Result<Reply> Send(const Request& request) override {
    ++requests_;
    if (request.kind == Request::Kind::kBegin) ticks_.clear();
    if (request.kind == Request::Kind::kTick) ++ticks_[request.node];
    return Reply{.status = Status{.term = ticks_[request.node]}};
  }

 private:
  int& requests_;
  std::map<raft::NodeId, uint64_t> ticks_;
};

class SessionTest : public testing::Test {
 protected:
  World Start() { return backend->Start({}); }
  // Returns the term of the last node.
  static raft::Term Tick(World& world,
                         std::initializer_list<raft::NodeId> nodes) {
    for (const raft::NodeId node : nodes) {
      EXPECT_FALSE(Applier().Apply(world, {.verb = Verb::kTick, .node = node}));
    }
    return world.member(*std::rbegin(nodes)).View().term;
  }

  int requests = 0;
  std::shared_ptr<SubjectBackend> backend =
      *SubjectBackend::Open(std::make_unique<TickCounter>(requests));
};

TEST_F(SessionTest, CopiesOfAWorldContinueIndependently) {
  World one = Start();
  Tick(one, {1});
  World other = one;
  EXPECT_EQ(Tick(one, {1, 1, 2}), 1U);
  EXPECT_EQ(Tick(other, {2, 2, 1}), 2U);
  EXPECT_EQ(Tick(one, {1}), 4U);
  EXPECT_EQ(Tick(other, {2}), 3U);
}

TEST_F(SessionTest, ACopyThatRepeatsTheSameActionsSendsNothing) {
  World one = Start();
  World other = one;
  Tick(one, {1, 2, 1});
  requests = 0;
  EXPECT_EQ(Tick(other, {1, 2, 1}), 2U);
  EXPECT_EQ(requests, 0);
  EXPECT_EQ(one.GetFingerprint(), other.GetFingerprint());
}

TEST_F(SessionTest, WithTheCacheOnlyANodeWithNewInputRuns) {
  backend->UseCache(true);
  World first = Start();
  Tick(first, {1, 2, 3, 1});
  requests = 0;
  World second = Start();
  EXPECT_EQ(Tick(second, {3, 2, 1, 1}), 2U);
  EXPECT_EQ(requests, 0);
  EXPECT_EQ(Tick(second, {2}), 2U);
  EXPECT_EQ(requests, 4);  // `begin`, and the start and two ticks of node 2.
  EXPECT_EQ(Tick(second, {1}), 3U);
}

}  // namespace
}  // namespace harness::subject
