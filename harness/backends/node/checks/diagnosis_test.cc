// Each cause has a test in which it is right, and one with a similar bug for
// which it must not be stated.
#include "harness/backends/node/checks/diagnosis.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <set>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/backends/node/checks/machine_history.h"
#include "harness/backends/node/checks/oracle.h"
#include "harness/backends/node/events.h"
#include "harness/backends/node/operations.h"
#include "harness/backends/node/workload.h"
#include "raft/base/payload.h"

namespace harness::node_sim {
namespace {

struct Bugs {
  bool omits_total = false;    // From the snapshot.
  bool omits_seen = false;     // The same.
  bool skips_total = false;    // Restore does not assign it,
  bool resets_total = false;   // or sets it to 0,
  bool mirrors_total = false;  // or reads its digits backwards.
  bool keeps_items = false;    // Restore does not clear them.
  bool has_first_item = false;
  bool reverses_items = false;  // Restore does, like a hash container.
  bool applies_repeats = false;
  bool counts_queries = false;
  bool counts_pictures = false;
  bool aliases = false;
  bool stamps = false;  // Each snapshot has another number.
  bool shares = false;  // All instances have one total.
};

// A command is `pop`, or an item to append. Each returns the number of
// commands.
class ItemList final : public raft::StateMachine {
 public:
  ItemList(Bugs bugs, uint64_t& shared) : bugs_(bugs), shared_(shared) {
    if (bugs.has_first_item) state_.items = {"first"};
  }

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    const std::string command(entry.data.view());
    if (!state_.seen.insert(command).second && !bugs_.applies_repeats) {
      return "repeated";
    }
    if (command == "pop") {
      state_.items.erase(state_.items.begin());
    } else {
      state_.items.push_back(command);
    }
    return std::to_string(bugs_.shares ? ++shared_ : ++state_.total);
  }
  bool Accepts(const raft::Entry& /*entry*/,
               const raft::ConfChangeV2& /*change*/) override {
    return state_.total == 0;
  }
  raft::Result<std::string> Changed(
      const raft::Entry& /*entry*/,
      const raft::MembershipChange& /*change*/) override {
    return "";
  }
  std::string Query(std::string_view question) override {
    if (question == "total") return std::to_string(state_.total);
    if (question == "front") return state_.items.front();
    if (question == "queries") return std::to_string(queries_);
    queries_ += bugs_.counts_queries ? 1 : 0;
    return fmt::format("{}", fmt::join(state_.items, " "));
  }
  Picture TakePicture() override {
    queries_ += bugs_.counts_pictures ? 1 : 0;
    return [this, copy = state_]() -> raft::Result<std::string> {
      const State& state = bugs_.aliases ? state_ : copy;
      return fmt::format(
          "{} {} | {} | {}", bugs_.omits_total ? 0 : state.total,
          fmt::join(state.items, " "),
          fmt::join(bugs_.omits_seen ? State().seen : state.seen, " "),
          bugs_.stamps ? ++shared_ : 0);
    };
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    std::istringstream in{std::string(snapshot.data.view())};
    std::string word;
    in >> word;
    if (bugs_.mirrors_total) std::ranges::reverse(word);
    if (!bugs_.skips_total) state_.total = std::stoull(word);
    if (bugs_.resets_total) state_.total = 0;
    if (!bugs_.keeps_items) state_.items.clear();
    while (in >> word && word != "|") state_.items.push_back(word);
    if (bugs_.reverses_items) std::ranges::reverse(state_.items);
    state_.seen.clear();
    while (in >> word && word != "|") state_.seen.insert(word);
    return {};
  }

 private:
  struct State {
    uint64_t total = 0;
    std::vector<std::string> items;
    std::set<std::string> seen;
  };

  const Bugs bugs_;
  uint64_t& shared_;
  State state_;
  uint64_t queries_ = 0;
};

// Calls the state machines of nodes 1 and 2 through the oracle, as nodes do.
class Replicas {
 public:
  explicit Replicas(Bugs bugs, bool retries = false)
      : workload_{.make =
                      [this, bugs] {
                        return std::make_unique<ItemList>(bugs, shared_);
                      },
                  .command = [this](Draw&) { return next_; },
                  .query = [this](Draw&) { return next_; },
                  .retries = retries} {
    events_.Attach(goals_, notes_);
    for (const raft::NodeId id : {1, 2}) {
      instances_.push_back(oracle_.NewInstance(id));
    }
  }

  Workload& workload() { return workload_; }

