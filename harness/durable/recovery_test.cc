// Restoring a backup and forcing a new cluster, with a crash at every file
// operation.
#include "raft/cluster/node/recovery.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/durable/crash_states.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/error.h"
#include "raft/base/fingerprint.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/identity_keeper.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/replay.h"
#include "raft/cluster/state_machine.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/types.h"

namespace harness {
namespace {

using raft::Payload;
using raft::Result;
using raft::durable::DiskOptions;
using ::testing::HasSubstr;

// The state is the concatenation of all commands.
class TextMachine : public raft::StateMachine {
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

DiskOptions DiskAt(const std::string& name) {
  return {.log_directory = name + "-log",
          .snapshot_directory = name + "-snap",
          .log = {.segment_bytes = 1024}};
}

raft::NewCluster ClusterAt(const std::string& name,
                           const std::vector<raft::NodeId>& ids,
                           uint64_t random = 7) {
  raft::NewCluster cluster{.disk = DiskAt(name),
                           .members = {},
                           .identity = raft::IdentityMode::kDerivedClusterId,
                           .random = random};
  for (const raft::NodeId id : ids) cluster.members.push_back({id, {}});
  return cluster;
}

constexpr uint64_t kOldCluster = 0xabc;

// What a node would start with.
struct Start {
  std::string text;
  raft::IdList voters;
  uint64_t cluster = 0;
  friend bool operator==(const Start&, const Start&) = default;
};

// Takes the steps of DiskLog::Open on a copy of `files`.
Result<Start> StartOn(SimFileSystem files, const std::string& name) {
  const DiskOptions disk = DiskAt(name);
  bool created = false;
  const auto identity = raft::OpenIdentityFile(files, disk, created);
  if (!identity) return std::unexpected(identity.error());
  const auto opened = raft::durable::StartDisk(files, disk);
  if (!opened) return std::unexpected(opened.error());
  TextMachine machine;
  const auto state = raft::ReplayLog(files, opened->storage,
                                     disk.snapshot_directory, 1, machine);
  if (!state) return std::unexpected(state.error());
  const auto record = raft::DecodeIdentityRecord(identity->value_or(""));
  return Start{machine.Query(""), state->members.voters,
               record ? record->cluster.value_or(0) : 0};
}

// Has the file "backup" with the state "saved", and member 1 of {1, 2, 3} in
// "old". That member has "ab" in a snapshot, "c" committed, and "d" not.
SimFileSystem Fixture() {
  SimFileSystem files;
  const raft::ConfState members = {.voters = {1, 2, 3}};
  EXPECT_TRUE(raft::durable::ReplaceFile(
      files, "backup",
      raft::durable::EncodeSnapshotFile({Payload("saved"), members, 40, 3})));
  auto storage = raft::durable::StartDisk(files, DiskAt("old")).value().storage;
  std::vector<raft::Entry> entries;
  for (const char* const command : {"a", "b", "c", "d"}) {
    entries.push_back({2, entries.size() + 1, Payload(command)});
  }
  const raft::HardState state = {.term = 5, .vote = 2, .commit = 3};
  EXPECT_TRUE(storage.Write(nullptr, entries, &state));
  EXPECT_TRUE(storage.Compact(2, members, Payload("ab")) && storage.Close());
  EXPECT_TRUE(raft::durable::ReplaceFile(
      files, raft::IdentityPath("old-snap"),
      raft::EncodeIdentityRecord({.cluster = kOldCluster, .directory = 9})));
  return files;
}

using Recovery = std::function<Result<raft::LoadedState>(SimFileSystem&)>;

Result<raft::LoadedState> Restore(SimFileSystem& files) {
  TextMachine machine;
  return raft::RestoreBackup(files, "backup", ClusterAt("new", {7, 8}),
                             machine);
}

Result<raft::LoadedState> Force(SimFileSystem& files) {
  TextMachine machine;
  return raft::ForceNewCluster(files, ClusterAt("old", {1}), machine);
}

Result<raft::LoadedState> Convert(SimFileSystem& files) {
  TextMachine machine;
  return raft::ForceNewClusterFrom(files, DiskAt("old"), ClusterAt("new", {1}),
                                   machine);
}

// Stops `recovery` at each file operation, by a kill and by every possible
// power cut. Returns the distinct results.
std::vector<SimFileSystem> Interruptions(const SimFileSystem& before,
                                         const Recovery& recovery) {
  std::vector<SimFileSystem> found;
  std::set<uint64_t> seen;
  const auto keep = [&](const SimFileSystem& files) {
    raft::Fingerprint fingerprint;
    files.AddTo(fingerprint);
    if (seen.insert(fingerprint.Get()).second) found.push_back(files);
    return true;
  };
  for (uint64_t call = 1;; ++call) {
    SimFileSystem files = before;
    files.SetFault({.nth = call, .lasting = true});
    const bool done = recovery(files).has_value();
    ForEachCrashState(files, keep);
    files.ClearFault();
    files.Kill();
    keep(files);
    if (done) return found;
    if (call == 1000) ADD_FAILURE() << "the recovery never succeeds";
    if (call == 1000) return found;
  }
}

// After an interruption, the member starts as before or as after the recovery,
// or refuses to start. Unless it was finished, a second attempt finishes it.
void ExpectAtomic(const SimFileSystem& fixture, const Recovery& recovery,
                  const std::string& name, const Start& after) {
  const Start before = StartOn(fixture, name).value();
  std::set<std::string> outcomes;
  for (SimFileSystem& files : Interruptions(fixture, recovery)) {
    const Result<Start> start = StartOn(files, name);
    outcomes.insert(!start ? "refused" : *start == after ? "after" : "before");
    if (start == after) continue;
    if (start) {
      ASSERT_EQ(*start, before);
    } else {
      ASSERT_THAT(start.error().detail, HasSubstr("repeat that command"));
    }
    const auto again = recovery(files);
    ASSERT_TRUE(again) << again.error().detail;
    ForEachCrashState(files, [&](const SimFileSystem& crashed) {
      EXPECT_EQ(StartOn(crashed, name), after);
      return true;
    });
  }
  EXPECT_EQ(outcomes.size(), 3U);
}

// Checks the result of an undisturbed recovery, and then interrupts it.
void ExpectRecovers(const Recovery& recovery, const std::string& name,
                    const std::string& text, const raft::IdList& voters) {
  SimFileSystem files = Fixture();
  const auto done = recovery(files);
  ASSERT_TRUE(done) << done.error().detail;
  const Start after = StartOn(files, name).value();
  EXPECT_EQ(after.text, text);
  EXPECT_EQ(after.voters, voters);
  EXPECT_THAT(after.cluster, testing::Not(testing::AnyOf(0, kOldCluster)));
  ExpectAtomic(Fixture(), recovery, name, after);

  // The second attempt is interrupted too, after the first has done the most.
  std::optional<SimFileSystem> last;
  for (const SimFileSystem& left : Interruptions(Fixture(), recovery)) {
    if (!StartOn(left, name)) last = left;
  }
  if (!last) FAIL() << "every interruption left a cluster that starts";
  for (SimFileSystem& left : Interruptions(*last, recovery)) {
    const Result<Start> start = StartOn(left, name);
    ASSERT_TRUE(start || recovery(left));
    ASSERT_EQ(StartOn(left, name), after);
  }
}

TEST(Recovery, ARestoreSurvivesACrashAtEveryFileOperation) {
  ExpectRecovers(Restore, "new", "saved", {7, 8});
}

TEST(Recovery, AForcedClusterSurvivesACrashAtEveryFileOperation) {
  ExpectRecovers(Force, "old", "abcd", {1});
}

TEST(Recovery, AConversionSurvivesACrashAndKeepsItsSource) {
  ExpectRecovers(Convert, "new", "abcd", {1});
  for (const SimFileSystem& left : Interruptions(Fixture(), Convert)) {
    ASSERT_EQ(StartOn(left, "old"), (Start{"abcd", {1, 2, 3}, kOldCluster}));
  }
}

TEST(Recovery, ReportsWhichEntriesMayNotBeCommitted) {
  SimFileSystem files = Fixture();
  const raft::LoadedState state = Force(files).value();
  EXPECT_EQ(state.last, (raft::EntryId{2, 4}));
  EXPECT_EQ(state.commit, 3U);
  EXPECT_EQ(state.members.voters, (raft::IdList{1, 2, 3}));
}

TEST(Recovery, ARefusalChangesNothing) {
  SimFileSystem files = Fixture();
  const auto expect_refused = [&](const auto& recover, const char* why) {
    const SimFileSystem before = files;
    TextMachine machine;
    const Result<raft::LoadedState> done = recover(machine);
    ASSERT_FALSE(done) << why;
    EXPECT_THAT(done.error().detail, HasSubstr(why));
    EXPECT_EQ(files.List(".").value(), SimFileSystem(before).List(".").value());
    EXPECT_EQ(StartOn(files, "old"), StartOn(before, "old"));
  };
  const auto restore_into = [&](const raft::NewCluster& cluster) {
    return [&files, cluster](TextMachine& machine) {
      return raft::RestoreBackup(files, "backup", cluster, machine);
    };
  };
  raft::NewCluster cluster = ClusterAt("old", {1});
  expect_refused(restore_into(cluster), "old-log holds data");
  cluster.disk.log_directory = "lost";
  expect_refused(restore_into(cluster), "old-snap holds data");
  expect_refused(
      [&](TextMachine& machine) {
        return raft::ForceNewCluster(files, ClusterAt("new", {1}), machine);
      },
      "has no data");
  files.FlipBit("backup", 12, 0);
  expect_refused(restore_into(ClusterAt("new", {1})), "backup is damaged");
}

TEST(Recovery, ARunningMemberIsNotForced) {
  SimFileSystem files = Fixture();
  const auto running = raft::durable::StartDisk(files, DiskAt("old"));
  ASSERT_TRUE(running);
  EXPECT_FALSE(Force(files));
}

// Lets another restore finish just before this one opens or locks its marker.
class OvertakenFiles : public SimFileSystem {
 public:
  OvertakenFiles(const SimFileSystem& files, bool at_lock)
      : SimFileSystem(files), at_lock_(at_lock) {}

