// Workloads with a state machine on disk, a log of their own, or contexts.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <sstream>
#include <string>
#include <utility>

#include "harness/action/apply.h"
#include "harness/backends/node/image_tally.h"
#include "harness/backends/node/node_backend.h"
#include "harness/backends/node/workload_files.h"
#include "harness/node_sim/simulation.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/durable/file_system/paths.h"
#include "raft/wire/codec.h"

namespace harness {
namespace {

using raft::Result;
using testing::HasSubstr;

enum class DiskBug : uint8_t {
  kNone,
  kNoIndex,
  kIndexAtFlush,
  kIndexAtClose,
  kIndexFirst,
  kIndexLast,
  kNoSync,
  kRestoresIndexFirst,
  kLogWithoutSync,
};

// One file that is replaced as a whole. Errors are exceptions.
class WholeFile {
 public:
  explicit WholeFile(const NodeStorage& storage)
      : files_(storage.make_files()), directory_(storage.directory) {}

  std::string Read() const {
    if (!Exists(path_)) return "";
    return raft::durable::ReadFile(*files_, path_).value();
  }
  // Atomic, and durable after Sync.
  void Write(const std::string& bytes) const {
    const std::string next = path_ + ".new";
    if (Exists(next)) files_->Remove(next).value();
    const auto file =
        files_->Open(next, raft::durable::OpenMode::kCreate).value();
    files_->Write(file, 0, bytes).value();
    files_->SyncData(file).value();
    files_->Close(file);
    files_->Rename(next, path_).value();
  }
  void Overwrite(const std::string& bytes) const {
    using raft::durable::OpenMode;
    const auto mode = Exists(path_) ? OpenMode::kWrite : OpenMode::kCreate;
    const auto file = files_->Open(path_, mode).value();
    files_->Write(file, 0, fmt::format("{:48}", bytes)).value();
    files_->Close(file);
  }
  Result<void> SyncData() const {
    const auto file =
        files_->Open(path_, raft::durable::OpenMode::kWrite).value();
    Result<void> synced = files_->SyncData(file);
    files_->Close(file);
    return synced;
  }
  Result<void> Sync() const { return files_->SyncDirectory(directory_); }

 private:
  bool Exists(const std::string& path) const {
    return files_->Kind(path).value() != raft::durable::PathKind::kNothing;
  }

  const std::unique_ptr<raft::durable::FileSystem> files_;
  const std::string directory_;
  const std::string path_ = directory_ + "/file";
};

class StoredSum final : public raft::StateMachine {
 public:
  StoredSum(const NodeStorage& storage, DiskBug bug, bool in_place)
      : file_(storage), bug_(bug), in_place_(in_place) {
    std::istringstream(file_.Read()) >> stored_index_ >> sum_;
    index_ = stored_index_;
  }
  // NOLINTNEXTLINE(bugprone-exception-escape): a real folder has no faults.
  ~StoredSum() override {
    if (bug_ == DiskBug::kIndexAtClose) Store(index_, sum_);
  }

  Result<std::string> Apply(const raft::Entry& entry) override {
    const uint64_t sum = sum_ + std::stoull(std::string(entry.data.view()));
    index_ = entry.index;
    if (bug_ == DiskBug::kIndexFirst) Store(index_, sum_);
    if (bug_ == DiskBug::kIndexLast) Store(stored_index_, sum);
    const bool later =
        bug_ == DiskBug::kIndexAtFlush || bug_ == DiskBug::kIndexAtClose;
    Store(later ? stored_index_ : index_, sum);
    return Query("");
  }
  bool Accepts(const raft::Entry& /*entry*/,
               const raft::ConfChangeV2& change) override {
    return change.changes.empty() || sum_ % 3 != 1;
  }
  Result<std::string> Changed(const raft::Entry& entry,
                              const raft::MembershipChange& made) override {
    if (!made.change.changes.empty() &&
        !made.change.context.view().starts_with("host")) {
      return raft::Fail(raft::ErrorCode::kBadBytes, "not an address");
    }
    Store(index_ = entry.index, sum_);
    return std::string(made.change.context.view());
  }
  std::string Query(std::string_view /*query*/) override {
    return std::to_string(sum_);
  }
  Picture TakePicture() override {
    return [sum = Query("")]() -> Result<std::string> { return sum; };
  }
  // The first write leaves a wrong state, which is harmless with the old index.
  Result<void> Restore(const raft::Snapshot& snapshot) override {
    Store(bug_ == DiskBug::kRestoresIndexFirst ? snapshot.index : index_, 0);
    index_ = snapshot.index;
    Store(index_, std::stoull(std::string(snapshot.data.view())));
    return {};
  }
  std::optional<raft::Index> DurableIndex() override {
    return bug_ == DiskBug::kNoIndex ? std::nullopt : std::optional(index_);
  }
  Result<void> FlushState() override {
    Store(index_, sum_);
    if (bug_ == DiskBug::kNoSync) return {};
    return in_place_ ? file_.SyncData() : file_.Sync();
  }

