// Damages 1 to 3 files of a cluster's members, and follows "Forcing a new
// cluster" in docs/operations.md, with crashes. test_member.h knows the answer.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/wal/log_cut.h"
#include "harness/wal/log_report.h"
#include "harness/wal/test_member.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/file_system/paths.h"

namespace harness {
namespace {

using raft::Result;
using raft::durable::DiskOptions;
using raft::durable::Join;

constexpr raft::Term kBound = 40;  // Above the terms of a first log.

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

DiskOptions DiskIn(const std::string& home, const char* log = "log") {
  return {.log_directory = Join(home, log),
          .snapshot_directory = Join(home, "snap"),
          .log = {.segment_bytes = 600, .number = 77}};
}

raft::EntryId LastOf(const Terms& terms) {
  return {terms.empty() ? 0 : terms.back(), terms.size()};
}

bool IsBefore(raft::EntryId a, raft::EntryId b) {
  return std::pair(a.term, a.index) < std::pair(b.term, b.index);
}

// Kills the process, and may cut the power.
void Interrupt(SimFileSystem& files, Random& random) {
  files.ClearFault();
  if (random.Below(3) == 0) return files.Kill();
  std::vector<uint32_t> ways = files.CrashChoices();
  for (uint32_t& way : ways) way = static_cast<uint32_t>(random.Below(way));
  files.Crash(ways);
}

std::string_view WithoutFinalZeros(std::string_view bytes) {
  return bytes.substr(0, bytes.find_last_not_of('\0') + 1);
}

void DamageFile(SimFileSystem& files, const std::string& path, Random& random) {
  std::string bytes = files.Bytes(path);
  const size_t used = WithoutFinalZeros(bytes).size();
  const uint64_t kind = used == 0 ? 0 : random.Below(7);
  const size_t at = random.Below(std::max<size_t>(used, 1));
  if (kind == 1) bytes.resize(at);
  if (kind == 2) {
    const size_t zeros = std::min(used - at, size_t{4} << random.Below(7));
    bytes.replace(at, zeros, zeros, '\0');
  }
  if (kind > 2)
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << random.Below(8)));
  if (kind == 0) {
    files.Discard(path);
  } else {
    raft::durable::ReplaceFile(files, path, bytes).value();
  }
  files.Crash(files.SeenChoices());
}

class Member {
 public:
  Member(raft::NodeId id, Terms committed, Random& random)
      : id_(id), committed_(std::move(committed)), random_(random) {
    files_.MakeDirectory("member").value();
    raft::durable::DiskStorage::Create(files_, disk_, {}).value().Abandon();
    raft::IdentityRecord record = {.directory = id, .term_bound = kBound};
    record.registry.directories[id] = {id, 1};
    record.voters = {1, {1, 2, 3}};
    SaveIdentity(record);
    logs_.emplace_back(files_, disk_, committed_, 0, random_);
  }

  // Any file of any of its logs, or the identity.
  void Damage() {
    std::vector<std::string> paths;
    for (const WrittenLog& log : logs_)
      std::ranges::copy(log.Paths(files_), std::back_inserter(paths));
    if (HasIdentity()) paths.push_back(identity_);
    if (!paths.empty())
      DamageFile(files_, paths[random_.Below(paths.size())], random_);
  }

  // A leader may then begin or finish the refill.
  void RepairIfPossible() {
    const auto repair = [&] {
      return raft::RepairMember(files_, disk_, id_, /*random=*/5);
    };
    if (!raft::durable::DiskStorage::Verify(files_, disk_)) {
      files_.SetFault({.nth = 1 + random_.Below(200), .lasting = true});
      (void)repair();
      Interrupt(files_, random_);
    }
    const Result<raft::Repair> done = repair();
    if (!done || done->set_aside.empty() || done->set_aside == set_aside_)
      return;
    logs_.back().MoveTo(set_aside_ = done->set_aside);
    raft::IdentityRecord record = Identity();
    const bool is_refilled = random_.Below(4) == 0;
    logs_.emplace_back(files_, disk_, committed_,
                       is_refilled ? record.term_floor + 1 : 0, random_);
    if (!is_refilled) return;
    record.refilled = record.term_floor;
    SaveIdentity(record);
    obsolete_ = logs_.size() - 1;
  }

  // Of the logs that count, those that no other one surely exceeds.
  std::set<Terms> Recoverable() {
    std::set<Terms> all;
    raft::EntryId sure;
    for (size_t i = HasIdentity() ? obsolete_ : 0; i < logs_.size(); ++i) {
      std::set<Terms> logs = logs_[i].Recoverable(files_);
      const Terms& least = *std::ranges::min_element(logs, IsBefore, LastOf);
      sure = std::max(sure, LastOf(least), IsBefore);
      all.merge(logs);
    }
    std::erase_if(all, [&](auto& log) { return IsBefore(LastOf(log), sure); });
    return all;
  }