  Result<FileHandle> Open(std::string_view path,
                          raft::durable::OpenMode mode) override {
    if (!at_lock_ && path.ends_with("in-progress")) Overtake();
    return SimFileSystem::Open(path, mode);
  }
  Result<void> Lock(FileHandle file) override {
    if (at_lock_) Overtake();
    return SimFileSystem::Lock(file);
  }

 private:
  void Overtake() {
    if (std::exchange(overtaken_, true)) return;
    TextMachine machine;
    EXPECT_TRUE(
        raft::RestoreBackup(*this, "backup", ClusterAt("new", {9}), machine));
  }

  const bool at_lock_;
  bool overtaken_ = false;
};

TEST(Recovery, ARestoreKeepsWhatAConcurrentOneHasCreated) {
  for (const bool at_lock : {false, true}) {
    OvertakenFiles files(Fixture(), at_lock);
    EXPECT_FALSE(Restore(files)) << at_lock;
    const Result<Start> start =
        StartOn(static_cast<SimFileSystem&>(files), "new");
    ASSERT_TRUE(start) << start.error().detail;
    EXPECT_EQ(start->voters, raft::IdList{9});
  }
}

TEST(Recovery, OldMembersAreRefusedAlthoughTheClusterIdIsTheSame) {
  for (const auto mode :
       {raft::IdentityMode::kChecked, raft::IdentityMode::kExplicitClusterId}) {
    SimFileSystem files = Fixture();
    raft::NewCluster cluster = ClusterAt("new", {1, 2});
    cluster.identity = mode;
    TextMachine machine;
    ASSERT_TRUE(raft::RestoreBackup(files, "backup", cluster, machine));
    const std::string& stored = files.Bytes(raft::IdentityPath("new-snap"));
    raft::IdentityKeeper keeper(1, raft::DecodeIdentityRecord(stored).value(),
                                1);
    ASSERT_TRUE(keeper.Enable(kOldCluster, /*is_explicit=*/true));

    raft::PeerIdentity peer = {.from = 2, .to = 1, .cluster = kOldCluster};
    EXPECT_FALSE(keeper.Check(peer)) << "a member of release 0.3.0";
    peer.version = raft::kPeerVersion;
    EXPECT_TRUE(keeper.Check(peer)) << "a member that joins";
    peer.history = 5;
    peer.receiver_directory = 6;
    EXPECT_FALSE(keeper.Check(peer)) << "an upgraded member";
    EXPECT_EQ(keeper.StopReason(), "");
  }
}

TEST(Recovery, OnlyTheSameBackupAndMembersGiveTheSameClusterId) {
  const auto id = [](const char* state, raft::NodeId other, uint64_t random) {
    SimFileSystem files;
    EXPECT_TRUE(raft::durable::ReplaceFile(
        files, "backup",
        raft::durable::EncodeSnapshotFile({Payload(state), {}, 40, 3})));
    TextMachine machine;
    EXPECT_TRUE(raft::RestoreBackup(
        files, "backup", ClusterAt("new", {1, other}, random), machine));
    return StartOn(files, "new").value().cluster;
  };
  EXPECT_EQ(id("x", 2, 1), id("x", 2, 2));
  EXPECT_NE(id("x", 2, 1), id("y", 2, 1));
  EXPECT_NE(id("x", 2, 1), id("x", 3, 1));
}

TEST(Recovery, LeavesNoFileOpen) {
  for (const auto recovery : {Restore, Force, Convert}) {
    SimFileSystem files = Fixture();
    ASSERT_TRUE(recovery(files));
    EXPECT_EQ(files.open_files(), 0U);
  }
}

TEST(Recovery, AForcedClusterStartsAfterTheLastEntryAndTerm) {
  SimFileSystem files = Fixture();
  ASSERT_TRUE(Force(files));
  const auto disk = raft::durable::StartDisk(files, DiskAt("old")).value();
  EXPECT_EQ(disk.storage.LastIndex(), 5U);
  EXPECT_EQ(disk.storage.TermAt(5), 6U);
}

TEST(Recovery, MembersMayDisagreeOnContextsOnlyWithAnExplicitClusterId) {
  const auto founders = [](raft::IdentityMode mode, const char* context) {
    SimFileSystem files = Fixture();
    raft::NewCluster cluster = ClusterAt("new", {1, 2});
    cluster.identity = mode;
    cluster.members.back().context = Payload(context);
    TextMachine machine;
    EXPECT_TRUE(raft::RestoreBackup(files, "backup", cluster, machine));
    const std::string& stored = files.Bytes(raft::IdentityPath("new-snap"));
    return raft::DecodeIdentityRecord(stored).value().founders;
  };
  using enum raft::IdentityMode;
  EXPECT_NE(founders(kChecked, "a"), founders(kChecked, "b"));
  EXPECT_EQ(founders(kExplicitClusterId, "a"),
            founders(kExplicitClusterId, "b"));
}

}  // namespace
}  // namespace harness