 private:
  void Store(raft::Index index, uint64_t sum) {
    stored_index_ = index;
    sum_ = sum;
    const std::string bytes = fmt::format("{} {}", index, sum);
    in_place_ ? file_.Overwrite(bytes) : file_.Write(bytes);
  }

  const WholeFile file_;
  const DiskBug bug_;
  const bool in_place_;  // Spares a real disk an fsync per command.
  raft::Index index_ = 0;
  raft::Index stored_index_ = 0;
  uint64_t sum_ = 0;
};

// Stores the whole log as one message, without a worker.
class OneFileLog final : public raft::MemoryLog {
 public:
  OneFileLog(const NodeStorage& storage, const raft::Message& stored,
             DiskBug bug)
      : MemoryLog(StorageIn(stored)),
        file_(storage),
        bug_(bug),
        identity_(stored.context.view()) {}

  Result<void> Write(const raft::SnapshotPtr& snapshot,
                     std::span<const raft::Entry> entries,
                     const raft::HardState* state, bool waits) override {
    MemoryLog::Write(snapshot, entries, state, waits).value();
    return waits ? Store() : Result<void>();
  }
  bool is_volatile() const override { return false; }
  bool keeps_identity() const override { return true; }
  std::optional<std::string> identity() const override { return identity_; }
  Result<void> SaveIdentity(std::string bytes) override {
    identity_ = std::move(bytes);
    return Store();
  }

 private:
  static raft::MemoryStorage StorageIn(const raft::Message& stored) {
    raft::MemoryStorage log;
    if (stored.snapshot != nullptr) log.ApplySnapshot(stored.snapshot).value();
    log.Append(stored.entries);
    log.SetHardState(
        {.term = stored.term, .vote = stored.vote, .commit = stored.commit});
    return log;
  }
  Result<void> Store() const {
    raft::Message all;
    all.term = storage().hard_state().term;
    all.vote = storage().hard_state().vote;
    all.commit = storage().hard_state().commit;
    all.context = raft::Payload(identity_);
    all.snapshot = view().Snapshot().value();
    for (raft::Index i = all.snapshot->index; i < view().LastIndex(); ++i) {
      view().Entries(i + 1, i + 2, 0, all.entries).value();
    }
    file_.Write(raft::wire::Encode(all));
    const bool skips = bug_ == DiskBug::kLogWithoutSync && all.term > 1;
    return skips ? Result<void>() : file_.Sync();
  }

