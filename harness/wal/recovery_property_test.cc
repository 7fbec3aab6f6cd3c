// Damages 1 to 3 files of a cluster's members, and follows "Forcing a new
// cluster" in docs/recovery.md, with crashes. damaged_member.h knows the
// answer.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/wal/damaged_member.h"
#include "harness/wal/log_cut.h"
#include "harness/wal/log_report.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/disk_storage/start_disk.h"

namespace harness {
namespace {

using raft::Result;
using raft::durable::DiskOptions;

class Concatenation : public raft::StateMachine {
 public:
  Result<std::string> Apply(const raft::Entry& entry) override {
    return text_ += entry.data.view();
  }
  Result<std::string> Changed(const raft::Entry&,
                              const raft::MembershipChange&) override {
    return "";
  }
  std::string Query(std::string_view) override { return text_; }
  Picture TakePicture() override {
    return [text = text_]() -> Result<std::string> { return text; };
  }
  Result<void> Restore(const raft::Snapshot& snapshot) override {
    text_ = snapshot.data.view();
    return {};
  }

 private:
  std::string text_;
};

Result<raft::LoadedState> Force(SimFileSystem& files, const DiskOptions& disk) {
  Concatenation machine;
  return raft::ForceNewCluster(
      files, {.disk = disk, .members = {{1, {}}}, .random = 9}, machine);
}

// Takes the steps of DiskLog::Open, and returns the state.
std::string StateAtStart(SimFileSystem files, const DiskOptions& disk) {
  bool created = false;
  const auto identity = raft::OpenIdentityFile(files, disk, created);
  if (!identity) return std::string(identity.error().Text());
  const auto opened = raft::durable::StartDisk(files, disk);
  if (!opened) return std::string(opened.error().Text());
  Concatenation machine;
  const auto state = raft::ReplayLog(files, opened->storage,
                                     disk.snapshot_directory, 1, machine);
  return state ? machine.Query("") : std::string(state.error().Text());
}

struct Tally {
  int forces = 0;
  int set_aside = 0;
  int from_a_repair = 0;
  int interrupted = 0;
  int ambiguous = 0;
};

class Trial {
 public:
  Trial(uint64_t seed, Tally& tally) : random_(seed), tally_(tally) {
    const Terms committed = DrawCommittedTerms(random_);
    members_.reserve(3);
    for (raft::NodeId id = 1 + random_.Below(3); id > 0; --id)
      members_.emplace_back(id, committed, random_);
    for (uint64_t files = 1 + random_.Below(3); files > 0; --files) {
      DamagedMember& member = members_[random_.Below(members_.size())];
      member.Damage();
      if (random_.Below(3) == 0) member.RepairIfPossible();
    }
  }

  void Run(bool crashes_everywhere) {
    std::vector<LogReport> reports;
    std::vector<DamagedMember*> reported;
    for (DamagedMember& member : members_) {
      const Result<LogReport> report = ReportOn(member.files(), "member", "");
      const raft::EntryId last =
          report ? LastRecoverable(*report) : raft::EntryId();
      ASSERT_FALSE(LogsEndingAt(member, last).empty())
          << "wal verify reports entry " << last.index << " of term "
          << last.term << ", but the recoverable state is "
          << StateAfter(*member.Recoverable().begin());
      tally_.ambiguous += member.Recoverable().size() > 1 ? 1 : 0;
      if (!report) continue;
      reports.push_back(*report);
      reported.push_back(&member);
    }
    if (reports.empty()) return;
    const LogReport& best = MostUpToDate(reports);
    const raft::EntryId last = LastRecoverable(best);
    for (const LogReport& other : reports)
      ASSERT_FALSE(IsBefore(last, LastRecoverable(other)));
    if (last.index == 0) return;
    DamagedMember& member =
        *reported[static_cast<size_t>(&best - reports.data())];
    CheckCuts(member, last);
    if (raft::HasMemberLog(member.files(), DiskIn("member")).value())
      CheckForces(member, last, crashes_everywhere);
  }

