// What went wrong with the logs of others must not with this one: the rows of
// the table in the specification's section 6, in its order, with where each was
// seen. Those about what a node starts from follow in
// faults_of_others_starts_test.cc, those about snapshots in
// faults_of_others_snapshots_test.cc.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/durable/crash_states.h"
#include "harness/durable/disk_crashes.h"
#include "harness/durable/trial_disk.h"
#include "harness/durable/trial_node.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/payload.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/types.h"

namespace harness {
namespace {

using raft::HardState;
using raft::Index;
using raft::Term;
using ::testing::AllOf;
using ::testing::AnyOf;
using ::testing::Gt;
using ::testing::Lt;

// So many entries of term 1, and one of term 2 behind them.
std::vector<Term> OnesAndTwo(size_t ones) {
  std::vector<Term> terms(ones, 1);
  terms.push_back(2);
  return terms;
}

// Expects all that was synced, three entries of term 1 and their state, and
// then a prefix of the rest.
void ExpectThreeOrMore(TrialDisk& left) {
  EXPECT_GE(left.storage().LastIndex(), 3);
  EXPECT_EQ(left.storage().hard_state(), (HardState{1, 1, 0}));
  EXPECT_TRUE(left.ShowsWhatWasWritten());
}

// etcd 5230, 11488, 14098.
TEST(FaultsOfOthers, AnyUnsyncedSectorsAreReadUpToTheFirstThatIsMissing) {
  for (const bool preallocate : {true, false}) {
    raft::durable::DiskOptions options = TrialDisk::Options();
    options.log.preallocate = preallocate;
    TrialDisk disk(options);
    ASSERT_TRUE(disk.Save(1, 3, 1) && disk.Write(4, 6, 1, 500));
    ForEachCrashState(disk.files(), [&](const SimFileSystem& files) {
      TrialDisk left(options, files);
      EXPECT_EQ(left.Start(), "");
      ExpectThreeOrMore(left);
      // What was cut off does not come back between what is written there.
      const std::vector<Term> before = left.Terms();
      const Index next = before.size() + 1;
      EXPECT_TRUE(left.Write(next, next + 1, 2, 300));
      ForEachCrashState(left.files(), [&](const SimFileSystem& again) {
        TrialDisk last(options, again);
        EXPECT_EQ(last.Start(), "");
        std::vector<Term> terms = before;
        terms.resize(last.storage().LastIndex(), 2);
        EXPECT_GE(terms.size(), before.size());
        EXPECT_EQ(last.Terms(), terms);
        EXPECT_TRUE(last.ShowsWhatWasWritten());
        return !HasFailure();
      });
      return !HasFailure();
    });
  }
}

// The same, of what no crash of a good disk leaves.
TEST(FaultsOfOthers, ZerosOrGarbageBehindTheLastSyncAreNoRecords) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Save(1, 3, 1));
  const std::string path = disk.Segments().back();
  const size_t synced = disk.files().Bytes(path).find_last_not_of('\0') + 1;
  ASSERT_TRUE(disk.Write(4, 6, 1, 500));
  disk.Kill();
  const std::string whole = disk.files().Bytes(path);
  const size_t end = whole.find_last_not_of('\0') + 1;
  uint32_t random = 1;
  int opened = 0;
  for (size_t at = synced; at <= end; ++at) {
    TrialDisk zeros(disk);
    std::string bytes = whole;
    std::fill(bytes.begin() + static_cast<ptrdiff_t>(at), bytes.end(), '\0');
    zeros.SetBytes(path, bytes);
    ASSERT_EQ(zeros.Start(), "") << "zeros from " << at;
    ExpectThreeOrMore(zeros);
    for (size_t i = at; i < end; ++i) {
      bytes[i] = static_cast<char>((random = random * 1664525 + 1013904223) >>
                                   24);
    }
    TrialDisk garbage(disk);
    garbage.SetBytes(path, bytes);
    // It may be refused, too.
    if (!garbage.Start().empty()) continue;
    ++opened;
    ExpectThreeOrMore(garbage);
  }
  EXPECT_GT(opened, 0);
}

