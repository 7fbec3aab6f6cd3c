#include "harness/subject/check/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/host.h"
#include "harness/backends/subject/guest.h"
#include "harness/backends/subject/protocol/names.h"
#include "harness/backends/subject/rules.h"
#include "harness/backends/subject/subject_backend.h"
#include "harness/subject/check/scenario.h"

namespace harness::subject {
namespace {

using Verdict = CheckResult::Verdict;

constexpr raft::NodeId kSpare = 4;
constexpr double kExitSeconds = 5;
// Two seeds often give the same election by chance, but so many do not.
constexpr uint64_t kOtherSeeds = 8;

void Replicate(Scenario& run) {
  run.Elect();
  run.Operate();
  run.CatchUp();
}

void CheckFailover(Scenario& run) {
  Replicate(run);
  const raft::NodeId old = run.leader();
  run.Do({.verb = Verb::kIsolate, .node = old});
  run.Elect(old);
  run.Operate();
  run.Do({.verb = Verb::kMend});
  run.CatchUp();
}

void CheckRestart(Scenario& run) {
  Replicate(run);
  for (const Verb verb : {Verb::kCrash, Verb::kRestart}) {
    for (raft::NodeId id = 1; id <= run.world().setup().nodes; ++id) {
      run.Do({.verb = verb, .node = id});
    }
  }
  Replicate(run);
}

void CheckLog(Scenario& run) {
  Replicate(run);
  const Member& leader = run.world().member(run.leader());
  const invariants::NodeView view = leader.View();
  run.Require(view.commit != 0,
              "the leader's `commit` is 0 after a write; the field may be "
              "missing from the status");
  raft::EntryList entries;
  leader.Entries(view.first_index, view.commit + 1, entries);
  const std::string wanted = fmt::format("command {}", CommandNumber(1, 1));
  run.Require(view.first_index > view.last_index ||
                  std::ranges::any_of(entries,
                                      [&](const raft::Entry& entry) {
                                        return entry.data.view() == wanted;
                                      }),
              "the leader's `log` up to `commit` lacks the applied " + wanted);
}

bool SawEvent(const Scenario& run, Event::Kind kind) {
  return run.Saw([kind](const Event& one) { return one.kind == kind; });
}

void CheckDisk(Scenario& run) {
  Replicate(run);
  run.Require(SawEvent(run, Event::Kind::kWrite), "no node emitted a `write`");
  run.Require(
      SawEvent(run, Event::Kind::kSync) || SawEvent(run, Event::Kind::kFlush),
      "no node emitted a `sync` or a `flush`");
}

void CheckRead(Scenario& run) {
  Replicate(run);
  run.Operate(Verb::kRead);
}

void CheckCompact(Scenario& run) {
  Replicate(run);
  run.Do({.verb = Verb::kIsolate, .node = run.follower()});
  for (int i = 0; i < 5; ++i) run.Operate();
  const auto view = [&] { return run.world().member(run.leader()).View(); };
  const invariants::NodeView before = view();
  run.Do({.verb = Verb::kCompact, .node = run.leader()});
  run.Operate();  // Some subjects take a snapshot only when they apply an
                  // entry.
  // Without a reported log, the effect is not visible.
  run.Await("the leader's `first` did not rise after `compact`", [&] {
    return before.last_index == 0 || view().first_index > before.first_index;
  });
  run.Do({.verb = Verb::kMend});
  run.CatchUp();
  const raft::NodeId restarted = run.leader();
  run.Do({.verb = Verb::kCrash, .node = restarted});
  run.Do({.verb = Verb::kRestart, .node = restarted});
  Replicate(run);
}

void CheckTransfer(Scenario& run) {
  Replicate(run);
  const raft::NodeId target = run.follower();
  run.Await(
      fmt::format("node {} did not become the leader after `transfer`", target),
      [&] { return run.leader() == target; },
      [&] {
        run.Do({.verb = Verb::kTransfer, .node = run.leader(), .peer = target});
      });
}

bool Votes(const Scenario& run, raft::NodeId id) {
  return run.world().member(run.leader()).configuration().voters.Contains(id);
}

void ChangeUntil(Scenario& run, raft::NodeId peer, Change how,
                 std::string_view otherwise,
                 const std::function<bool()>& done) {
  run.Await(fmt::format("after `change` with `{}` for node {}, {}",
                        NameIn(kChangeNames, how), peer, otherwise),
            done, [&] {
              run.Do({.verb = Verb::kChange,
                      .node = run.leader(),
                      .peer = peer,
                      .option = static_cast<uint64_t>(how)});
            });
}

void AddSpareAsVoter(Scenario& run) {
  ChangeUntil(run, kSpare, Change::kAddVoter,
              "the leader's `voters` did not include it",
              [&] { return Votes(run, kSpare); });
  run.Operate();
  run.CatchUp(kSpare);
}

void RemoveFollower(Scenario& run) {
  const raft::NodeId removed = run.follower();
  ChangeUntil(run, removed, Change::kRemove,
              "the leader's `voters` did not lose it",
              [&] { return !Votes(run, removed); });
  run.Operate();
}

void CheckChange(Scenario& run) {
  Replicate(run);
  AddSpareAsVoter(run);
  RemoveFollower(run);
}

void CheckLearners(Scenario& run) {
  Replicate(run);
  ChangeUntil(run, kSpare, Change::kAddLearner, "it applied no command",
              [&] { return !GuestOf(run.world(), kSpare).commands().empty(); });
  run.Require(!Votes(run, kSpare), "the leader's `voters` include a learner");
  AddSpareAsVoter(run);
}

void CheckStorageErrors(Scenario& run) {
  Replicate(run);
  run.Do({.verb = Verb::kFail, .node = run.follower()});
  run.Operate();
  run.Await("a follower emitted no `storage_error` after `fail` and a write",
            [&] { return SawEvent(run, Event::Kind::kStorageError); });
}

// A follower may never learn of its removal, so the leader is removed too.
void CheckShutdown(Scenario& run) {
  Replicate(run);
  RemoveFollower(run);
  ChangeUntil(run, run.leader(), Change::kRemove, "no node emitted `shutdown`",
              [&] { return SawEvent(run, Event::Kind::kShutdown); });
}

struct Row {
  std::string_view name;
  std::string_view claim;
  void (*run)(Scenario& run);
  std::optional<Capability> needs = std::nullopt;
  bool restarts = false;
  bool is_extra = false;  // Not listed unless the subject offers it.
};

// The others build on the first kBasicRows.
constexpr size_t kBasicRows = 3;
constexpr auto kRows = std::to_array<Row>({
    {"start", "three nodes start and report their status", [](Scenario&) {}},
    {"election", "a leader is elected", [](Scenario& run) { run.Elect(); }},
    {"write", "a call is answered, and applied on every node", Replicate},
    {"failover", "an isolated leader is replaced, and catches up later",
     CheckFailover},
    // Before the restart, whose failure is the consequence of a missing sync.
    {"disk", "nodes write and sync records", CheckDisk, Capability::kDisk},
    {"restart", "a write survives a restart of all nodes", CheckRestart,
     Capability::kCrash, true},
    {"log", "the status shows the committed entry", CheckLog, Capability::kLog},
    {"read", "a read is answered", CheckRead, Capability::kRead},
    {"compact", "a lagging node and a restarted node recover after `compact`",
     CheckCompact, Capability::kCompact, true},
    {"transfer", "leadership is transferred", CheckTransfer,
     Capability::kTransfer},
    {"change", "a voter is added, and another one is removed", CheckChange,
     Capability::kChange},
    {"learners", "a learner is added and promoted", CheckLearners,
     Capability::kLearners},
    {"storage", "a storage call fails after `fail`", CheckStorageErrors,
     Capability::kStorageErrors, false, true},
    {"shutdown", "a removed node shuts down", CheckShutdown,
     Capability::kShutdown, false, true},
});

class AdapterCheck {
 public:
  AdapterCheck(SubjectBackend& backend, Cluster cluster,
               const std::function<void(const CheckResult&)>& report)
      : backend_(backend), cluster_(std::move(cluster)), report_(report) {}

