#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <memory>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "harness/node_sim/simulation.h"
#include "raft/cluster/state_machine.h"

namespace harness {
namespace {

using testing::HasSubstr;

enum class QueueBug : uint8_t {
  kNone,
  kForgetsCounter,    // A snapshot lacks the next ticket.
  kForgetsReply,      // It lacks the replies for retries.
  kAcceptsOldRetry,   // Only a client's last request is recognized.
  kKeepsCachedReply,  // Restore leaves the cache of queries.
  kCrashesInRestore,
};

// Hands out tickets, and serves them in order. It throws at any call that a
// node does not make.
class Tickets final : public raft::StateMachine {
 public:
  explicit Tickets(QueueBug bug) : bug_(bug) {}

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    Expect(members_ != 0);
    Advance(entry.index, entry.term);
    uint64_t client = 0;
    uint64_t sequence = 0;
    std::string verb;
    std::istringstream(std::string(entry.data.view())) >> client >> sequence >>
        verb;
    Session& session = sessions_[client];
    if (sequence == session.sequence) return std::to_string(session.reply);
    if (sequence < session.sequence && bug_ != QueueBug::kAcceptsOldRetry)
      return "old";
    cached_.clear();
    if (verb == "take") ++next_;
    if (verb == "serve" && served_ < next_) ++served_;
    session = {sequence, verb == "take" ? next_ : served_};
    return std::to_string(session.reply);
  }
  raft::Result<std::string> Changed(
      const raft::Entry& entry, const raft::MembershipChange& change) override {
    Advance(entry.index, entry.term);
    members_ = change.members.voters.size();
    return "";
  }
  std::string Query(std::string_view /*query*/) override {
    if (cached_.empty()) cached_ = std::to_string(next_ - served_);
    return cached_;
  }
  Picture TakePicture() override {
    std::string text = fmt::format(
        "{} {}", bug_ == QueueBug::kForgetsCounter ? served_ : next_, served_);
    for (const auto& [client, session] : sessions_) {
      text += fmt::format(" {} {} {}", client, session.sequence,
                          bug_ == QueueBug::kForgetsReply ? 0 : session.reply);
    }
    return Bytes([text] { return text; });
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    if (bug_ == QueueBug::kCrashesInRestore && next_ != 0) std::raise(SIGSEGV);
    Advance(snapshot.index, snapshot.term);
    members_ = snapshot.conf_state.voters.size();
    if (bug_ != QueueBug::kKeepsCachedReply) cached_.clear();
    std::istringstream in{std::string(snapshot.data.view())};
    in >> next_ >> served_;
    sessions_.clear();
    for (uint64_t client = 0; in >> client;)
      in >> sessions_[client].sequence >> sessions_[client].reply;
    return {};
  }

 private:
  struct Session {
    uint64_t sequence = 0;
    uint64_t reply = 0;
  };

  static void Expect(bool holds) {
    if (!holds) throw std::logic_error("no node makes this call");
  }
  void Advance(raft::Index index, raft::Term term) {
    Expect(index > last_.index && term >= last_.term);
    last_ = {.term = term, .index = index};
  }

  const QueueBug bug_;
  raft::EntryId last_;
  size_t members_ = 0;
  uint64_t next_ = 0;
  uint64_t served_ = 0;
  std::map<uint64_t, Session> sessions_;
  std::string cached_;
};

Workload Queue(QueueBug bug) {
  return {.make = [bug] { return std::make_unique<Tickets>(bug); },
          .command =
              [](Draw& draw) {
                return fmt::format("{} {} {}", draw.client(), draw.sequence(),
                                   draw.Below(2) == 0 ? "take" : "serve");
              },
          .query = [](Draw&) { return "waiting"; },
          .retries = true};
}

SimulationOptions InTempDir(SimulationOptions options = {}) {
  options.out = testing::TempDir();
  return options;
}

TEST(CallsAlone, ExplainsEachBugInAFewCallsFromAnySeed) {
  for (const QueueBug bug :
       {QueueBug::kForgetsCounter, QueueBug::kForgetsReply,
        QueueBug::kAcceptsOldRetry, QueueBug::kKeepsCachedReply}) {
    for (uint64_t seed = 1; seed < 10'000; seed += 1000) {
      const SimulationResult found =
          Simulate(Queue(bug), InTempDir({.seed = seed, .only = "calls"}));
      EXPECT_EQ(found.runs, 0U);
      EXPECT_LE(found.trace_actions, 10U) << found.explanation;
      EXPECT_THAT(found.explanation, HasSubstr(", expected \""));
    }
  }
}

TEST(CallsAlone, FindsAShorterListThatNoRemovalReaches) {
  // A count shows at a "peek", or at the 12th command. A snapshot lacks it.
  class Counter final : public raft::StateMachine {
    raft::Result<std::string> Apply(const raft::Entry& entry) override {
      const bool shows = ++commands_ == 12 || entry.data.view() == "peek";
      return shows ? std::to_string(count_) : std::to_string(++count_ * 0);
    }
    raft::Result<std::string> Changed(const raft::Entry&,
                                      const raft::MembershipChange&) override {
      return "";
    }
    std::string Query(std::string_view) override { return ""; }
    Picture TakePicture() override {
      return Bytes([text = std::to_string(commands_)] { return text; });
    }
    raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
      commands_ = std::stoul(std::string(snapshot.data.view()));
      count_ = 0;
      return {};
    }
    uint64_t commands_ = 0;
    uint64_t count_ = 0;
  };
  const Workload workload = {
      .make = [] { return std::make_unique<Counter>(); },
      .command =
          [](Draw& draw) { return draw.Below(6) == 0 ? "peek" : "add"; }};
  for (uint64_t seed = 1; seed < 10'000; seed += 1000) {
    const SimulationResult found =
        Simulate(workload, InTempDir({.seed = seed}));
    EXPECT_EQ(found.trace_actions, 3U) << found.explanation;
  }
}