// etcd 2819, prometheus 13027. Within a segment, and where the write begins the
// next one.
TEST(FaultsOfOthers, NoFragmentOfAWriteToAFullDiskGoesOutBeforeLaterOnes) {
  for (const uint64_t segment_bytes : {4096, 800}) {
    raft::durable::DiskOptions options = TrialDisk::Options();
    options.log.preallocate = false;
    options.log.segment_bytes = segment_bytes;
    TrialDisk disk(options);
    ASSERT_TRUE(disk.Save(1, 3, 1));
    const size_t segments = disk.Segments().size();
    const uint64_t used = disk.files().used();
    uint64_t space = 0;
    for (bool full = true; full; ++space) {
      TrialDisk tried(disk);
      tried.files().SetSpace(used + space);
      full = !tried.Save(4, 4, 1, 800);
      tried.files().SetSpace(std::nullopt);
      if (!full) {
        EXPECT_EQ(tried.Segments().size() > segments, segment_bytes == 800);
      }
      const bool goes_on = tried.Save(5, 5, 1).has_value();
      EXPECT_EQ(goes_on, !full) << space;
      tried.Kill();
      ASSERT_EQ(tried.Start(), "") << space;
      EXPECT_THAT(tried.storage().LastIndex(),
                  full ? AnyOf(3, 4) : AnyOf(5, 5));
      EXPECT_TRUE(tried.ShowsWhatWasWritten());
      ASSERT_TRUE(tried.Save(tried.storage().LastIndex() + 1, 6, 1));
    }
    EXPECT_GT(space, 800);
  }
}

// How much was said of each kind.
struct Said {
  int votes = 0;
  int acknowledgements = 0;
  int commits = 0;
};

// Whatever was said holds after the worst crash of the disk that it rests on.
void ExpectItHolds(const std::vector<raft::Message>& sent, TrialDisk& disk,
                   Said& said) {
  SimFileSystem files = disk.files();
  files.ClearFault();
  files.Crash(std::vector<uint32_t>(files.CrashChoices().size(), 0));
  TrialDisk left(disk.options(), files);
  ASSERT_EQ(left.Start(), "");
  const HardState& state = left.storage().hard_state();
  const Index last = left.storage().LastIndex();
  for (const raft::Message& message : sent) {
    using enum raft::MessageType;
    if (message.type == kVoteResp && !message.reject) {
      ++said.votes;
      EXPECT_EQ(state.term, message.term);
      EXPECT_EQ(state.vote, message.to);
    }
    if (message.type == kAppResp && !message.reject) {
      ++said.acknowledgements;
      EXPECT_GE(last, message.index);
    }
    if (message.type == kApp || message.type == kHeartbeat) {
      // Of two nodes each has what is committed, and the leader's own vote.
      if (message.commit > 3) ++said.commits;
      EXPECT_GE(last, message.commit);
      EXPECT_EQ(state.term, message.term);
      EXPECT_EQ(state.vote, message.from);
    }
  }
}

// raft-engine 131, dragonboat 201.
TEST(FaultsOfOthers, NoVoteAcknowledgementOrCommitLeavesAfterAFailedSync) {
  TrialDisk one;
  ASSERT_TRUE(one.Save(1, 3, 1) && one.Compact(1));
  Said said;
  for (int i = 0; i < 48; ++i) {
    TrialDisk leader(one);
    TrialDisk follower(one);
    TrialNode from(1, leader);
    TrialNode to(2, follower);
    from.node().Campaign();
    TrialDisk& failing = i % 2 == 0 ? leader : follower;
    failing.files().SetFault(
        {.nth = static_cast<uint64_t>(i / 4 + 1),
         .of = i / 2 % 2 == 0 ? FileCall::kSyncData
                              : FileCall::kSyncDirectory});
    for (int round = 0; round < 5; ++round) {
      // Large enough for a cut, which syncs the directory.
      (void)from.node().Propose(raft::Payload(std::string(2000, 'x')));
      from.node().Tick();
      from.Run();
      std::vector<raft::Message> asked = from.TakeSent();
      ExpectItHolds(asked, leader, said);
      for (raft::Message& message : asked) to.Step(std::move(message));
      std::vector<raft::Message> answers = to.TakeSent();
      ExpectItHolds(answers, follower, said);
      for (raft::Message& message : answers) from.Step(std::move(message));
    }
    const bool struck = !failing.files().has_fault();
    EXPECT_EQ((&failing == &leader ? from : to).halted(), struck);
  }
  EXPECT_GT(said.votes, 0);
  EXPECT_GT(said.acknowledgements, 0);
  EXPECT_GT(said.commits, 0);
}