  // Returns false if a basic scenario failed.
  bool RunScenarios() {
    const Rules rules(backend_.hello(), cluster_.settings);
    for (size_t i = 0; i < kRows.size(); ++i) {
      const Row& row = kRows[i];
      if (row.needs && !rules.Can(*row.needs)) {
        if (row.is_extra && !rules.Offers(*row.needs)) continue;
        report_({std::string(row.name), Verdict::kSkipped,
                 rules.Offers(*row.needs) ? "switched off with --without"
                                          : "not in the hello's `can`"});
        continue;
      }
      Cluster cluster = cluster_;
      const bool joins = row.needs == Capability::kChange ||
                         row.needs == Capability::kLearners;
      cluster.setup.spares = joins ? 1 : 0;
      cluster.setup.drive = row.needs == Capability::kDisk ? 1 : 0;
      // Forgetting its term in a restart is the subject's bug, not the
      // adapter's. `run` reports it.
      if (row.restarts) cluster.settings.black_box = true;
      if (!RunTwice(std::string(row.name), row, cluster) && i < kBasicRows) {
        return false;
      }
    }
    return true;
  }

  void RunOptions() {
    const Row row = {"", "a write succeeds", Replicate};
    const std::vector<Option>& options = backend_.hello().options;
    for (size_t i = 0; i < options.size(); ++i) {
      for (size_t k = 1; k < options[i].values.size(); ++k) {
        Cluster cluster = cluster_;
        const std::string& value = options[i].values[k].text;
        cluster.settings.options[i].second = value;
        RunTwice(fmt::format("{}={}", options[i].name, value), row, cluster);
      }
    }
  }

