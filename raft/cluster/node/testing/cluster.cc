#include "raft/cluster/node/testing/cluster.h"

#include <gtest/gtest.h>

#include <chrono>
#include <utility>

namespace raft {

Done Ticket::TakeDone() {
  return [state = state_](Answer&& answer) {
    const std::lock_guard lock(state->mutex);
    state->answers.push_back(std::move(answer));
  };
}

size_t Ticket::times() const {
  const std::lock_guard lock(state_->mutex);
  return state_->answers.size();
}

Answer Ticket::answer() const {
  const std::lock_guard lock(state_->mutex);
  return state_->answers.empty() ? Answer() : state_->answers.back();
}

NodeOptions TestOptions(NodeId id, size_t founders) {
  NodeOptions options;
  options.config.id = id;
  options.config.election_tick = kElection;
  options.config.max_inflight_messages = 64;
  options.config.disable_proposal_forwarding = true;
  options.config.jitter_seed = 7;
  options.tick = std::chrono::milliseconds(0);
  for (NodeId peer = 1; peer <= founders; ++peer) {
    options.founders.push_back({peer, {}});
  }
  return options;
}

ConfChangeV2 ChangeOf(ConfChangeType type, NodeId id) {
  ConfChangeV2 change;
  change.changes.push_back({type, id});
  return change;
}

TestCluster::TestCluster(size_t size, Adapt adapt, MakeLog make_log)
    : founders_(size),
      adapt_(std::move(adapt)),
      make_log_(std::move(make_log)) {
  for (NodeId id = 1; id <= size; ++id) Start(id);
}

void TestCluster::Start(NodeId id, bool founds) {
  Member& member = members_[id];
  NodeOptions options = TestOptions(id, founds ? founders_ : 0);
  // Ticks pass as fast as they can, so any real disk would seem stalled.
  options.yields_when_sick = make_log_ == nullptr;
  options.identity = IdentityMode::kOff;  // TestNetwork carries no ids.
  adapt_(options);
  member.machine = std::make_unique<ListMachine>();
  member.transport = network_.Connect(id);
  std::unique_ptr<LogStore> log;
  if (make_log_ != nullptr) {
    log = make_log_(id);
  } else {
    auto slow =
        std::make_unique<SlowLog>(std::move(member.stored), member.disk);
    member.log = slow.get();
    log = std::move(slow);
  }
  auto node =
      Node::Start(options, std::move(log), *member.transport, *member.machine);
  ASSERT_TRUE(node.has_value()) << node.error().Text();
  member.node = std::move(*node);
}

void TestCluster::Stop(NodeId id) {
  Member& member = members_.at(id);
  EXPECT_TRUE(member.node->Stop());
  if (member.log != nullptr) member.stored = member.log->storage();
  member.node.reset();
}

// Nothing is in flight, and nobody had anything to say since. A loop that is
// asked a second time has done all that followed from what came before.
void TestCluster::Settle() {
  for (size_t before = network_.Settle();;) {
    for (auto& [id, member] : members_) {
      if (member.node == nullptr) continue;
      if (applying_flows) (void)member.node->ReadLocally("", kElection);
      for (int i = 0; i < 2; ++i) (void)member.node->GetStatus();
    }
    const size_t sent = network_.Settle();
    if (sent == before) return;
    before = sent;
  }
}

void TestCluster::Tick(uint64_t ticks) {
  for (; ticks > 0; --ticks) {
    for (auto& [id, member] : members_) {
      if (member.node != nullptr) member.node->Tick();
    }
    Settle();
  }
}

bool TestCluster::Until(const std::function<bool()>& holds, uint64_t ticks) {
  Settle();
  const auto deadline =
      std::chrono::steady_clock::now() + std::chrono::seconds(10);
  for (uint64_t passed = 0; !holds(); ++passed) {
    if (passed >= ticks && std::chrono::steady_clock::now() > deadline) {
      return false;
    }
    Tick();
  }
  return true;
}

NodeId TestCluster::Leader() {
  NodeId leader = kNone;
  const auto leads = [&] {
    Term term = 0;
    leader = kNone;
    for (auto& [id, member] : members_) {
      if (member.node == nullptr) continue;
      const Glance glance = member.node->GetGlance();
      if (glance.soft_state.role != Role::kLeader || glance.term <= term) {
        continue;
      }
      term = glance.term;
      leader = id;
    }
    return leader != kNone;
  };
  EXPECT_TRUE(Until(leads)) << "nobody leads";
  return leader;
}

Answer TestCluster::Wait(const Ticket& ticket) {
  EXPECT_TRUE(Until([&] { return ticket.times() > 0; })) << "no answer";
  return ticket.answer();
}

std::string TestCluster::TextOf(NodeId id) {
  return node(id).ReadLocally("", kElection).value;
}

std::string TestCluster::Converge() {
  std::string text;
  EXPECT_TRUE(Until([&] {
    text.clear();
    bool first = true;
    for (auto& [id, member] : members_) {
      if (member.node == nullptr) continue;
      const std::string own = TextOf(id);
      if (!first && own != text) return false;
      text = own;
      first = false;
    }
    return true;
  })) << "the nodes do not agree";
  return text;
}

}  // namespace raft