  const WholeFile file_;
  const DiskBug bug_;
  std::string identity_;
};

Workload Sums(DiskBug bug, bool real_folders = false) {
  return {
      .command = [](Draw& draw) { return std::to_string(1 + draw.Below(9)); },
      .query = [](Draw&) { return "sum"; },
      .open =
          [=](const NodeStorage& storage) {
            return std::make_unique<StoredSum>(storage, bug, real_folders);
          },
      .real_folders = real_folders,
      .change_context =
          [](const raft::ConfChangeV2&, Draw& draw) {
            return fmt::format("host{}", draw.Below(100));
          },
      .may_skip_power_cuts = true};
}

Workload WithOwnLog(DiskBug bug, bool real_folders = false) {
  Workload workload = Sums(bug, real_folders);
  workload.open_log = [bug](const NodeStorage& storage, raft::Executor&) {
    const auto stored = raft::wire::DecodeMessage(WholeFile(storage).Read());
    return std::make_unique<OneFileLog>(storage, stored.value(), bug);
  };
  return workload;
}

void ExpectCause(const Workload& workload, const std::string& cause,
                 uint64_t seed = 1) {
  for (const bool has_calls : {true, false}) {
    const SimulationResult result = Simulate(
        workload, {.seed = seed,
                   .steps = has_calls ? 2000U : 600U,
                   .minimize_seconds = workload.real_folders ? 1.0 : 0.0,
                   .only = has_calls ? "calls" : "clusters"});
    EXPECT_TRUE(result.evidence.contains("Cause: " + cause)) << result.evidence;
    EXPECT_EQ(result.runs == 0, has_calls);
    EXPECT_EQ(ReplayTrace(workload, result.trace_path).evidence,
              result.evidence);
  }
}

TEST(OwnStorage, ACorrectStateMachinePasses) {
  EXPECT_TRUE(Simulate(Sums(DiskBug::kNone), {.runs = 60}));
}

TEST(OwnStorage, ACorrectLogPasses) {
  EXPECT_TRUE(Simulate(WithOwnLog(DiskBug::kNone), {.runs = 60}));
}

TEST(OwnStorage, ALogMayThrowWhileACallerBlocks) {
  EXPECT_TRUE(ReplayTrace(
      WithOwnLog(DiskBug::kNone),
      "harness/node_sim/tests/testdata/log_throws_in_a_blocking_call.textproto",
      {.fail_if_stale = false}));
}

TEST(OwnStorage, ACommitIndexThatCameFromTheStateMayGoBackWithIt) {
  const auto backend =
      node_sim::OpenNodeBackend({WithOwnLog(DiskBug::kNone)}).value();
  World world = backend->Start(
      {{.nodes = 1, .drive = static_cast<uint64_t>(Drive::kNode)}, {}});
  Applier applier;
  const auto commit_after = [&](std::initializer_list<Verb> verbs) {
    for (const Verb verb : verbs) {
      const Action action = {.verb = verb,
                             .until_idle = verb != Verb::kRestart,
                             .node = 1,
                             .client = verb == Verb::kPropose ? 1U : 0U};
      const auto violation = applier.Apply(world, action);
      EXPECT_FALSE(violation.has_value()) << violation->evidence;
    }
    return world.member(1).View().commit;
  };
  const raft::Index commit = commit_after({Verb::kTimeout, Verb::kPropose});
  EXPECT_EQ(commit_after({Verb::kKill, Verb::kRestart}), commit);
  EXPECT_LT(commit_after({Verb::kCrash, Verb::kRestart}), commit);
}

TEST(OwnStorage, ALogWithWorkersPasses) {
  Workload workload = Sums(DiskBug::kNone);
  workload.open_log = [](const NodeStorage& storage, raft::Executor& executor) {
    return raft::DiskLog::Open({.log_directory = storage.directory + "/log",
                                .snapshot_directory = storage.directory + "/s",
                                .log = {.segment_bytes = 2048},
                                .reserve_bytes = 0},
                               storage.make_files, {}, executor);
  };
  EXPECT_TRUE(Simulate(workload, {.runs = 30}));
}

TEST(OwnStorage, RealFoldersSurviveAsAfterAKill) {
  EXPECT_TRUE(
      Simulate(WithOwnLog(DiskBug::kLogWithoutSync, /*real_folders=*/true),
               {.runs = 4}));
  ExpectCause(Sums(DiskBug::kIndexAtClose, /*real_folders=*/true),
              "a command is applied twice");
}

TEST(OwnStorage, FindsCrashesInsideACallInRealFolders) {
  ExpectCause(Sums(DiskBug::kIndexFirst, /*real_folders=*/true),
              "the index is stored apart");
  ExpectCause(Sums(DiskBug::kRestoresIndexFirst, /*real_folders=*/true),
              "Restore was left half");
}

TEST(OwnStorage, FindsAMissingFsyncInRealFoldersOrReportsThatItCannot) {
  testing::internal::CaptureStderr();
  const std::string evidence =
      Simulate(Sums(DiskBug::kNoSync, /*real_folders=*/true),
               {.runs = 4, .minimize_seconds = 1})
          .evidence;
  const std::string printed = testing::internal::GetCapturedStderr();
  if (node_sim::CanCutPowerInRealFolders()) {
    EXPECT_THAT(evidence, HasSubstr("Cause: the index was reported before"));
  } else {
    EXPECT_THAT(printed, HasSubstr("power cuts, which need Linux 6.5"));
  }
}

// A process probes its temporary folder once.
TEST(OwnStorageDeathTest, IsInconclusiveWhereNoPowerCutShows) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto search = [] {
    setenv("TEST_TMPDIR", "/dev/shm", 1);  // NOLINT(concurrency-mt-unsafe)
    Workload workload = Sums(DiskBug::kNoSync, /*real_folders=*/true);
    const bool passes_waived =
        static_cast<bool>(Simulate(workload, {.runs = 2}));
    workload.may_skip_power_cuts = false;
    const SimulationResult result = Simulate(workload, {.runs = 2});
    std::fputs(result.error.c_str(), stderr);
    std::_Exit(passes_waived && !result ? 0 : 1);
  };
  EXPECT_EXIT(search(), testing::ExitedWithCode(0),
              "inconclusive.*Workload::may_skip_power_cuts");
}

TEST(OwnStorage, IsInconclusiveIfMostImagesAreDiscarded) {
  Workload workload = Sums(DiskBug::kNone, /*real_folders=*/true);
  EXPECT_TRUE(Simulate(workload, {.runs = 1}));
  // In place of a store whose threads never pause.
  workload.command = [draw_command = workload.command](Draw& draw) {
    for (int i = 0; i < 1000; ++i) node_sim::CountImage(/*discarded=*/true);
    return draw_command(draw);
  };
  EXPECT_THAT(Simulate(workload, {.runs = 1}).error,
              HasSubstr("most crash images were discarded"));
}

TEST(OwnStorage, AFailingImageIsKept) {
  const std::string out = testing::TempDir() + "/kept";
  EXPECT_FALSE(Simulate(Sums(DiskBug::kIndexFirst, /*real_folders=*/true),
                        {.minimize_seconds = 0.1, .out = out}));
  EXPECT_TRUE(
      std::filesystem::exists(out + "/index_apart_from_data.image/file"));
}

TEST(OwnStorage, AFailureOfTheHarnessIsNoViolation) {
  // NOLINTBEGIN(concurrency-mt-unsafe)
  const std::string before = testing::TempDir();
  setenv("TEST_TMPDIR", (before + "/missing").c_str(), 1);
  const SimulationResult result =
      Simulate(Sums(DiskBug::kNone, /*real_folders=*/true));
  setenv("TEST_TMPDIR", before.c_str(), 1);
  // NOLINTEND(concurrency-mt-unsafe)
  EXPECT_EQ(result.invariant, "");
  EXPECT_THAT(result.error, HasSubstr("cannot use its temporary folder"));
}

TEST(OwnStorage, FindsACommandThatIsAppliedTwice) {
  ExpectCause(Sums(DiskBug::kNoIndex), "a command is applied twice");
  ExpectCause(Sums(DiskBug::kIndexAtFlush), "a command is applied twice");
}

TEST(OwnStorage, FindsAnIndexApartFromTheData) {
  ExpectCause(Sums(DiskBug::kIndexFirst), "the index is stored apart");
  ExpectCause(Sums(DiskBug::kIndexLast), "the index is stored apart");
}

TEST(OwnStorage, FindsAnIndexThatIsNotDurable) {
  ExpectCause(Sums(DiskBug::kNoSync), "the index was reported before");
}

TEST(OwnStorage, FindsAHalfFinishedRestore) {
  // From other seeds, a later crash may be the first to show the damage.
  ExpectCause(Sums(DiskBug::kRestoresIndexFirst), "Restore was left half", 100);
}

TEST(OwnStorage, FindsALogWithoutFsync) {
  const SimulationResult result =
      Simulate(WithOwnLog(DiskBug::kLogWithoutSync));
  // The node itself notices a log that ends before its state on disk.
  EXPECT_TRUE(result.invariant == "persists_before_sending" ||
              result.invariant == "term_never_retreats" ||
              result.evidence.contains("the log was lost"))
      << result.evidence;
}

TEST(OwnStorage, ATraceKeepsTheContextsOfItsChanges) {
  Workload workload = Sums(DiskBug::kNone);
  workload.change_context = [](const raft::ConfChangeV2& change, Draw&) {
    const bool removes =
        !change.changes.empty() &&
        change.changes[0].type == raft::ConfChangeType::kRemoveNode;
    return removes ? "" : "host";
  };
  const SimulationResult result = Simulate(workload);
  EXPECT_TRUE(result.evidence.contains("not an address")) << result.evidence;
  EXPECT_EQ(ReplayTrace(Sums(DiskBug::kNone), result.trace_path).evidence,
            result.evidence);
}

}  // namespace
}  // namespace harness