  // Fixed timeouts are legal, so this check only warns about them.
  void RunOtherSeeds() {
    const auto elect = [](Scenario& run) { run.Elect(); };
    Cluster cluster = cluster_;
    std::string failure = Run(elect, cluster);
    const std::shared_ptr<const History> first = backend_.history();
    for (uint64_t i = 0; i < kOtherSeeds; ++i) {
      ++cluster.setup.jitter_seed;
      if (failure.empty()) failure = Run(elect, cluster);
      if (!failure.empty() ||
          !backend_.Difference(*first, *backend_.history()).empty()) {
        Report("seed", "another seed gives another election", failure);
        return;
      }
    }
    report_({"seed", Verdict::kSkipped,
             "warning: `seed` has no effect, so every run has the same "
             "election timeouts; seed each node's random generator with it"});
  }

  void RunInNewProcess() {
    backend_.Renew();
    std::string difference;
    for (size_t i = 0; i < passed_.size() && difference.empty(); ++i) {
      difference = Repeat(passed_[i]);
    }
    Report("determinism", "a new process gives the same replies", difference);
  }

  bool Report(std::string name, std::string_view claim, std::string failure) {
    const bool passed = failure.empty();
    report_({std::move(name), passed ? Verdict::kPassed : Verdict::kFailed,
             passed ? std::string(claim) : std::move(failure)});
    return passed;
  }

 private:
  struct Passed {
    void (*run)(Scenario& run);
    Cluster cluster;
    std::shared_ptr<const History> history;
  };

  std::string Run(void (*run)(Scenario&), const Cluster& cluster) {
    backend_.ClearError();
    Scenario scenario(backend_, cluster);
    run(scenario);
    return WithStatusMistake(backend_, scenario.failure());
  }

  std::string Repeat(const Passed& passed) {
    const std::string failure = Run(passed.run, passed.cluster);
    const std::string difference =
        backend_.Difference(*passed.history, *backend_.history());
    return difference.empty() ? failure : difference;
  }

  bool RunTwice(std::string name, const Row& row, const Cluster& cluster) {
    std::string failure = Run(row.run, cluster);
    if (failure.empty()) {
      Passed passed = {row.run, cluster, backend_.history()};
      failure = Repeat(passed);
      if (failure.empty()) {
        passed_.push_back(std::move(passed));
      } else {
        failure =
            "a second run differs: `begin` must forget everything, and all "
            "randomness must come from `seed`\n  " +
            failure;
      }
    }
    return Report(std::move(name), row.claim, std::move(failure));
  }

  SubjectBackend& backend_;
  const Cluster cluster_;
  const std::function<void(const CheckResult&)>& report_;
  std::vector<Passed> passed_;
};

}  // namespace

raft::Result<std::string> CheckSubject(
    const ChildOptions& options, const SubjectSettings& settings,
    const std::function<void(const CheckResult&)>& report) {
  auto owned = std::make_unique<ChildSubject>(options);
  ChildSubject& child = *owned;
  const auto backend = SubjectBackend::Open(std::move(owned));
  if (!backend) return std::unexpected(backend.error());
  const Hello& hello = (*backend)->hello();
  Cluster cluster = {(*backend)->DefaultCluster().setup, settings};
  if (auto valid = (*backend)->Normalize(cluster); !valid) {
    return std::unexpected(valid.error());
  }
  AdapterCheck check(**backend, cluster, report);
  check.Report("hello", hello.name, "");
  if (!check.RunScenarios()) {
    report({"the rest", Verdict::kSkipped, "it needs the check above"});
    return hello.name;
  }
  check.RunOptions();
  check.RunOtherSeeds();
  check.RunInNewProcess();
  check.Report(
      "exit", "the adapter exits at the end of its input",
      child.Stop(kExitSeconds)
          ? ""
          : "the adapter was still running after the end of its input");
  return hello.name;
}

}  // namespace harness::subject