 private:
  static std::set<std::string> LogsEndingAt(DamagedMember& member,
                                            raft::EntryId last) {
    std::set<std::string> states;
    for (const Terms& log : member.Recoverable())
      if (LastOf(log) == last) states.insert(StateAfter(log));
    return states;
  }

  // An earlier entry may lie in a gap, and then the cut is refused.
  void CheckCuts(DamagedMember& member, raft::EntryId last) {
    for (const raft::Index after :
         {last.index, 1 + random_.Below(last.index)}) {
      SimFileSystem files = member.files();
      const auto cut = CutLog(files, {"member", "", after, "copy", 3});
      if (!cut && after < last.index) continue;
      ASSERT_TRUE(cut) << cut.error().Text();
      const auto forced = Force(files, DiskIn("copy", "wal"));
      ASSERT_TRUE(forced) << forced.error().Text();
      EXPECT_EQ(forced->last.index, after);
      const std::string state = StateAtStart(files, DiskIn("copy", "wal"));
      EXPECT_TRUE(after < last.index
                      ? member.HasHad(state)
                      : LogsEndingAt(member, last).contains(state))
          << "the copy up to " << after << " has the state " << state;
    }
  }

  void CheckForces(DamagedMember& member, raft::EntryId last, bool everywhere) {
    const std::set<std::string> states = LogsEndingAt(member, last);
    const std::vector<std::string> unused = member.FilesAbove(last.index + 1);
    const DiskOptions disk = DiskIn("member");
    const auto finish = [&](SimFileSystem files) {
      const auto forced = Force(files, disk);
      ASSERT_TRUE(forced) << forced.error().Text();
      Interrupt(files, random_);
      EXPECT_TRUE(AreAllKept(unused, files, "member"))
          << "a file with unused data was deleted";
      const std::string state = StateAtStart(files, disk);
      EXPECT_TRUE(states.contains(state)) << "the new cluster has " << state;
      const auto report = ReportOn(files, "member", "");
      EXPECT_GT(report.value().last_term, last.term);
      ++tally_.forces;
      tally_.set_aside += forced->set_aside.empty() ? 0 : 1;
      tally_.from_a_repair += forced->source.contains("damaged-") ? 1 : 0;
    };
    finish(member.files());
    SimFileSystem counted = member.files();
    (void)Force(counted, disk);
    const uint64_t calls = counted.calls() - member.files().calls();
    for (uint64_t i = 0; i < (everywhere ? calls : 2); ++i) {
      SimFileSystem files = member.files();
      for (const uint64_t nth :
           {everywhere ? i : random_.Below(calls), random_.Below(2 * calls)}) {
        files.SetFault({.nth = 1 + nth, .lasting = true});
        tally_.interrupted += Force(files, disk) ? 0 : 1;
        Interrupt(files, random_);
      }
      finish(std::move(files));
    }
  }

  Random random_;
  Tally& tally_;
  std::vector<DamagedMember> members_;
};

TEST(RecoveryProperty, AllThatIsRecoverableSurvives) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the test has one thread.
  const int seeds = std::getenv("RAFTPROOF_STATISTICS") == nullptr ? 300 : 6000;
  Tally tally;
  for (int seed = 1; seed <= seeds && !HasFailure(); ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    Trial(static_cast<uint64_t>(seed), tally).Run(seed % 100 == 0);
  }
  fmt::print(
      "{} forces, {} interrupted ones; {} set files aside, and {} used a "
      "repair's. {} members had several possible results\n",
      tally.forces, tally.interrupted, tally.set_aside, tally.from_a_repair,
      tally.ambiguous);
  EXPECT_GT(tally.set_aside, seeds / 4);
  EXPECT_GT(tally.from_a_repair, seeds / 30);
  EXPECT_LT(tally.ambiguous, seeds / 20);
}

// The segment is truncated, and `synced` is damaged too.
TEST(RecoveryProperty, ALostEndThatLooksTornIsKept) {
  Tally tally;
  Trial(5697, tally).Run(/*crashes_everywhere=*/false);
  EXPECT_GT(tally.forces, 0);
  EXPECT_EQ(tally.set_aside, 0);
}

}  // namespace
}  // namespace harness