  // Commits a command, and applies it on `node`.
  Replicas& Commit(raft::NodeId node, std::string command) {
    return Append(node, Begin(/*is_query=*/false, std::move(command)));
  }
  Replicas& CommitMany(raft::NodeId node, int count) {
    for (int i = 0; i < count; ++i) Commit(node, fmt::format("item{}", i));
    return *this;
  }
  Replicas& CommitAgain(raft::NodeId node) {
    return Append(node, *log_.back().operation);
  }
  Replicas& CatchUp(raft::NodeId node) {
    Instance& instance = instances_[node - 1];
    while (instance.position < log_.size() && !events_.violated()) {
      oracle_.Apply(instance, log_[instance.position]);
    }
    return *this;
  }
  Replicas& Change(raft::NodeId node, bool made) {
    oracle_.Apply(
        instances_[node - 1],
        {.entry = {.term = 2, .index = log_.size() + 1},
         .change = raft::MembershipChange{.change = {}, .made = made}});
    return *this;
  }
  Replicas& Query(raft::NodeId node, std::string query) {
    oracle_.Query(instances_[node - 1],
                  Begin(/*is_query=*/true, std::move(query)));
    return *this;
  }

  Replicas& TakePicture() {
    const Instance& writer = instances_[0];
    picture_ = writer.machine->TakePicture();
    written_ = {.snapshot = {},
                .position = writer.position,
                .writer = writer.history,
                .calls = writer.history->size()};
    return *this;
  }
  // Writes node 1's picture, and restores it on node 2.
  Replicas& Install() {
    const std::string bytes = BytesOf(picture_).value_or("");
    oracle_.Wrote(written_, bytes);
    raft::Snapshot snapshot;
    snapshot.index = written_.position;
    snapshot.data = raft::Payload(bytes);
    oracle_.Restore(instances_[1], snapshot, /*in_pieces=*/false);
    return *this;
  }
  Replicas& Transfer() { return TakePicture().Install(); }

  // Succeeds if the violation has `key`, and `text` in its evidence.
  testing::AssertionResult Finds(std::string_view key, std::string_view text) {
    const auto last = events_.violation().value_or(invariants::Violation());
    if (last.key == key && last.evidence.contains(text)) {
      return testing::AssertionSuccess();
    }
    return testing::AssertionFailure() << last.key << ": " << last.evidence;
  }

 private:
  const Operation& Begin(bool is_query, std::string bytes) {
    next_ = std::move(bytes);
    return operations_.Begin({}, CommandNumber(1, ++calls_), is_query);
  }
  Replicas& Append(raft::NodeId node, const Operation& operation) {
    log_.push_back({.entry = {.term = 2,
                              .index = log_.size() + 1,
                              .data = raft::Payload(operation.bytes)},
                    .operation = &operation});
    return CatchUp(node);
  }