  bool HasHad(const std::string& state) const {
    return StateAfter(committed_).starts_with(state) ||
           std::ranges::any_of(logs_, [&](const WrittenLog& log) {
             return std::ranges::any_of(log.history(), [&](const Terms& terms) {
               return StateAfter(terms).starts_with(state);
             });
           });
  }

  // The contents of the snapshots, and of the segments with later entries.
  std::vector<std::string> FilesAbove(raft::Index index) {
    std::vector<std::string> contents;
    for (const WrittenLog& log : logs_) {
      for (const std::string& path : log.Paths(files_)) {
        if (path.ends_with(".snap") || log.SegmentsAbove(index).contains(path))
          contents.push_back(files_.Bytes(path));
      }
    }
    return contents;
  }

  SimFileSystem& files() { return files_; }

 private:
  raft::IdentityRecord Identity() {
    return raft::ReadIdentityRecord(files_, disk_.snapshot_directory).value();
  }
  bool HasIdentity() { return Identity() != raft::IdentityRecord(); }
  void SaveIdentity(const raft::IdentityRecord& record) {
    raft::durable::ReplaceFile(files_, identity_, EncodeIdentityRecord(record))
        .value();
  }

  const raft::NodeId id_;
  const Terms committed_;
  Random& random_;
  const DiskOptions disk_ = DiskIn("member");
  const std::string identity_ = raft::IdentityPath(disk_.snapshot_directory);
  SimFileSystem files_;
  std::vector<WrittenLog> logs_;  // The member's own is the last.
  size_t obsolete_ = 0;           // So many date from before a refill.
  std::string set_aside_;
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

void CollectFiles(SimFileSystem& files, const std::string& path,
                  std::vector<std::string>& contents) {
  const auto names = files.List(path);
  if (!names) return contents.push_back(files.Bytes(path));
  for (const std::string& name : *names)
    CollectFiles(files, Join(path, name), contents);
}

// A force that keeps the log in place appends to its last segment. It first
// moves a torn tail to a file of its own, so `used` may be in 2 parts.
bool IsKept(std::string_view used, const std::vector<std::string>& after) {
  const auto begins_a_file = [&](std::string_view part) {
    return std::ranges::any_of(
        after, [&](const std::string& kept) { return kept.starts_with(part); });
  };
  return begins_a_file(used) ||
         std::ranges::any_of(after, [&](const std::string& kept) {
           const std::string_view torn = WithoutFinalZeros(kept);
           return used.ends_with(torn) &&
                  begins_a_file(used.substr(0, used.size() - torn.size()));
         });
}

void ExpectNothingDeleted(SimFileSystem& files,
                          const std::vector<std::string>& before) {
  std::vector<std::string> after;
  CollectFiles(files, "member", after);
  for (const std::string& bytes : before) {
    EXPECT_TRUE(IsKept(WithoutFinalZeros(bytes), after))
        << "a file with unused data was deleted";
  }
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
    Terms committed = {2};
    while (committed.size() < 40)
      committed.push_back(committed.back() + (random_.Below(6) == 0 ? 2 : 0));
    members_.reserve(3);
    for (raft::NodeId id = 1 + random_.Below(3); id > 0; --id)
      members_.emplace_back(id, committed, random_);
    for (uint64_t files = 1 + random_.Below(3); files > 0; --files) {
      Member& member = members_[random_.Below(members_.size())];
      member.Damage();
      if (random_.Below(3) == 0) member.RepairIfPossible();
    }
  }

  void Run(bool crashes_everywhere) {
    std::vector<LogReport> reports;
    std::vector<Member*> reported;
    for (Member& member : members_) {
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
    Member& member = *reported[static_cast<size_t>(&best - reports.data())];
    CheckCuts(member, last);
    if (raft::HasMemberLog(member.files(), DiskIn("member")).value())
      CheckForces(member, last, crashes_everywhere);
  }

 private:
  static std::set<std::string> LogsEndingAt(Member& member,
                                            raft::EntryId last) {
    std::set<std::string> states;
    for (const Terms& log : member.Recoverable())
      if (LastOf(log) == last) states.insert(StateAfter(log));
    return states;
  }

  // An earlier entry may lie in a gap, and then the cut is refused.
  void CheckCuts(Member& member, raft::EntryId last) {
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

  void CheckForces(Member& member, raft::EntryId last, bool everywhere) {
    const std::set<std::string> states = LogsEndingAt(member, last);
    const std::vector<std::string> unused = member.FilesAbove(last.index + 1);
    const DiskOptions disk = DiskIn("member");
    const auto finish = [&](SimFileSystem files) {
      const auto forced = Force(files, disk);
      ASSERT_TRUE(forced) << forced.error().Text();
      Interrupt(files, random_);
      ExpectNothingDeleted(files, unused);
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
  std::vector<Member> members_;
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