// raft-wal 32, 31. Each segment has several entries: the cut is at the first,
// the last, and one between.
TEST(FaultsOfOthers, MemoryAndDiskAgreeAfterACutAtAnyEntry) {
  raft::durable::DiskOptions options = TrialDisk::Options();
  options.log.segment_bytes = 900;
  constexpr Index kLast = 12;
  for (Index cut = 1; cut <= kLast; ++cut) {
    TrialDisk disk(options);
    ASSERT_TRUE(disk.Save(1, kLast, 1));
    EXPECT_THAT(disk.Segments().size(), AllOf(Gt(2), Lt(kLast / 2)));
    TrialDisk failing(disk);
    failing.files().SetFault({.of = FileCall::kWrite, .short_bytes = 30});
    ASSERT_FALSE(failing.Save(cut, cut, 2));
    EXPECT_FALSE(failing.Save(cut + 1, cut + 1, 2)) << "all is refused";
    failing.Kill();
    ASSERT_EQ(failing.Start(), "");
    EXPECT_EQ(failing.Terms(), std::vector<Term>(kLast, 1));
    ASSERT_TRUE(disk.Save(cut, cut, 2));
    std::vector<Term> terms = OnesAndTwo(cut - 1);
    EXPECT_EQ(disk.Terms(), terms);
    disk.Stop();
    ASSERT_EQ(disk.Start(), "");
    EXPECT_EQ(disk.Terms(), terms);
    ASSERT_TRUE(disk.Save(cut + 1, cut + 1, 2));
    terms.push_back(2);
    disk.Kill();
    ASSERT_EQ(disk.Start(), "");
    EXPECT_EQ(disk.Terms(), terms);
    EXPECT_TRUE(disk.ShowsWhatWasWritten());
  }
}

// etcd 6368, braft 254.
TEST(FaultsOfOthers, SegmentsSurviveACrashAtEachStepOfTheirMakingAndRemoval) {
  raft::durable::DiskOptions options = TrialDisk::Options();
  options.log.segment_bytes = 700;
  options.snapshots_kept = 1;
  DiskCrashes crashes(options, 50);
  using enum DiskStepKind;
  const std::vector<DiskStep> steps = {
      {kSave, 600}, {kSave, 600}, {kSave, 600}, {kCompact}, {kSave, 600}};
  EXPECT_EQ(crashes.Follow(steps), std::nullopt);
}

// braft 119.
TEST(FaultsOfOthers, ACutOverSeveralSegmentsIsMadeAsAWholeOrNotAtAll) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Save(1, 8, 1, 1600));
  ASSERT_GT(disk.Segments().size(), 2);
  int cut = 0;
  const auto overwrite = [](TrialDisk& tried) { return tried.Save(3, 3, 2); };
  ForEachCrashOf(disk, overwrite, [&](TrialDisk& left, bool done) {
    ASSERT_EQ(left.Start(), "");
    std::vector<Term> terms = left.Terms();
    if (done || terms.size() != 8) {
      ++cut;
      EXPECT_EQ(terms, OnesAndTwo(2));
    } else {
      EXPECT_EQ(terms, std::vector<Term>(8, 1));
    }
    const Index next = left.storage().LastIndex() + 1;
    ASSERT_TRUE(left.Save(next, next, 3));
    terms.push_back(3);
    ForEachCrashState(left.files(), [&](const SimFileSystem& files) {
      TrialDisk last(left.options(), files);
      EXPECT_EQ(last.Start(), "");
      EXPECT_EQ(last.Terms(), terms) << "nothing that was cut comes back";
      return !HasFailure();
    });
  });
  EXPECT_GT(cut, 1);
}

}  // namespace
}  // namespace harness