  uint64_t shared_ = 0;
  std::string next_;
  uint64_t calls_ = 0;
  Workload workload_;
  invariants::Milestones goals_;
  std::vector<std::string> notes_;
  Events events_;
  Operations operations_{workload_, 1, {}};
  Oracle oracle_{workload_, operations_, events_};
  std::vector<Instance> instances_;
  CommittedLog log_;
  raft::StateMachine::Picture picture_;
  WrittenSnapshot written_;
};

// Node 2 restores 12 commands, and runs `query`.
testing::AssertionResult AfterRestore(Bugs bugs, std::string query,
                                      std::string_view key,
                                      std::string_view text) {
  Replicas replicas(bugs);
  replicas.CommitMany(1, 12).Transfer().Query(2, std::move(query));
  return replicas.Finds(key, text);
}

TEST(Diagnosis, ARestoreThatKeepsStateDependsOnTheInstance) {
  Replicas used({.keeps_items = true});
  used.Commit(2, "a").Commit(1, "pop").Transfer().Query(2, "items");
  EXPECT_TRUE(used.Finds("restore_keeps_state",
                         "Cause: Restore keeps part of the old state"));
  EXPECT_TRUE(AfterRestore({.keeps_items = true, .has_first_item = true},
                           "items", "restore_keeps_state",
                           "Cause: Restore keeps part of the old state"));
}

TEST(Diagnosis, ARestoreThatLosesAFieldKeepsNothing) {
  EXPECT_TRUE(AfterRestore({.resets_total = true}, "total",
                           "restore_loses_state", "Cause: Restore loses"));
  EXPECT_TRUE(AfterRestore({.skips_total = true}, "total",
                           "restore_keeps_state", "saved but not restored"));
}

TEST(Diagnosis, AFieldThatIsNotSavedIsNotTheFaultOfRestore) {
  for (const Bugs bugs : {Bugs{.omits_total = true},
                          Bugs{.omits_total = true, .skips_total = true},
                          Bugs{.omits_total = true,
                               .skips_total = true,
                               .reverses_items = true}}) {
    EXPECT_TRUE(AfterRestore(bugs, "total", "incomplete_snapshot",
                             "Cause: state is missing from the snapshot"));
  }
}

TEST(Diagnosis, AnotherOrderIsOnlyAnObservation) {
  EXPECT_TRUE(AfterRestore({.reverses_items = true}, "items", "iteration_order",
                           "Observation: after Restore, the result has"));
  EXPECT_TRUE(AfterRestore({.reverses_items = true}, "front", "iteration_order",
                           "Observation: a restored instance behaves"));
}

TEST(Diagnosis, ANumberWithTheSameDigitsIsNotAnotherOrder) {
  EXPECT_TRUE(AfterRestore({.mirrors_total = true}, "total",
                           "restore_loses_state", "returns \"21\""));
}

TEST(Diagnosis, SnapshotsThatVaryProveNothing) {
  EXPECT_TRUE(AfterRestore({.resets_total = true, .stamps = true}, "total",
                           "incomplete_snapshot", "Observation: an instance"));
}

TEST(Diagnosis, AliasingNeedsACommandAfterThePicture) {
  Replicas aliased({.aliases = true, .stamps = true});
  aliased.Commit(1, "a").TakePicture().Commit(1, "b").Install();
  EXPECT_TRUE(
      aliased.Query(2, "total")
          .Finds("snapshot_aliases_state", "Cause: the snapshot includes"));
  EXPECT_TRUE(AfterRestore({.resets_total = true, .aliases = true}, "total",
                           "restore_loses_state", "Cause:"));
}

TEST(Diagnosis, ApplyMustRecognizeOnlyTheRepeatsOfAWorkloadWithRetries) {
  Replicas retried({.applies_repeats = true}, /*retries=*/true);
  retried.Commit(1, "a").CommitAgain(1).Commit(1, "b");
  EXPECT_TRUE(retried.Finds("retry_applied_twice", "Apply must recognize"));
  Replicas once({.applies_repeats = true});
  once.Commit(1, "a").CommitAgain(1).Commit(1, "b");
  EXPECT_TRUE(once.Finds("node.applied_twice",
                         "a copy of entry 1. Cause: the library duplicated"));
}

TEST(Diagnosis, ARepeatAfterARestoreBlamesTheSnapshotOnEitherNode) {
  for (const raft::NodeId first : {1, 2}) {
    Replicas replicas({.omits_seen = true}, /*retries=*/true);
    replicas.Commit(1, "a").Transfer().CommitAgain(first).CatchUp(3 - first);
    EXPECT_TRUE(replicas.Finds("incomplete_snapshot", "Cause: state is"));
  }
}

TEST(Diagnosis, AQueryThatWritesIsNotNondeterminism) {
  // After 20 commands, the instance that checks queries has had some too.
  for (const int commands : {0, 20}) {
    Replicas replicas({.counts_queries = true});
    replicas.Query(1, "items").Query(1, "items").CommitMany(1, commands);
    EXPECT_TRUE(replicas.Query(1, "queries")
                    .Finds("query_writes", "Cause: Query changes the state"));
  }
}

TEST(Diagnosis, APictureThatWritesIsNotBlamedOnQuery) {
  Replicas replicas({.counts_pictures = true});
  replicas.Query(1, "items").TakePicture().Query(1, "queries");
  EXPECT_TRUE(replicas.Finds("unrepeatable", "Observation:"));
}

TEST(Diagnosis, SharedStateIsNondeterminism) {
  EXPECT_TRUE(
      Replicas({.shares = true})
          .Commit(1, "a")
          .Finds("nondeterministic", "Cause: the state machine is not"));
}

TEST(Diagnosis, ACheckFailsByTheCommandsAloneOnlyWithoutAFault) {
  Replicas plain({});
  plain.workload().check = [](raft::StateMachine& machine) {
    return machine.Query("total") != "2";
  };
  EXPECT_TRUE(plain.CommitMany(1, 2).Finds("commands_alone", "Cause: these"));
  Replicas lossy({.resets_total = true});
  lossy.workload().check = [](raft::StateMachine& machine) {
    return machine.Query("total") != "0";
  };
  EXPECT_TRUE(
      lossy.Commit(1, "a").Transfer().Finds("restore_loses_state", "Cause:"));
}

TEST(Diagnosis, AnExceptionOfTheCheckIsNotOneOfApply) {
  Replicas replicas({});
  replicas.workload().check = [](raft::StateMachine&) -> bool {
    throw std::range_error("odd");
  };
  EXPECT_TRUE(replicas.Commit(1, "a").Finds("exception in check: odd",
                                            "the check throws"));
}

TEST(Diagnosis, TheKeyOfAnExceptionHasNothingThatVaries) {
  EXPECT_EQ(
      KeyOfException("Apply",
                     "can't read \"ab\" or 'c' at 0xfe in /tmp/x: 12 \xff\n"),
      "exception in Apply: can't read # or # at # in #: # #");
  EXPECT_EQ(KeyOfException("Query", ""), "exception in Query");
}

TEST(Diagnosis, AnotherOutcomeOfAChangeBlamesTheMachineOnlyIfAcceptsDiffers) {
  Replicas lossy({.resets_total = true});
  lossy.Commit(1, "a").Transfer().Change(2, true).Change(1, false);
  EXPECT_TRUE(lossy.Finds("node.other_outcome", "Cause: Restore loses"));
  Replicas sound({});
  sound.Commit(1, "a").Transfer().Change(2, true).Change(1, false);
  EXPECT_TRUE(sound.Finds("node.other_outcome", "Accepts returns the same"));
}

}  // namespace
}  // namespace harness::node_sim