TEST(CallsAlone, TheExplanationNamesEachCallAndItsResult) {
  Workload workload = Queue(QueueBug::kForgetsCounter);
  workload.command = [](Draw& draw) {
    return fmt::format("1 {}{} take", draw.sequence(), draw.client());
  };
  workload.describe = [](std::string_view) { return "take"; };
  workload.query = nullptr;
  workload.retries = false;
  EXPECT_THAT(
      Simulate(workload, InTempDir()).explanation,
      testing::StartsWith("The calls of the state machine, without a cluster:\n"
                          "  1. apply take: \"1\"\n"
                          "  2. snapshot and restore into a new instance\n"
                          "  3. apply take: got \"1\", expected \"2\"\n"));
}

TEST(CallsAlone, MakesOnlyTheCallsOfANodeAndChecksNoProperty) {
  Workload workload = Queue(QueueBug::kNone);
  workload.properties = {Always(
      "two nodes", [](const ClusterStatus& all) { return all.size() == 2; })};
  // The number of runs of calls depends on the steps of a cluster's run.
  const SimulationResult result = Simulate(
      workload, InTempDir({.runs = 1, .steps = 30'000, .set = {"nodes=3"}}));
  EXPECT_GT(result.calls, 10'000U);
  EXPECT_EQ(result.invariant, "user_property");
  EXPECT_EQ(result.runs, 1U);
}

TEST(CallsAlone, ItsSeedRepeatsAFailure) {
  const Workload workload = Queue(QueueBug::kKeepsCachedReply);
  const SimulationResult found = Simulate(workload, InTempDir());
  const SimulationResult again =
      Simulate(workload, InTempDir({.seed = found.seed, .runs = 1}));
  EXPECT_EQ(again.runs, 0U);
  EXPECT_EQ(again.explanation, found.explanation);
}

TEST(CallsAlone, EachEngineMakesTheSameRunsByItself) {
  const auto search = [](const std::string& only) {
    return Simulate(Queue(QueueBug::kNone),
                    InTempDir({.runs = 3, .only = only}));
  };
  const SimulationResult both = search("");
  const SimulationResult calls = search("calls");
  const SimulationResult clusters = search("clusters");
  EXPECT_TRUE(both && calls && clusters);
  EXPECT_EQ(std::pair(calls.calls, calls.actions), std::pair(both.calls, 0UL));
  EXPECT_EQ(std::pair(clusters.calls, clusters.actions),
            std::pair(0UL, both.actions));
  EXPECT_THAT(search("nodes").error, HasSubstr("`only` must be"));
}

TEST(CallsAlone, TheyKeepTheirShareOfALongSearch) {
  const auto calls = [](uint64_t seed, uint64_t runs) {
    return Simulate(Queue(QueueBug::kNone), InTempDir({.seed = seed,
                                                       .runs = runs,
                                                       .steps = 1,
                                                       .set = {"nodes=1"}}))
        .calls;
  };
  const uint64_t late = calls(257, 64);
  EXPECT_GT(late, 64U * 100);
  EXPECT_EQ(calls(1, 320), calls(1, 256) + late);
}

TEST(CallsAlone, TheyCannotFollowASettingOrARecipe) {
  const Workload workload = Queue(QueueBug::kNone);
  EXPECT_THAT(
      Simulate(workload, {.runs = 1, .set = {"nodes=3"}, .only = "calls"})
          .error,
      HasSubstr("nodes=3 cannot take effect"));
  EXPECT_THAT(
      Simulate(workload, {.vary = "random:1 drive=5", .only = "calls"}).error,
      HasSubstr("takes no recipe"));
}

TEST(CallsAlone, AClustersFailureIsReducedToItsCalls) {
  for (const QueueBug bug : {QueueBug::kForgetsCounter, QueueBug::kForgetsReply,
                             QueueBug::kKeepsCachedReply}) {
    const SimulationResult found = Simulate(
        Queue(bug),
        InTempDir({.runs = 2000,
                   .set = {"snapshot_every=1", "log_kept=0", "log_kept_max=0"},
                   .only = "clusters"}));
    EXPECT_GT(found.runs, 0U);
    EXPECT_LE(found.trace_actions, 10U) << found.explanation;
    EXPECT_EQ(ReplayTrace(Queue(bug), found.trace_path).evidence,
              found.evidence);
  }
}

TEST(CallsAlone, AnIsolatedCrashIsAViolationWithAShortTrace) {
  const SimulationResult found = Simulate(Queue(QueueBug::kCrashesInRestore),
                                          InTempDir({.isolate = true}));
  EXPECT_EQ(found.invariant, "no_panic");
  EXPECT_EQ(found.trace_actions, 4U) << found.explanation;
  EXPECT_THAT(found.explanation, HasSubstr("4. snapshot and restore"));
}

}  // namespace
}  // namespace harness
