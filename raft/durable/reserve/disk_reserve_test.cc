#include "raft/durable/reserve/disk_reserve.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/reserve/reserve_file_system.h"
#include "raft/durable/reserve/start_with_reserve.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/types.h"

namespace raft::durable {
namespace {

namespace fs = std::filesystem;
using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr uint64_t kMiB = 1 << 20;

// The files below `root`, which take as much space as they are long.
struct Volume {
  uint64_t Free() const {
    uint64_t used = foreign;
    for (const auto& file : fs::recursive_directory_iterator(root)) {
      if (file.is_regular_file()) used += file.file_size();
    }
    return total - std::min(total, used);
  }
  // Another program takes all free space.
  void Fill() { foreign += Free(); }

  std::string root;
  uint64_t total = 32 * kMiB;
  uint64_t foreign = 0;
};

struct Machine {
  std::vector<Volume> volumes;  // A path belongs to the last one that fits.
  Result<void> write_result;    // If an error, every write fails with it.
  int writes = 0;
  int syncs = 0;
  int preallocations = 0;  // That succeeded, of files other than the reserve.
  bool syncs_fail = false;
};

std::unexpected<Error> NoSpace(const std::string& verb) {
  return Fail(ErrorCode::kIo, "cannot " + verb + " f: No space left on device",
              ErrorCause::kNoSpace);
}

class SmallFiles : public PosixFileSystem {
 public:
  explicit SmallFiles(Machine& machine)
      : PosixFileSystem(/*syncs=*/false), machine_(machine) {}

  Result<FileHandle> Open(std::string_view path, OpenMode mode) override {
    Result<FileHandle> file = PosixFileSystem::Open(path, mode);
    if (file) paths_[*file] = path;
    return file;
  }
  Result<void> Write(FileHandle file, uint64_t offset,
                     std::string_view bytes) override {
    ++machine_.writes;
    if (!machine_.write_result) return machine_.write_result;
    if (!Fits(file, offset + bytes.size())) return NoSpace("write");
    return PosixFileSystem::Write(file, offset, bytes);
  }
  Result<void> Preallocate(FileHandle file, uint64_t size) override {
    if (!machine_.write_result) return machine_.write_result;
    if (!Fits(file, size)) return NoSpace("allocate space for");
    if (!paths_[file].ends_with(kReserveFile)) ++machine_.preallocations;
    return Truncate(file, std::max(size, Size(file).value()));
  }
  Result<void> SyncData(FileHandle /*file*/) override {
    ++machine_.syncs;
    return machine_.syncs_fail ? NoSpace("sync") : Result<void>{};
  }
  std::optional<DiskSpace> SpaceAt(std::string_view path) override {
    if (!fs::exists(path)) return std::nullopt;
    const uint64_t device = DeviceOf(path);
    const Volume& volume = machine_.volumes[device];
    return DiskSpace{
        .device = device,
        .total = volume.total,
        .free = volume.Free(),
        .allocated = fs::is_directory(path) ? 0 : fs::file_size(path)};
  }

 private:
  uint64_t DeviceOf(std::string_view path) const {
    uint64_t device = machine_.volumes.size() - 1;
    while (!path.starts_with(machine_.volumes[device].root)) --device;
    return device;
  }
  bool Fits(FileHandle file, uint64_t end) {
    return end <=
           Size(file).value() + machine_.volumes[DeviceOf(paths_[file])].Free();
  }

  Machine& machine_;
  std::map<FileHandle, std::string> paths_;
};

std::vector<Entry> OneEntry(Index index, uint64_t bytes) {
  return {{.term = 1,
           .index = index,
           .data = Payload(std::string(bytes, 'x')),
           .type = {}}};
}

Snapshot HeadAt(Index index) {
  return {.data = {}, .conf_state = {}, .index = index, .term = 1};
}

// A volume of 32 MiB: the log part is 1 MiB, and the margin 2 MiB.
class DiskReserveTest : public ::testing::Test {
 protected:
  void SetUp() override {
    fs::create_directories(options.log_directory);
    fs::create_directories(options.snapshot_directory);
    machine.volumes.push_back({.root = root});
    Restart();
  }
  void TearDown() override { fs::remove_all(root); }

  void Restart() {
    reserve = std::make_shared<DiskReserve>(
        std::make_unique<SmallFiles>(machine), options);
    files = std::make_unique<ReserveFileSystem>(
        std::make_unique<SmallFiles>(machine), reserve);
  }
  Volume& Disk() { return machine.volumes.back(); }
  uint64_t Reserved(const std::string& directory = "snap") const {
    const std::string path = root + "/" + directory + "/reserve";
    return fs::exists(path) ? fs::file_size(path) : 0;
  }
  // Writes a new file into the log directory.
  Result<void> Write(uint64_t bytes) {
    return ReplaceFile(*files, root + "/log/" + std::to_string(++written),
                       std::string(bytes, 'x'));
  }
  // Calls `meanwhile` after each MiB of each pass over the data.
  Result<void> Save(
      Index index, int mebibytes,
      const std::function<void()>& meanwhile = [] {}) {
    return reserve->Save(*files, HeadAt(index),
                         [&](const Put& put) -> Result<void> {
                           for (int i = 0; i < mebibytes; ++i) {
                             put(std::string(kMiB, 'x'));
                             meanwhile();
                           }
                           return {};
                         });
  }
  // Leaves a log of entry 1 and a torn entry 2 on a full disk, with no reserve.
  void TearLogOnFullDisk() {
    Result<OpenedDisk> disk = StartWithReserve(*files, *reserve, options);
    ASSERT_TRUE(disk);
    ASSERT_TRUE(disk->storage.Write(nullptr, OneEntry(1, 10), nullptr));
    ASSERT_TRUE(disk->storage.Write(nullptr, OneEntry(2, 3000), nullptr));
    disk->storage.Abandon();
    fs::resize_file(root + "/log/" + wal::FileName({0, 0}), 2000);
    Disk().Fill();
    Restart();
  }

  std::string root = ::testing::TempDir() + "/volume";
  DiskOptions options = {.log_directory = root + "/log",
                         .snapshot_directory = root + "/snap",
                         .log = {.segment_bytes = 4096, .preallocate = false}};
  Machine machine;
  std::shared_ptr<DiskReserve> reserve;
  std::unique_ptr<ReserveFileSystem> files;
  int written = 0;
};

TEST_F(DiskReserveTest, HoldsRoomForTheLogAndTheNextSnapshot) {
  EXPECT_FALSE(reserve->Refill());
  EXPECT_NEAR(Reserved(), 1.1 * kMiB, 0.1 * kMiB);
  reserve->Logged(OneEntry(1, 4 * kMiB));
  EXPECT_TRUE(reserve->IsRefillDue());
  EXPECT_FALSE(reserve->Refill());
  EXPECT_NEAR(Reserved(), 5.1 * kMiB, 0.1 * kMiB);
  EXPECT_EQ(Reserved("log"), 0);
  ASSERT_TRUE(Save(1, 1));
  reserve->Recorded(1);
  EXPECT_FALSE(reserve->Refill());
  EXPECT_EQ(Reserved(), 2 * kMiB) << "the state was smaller";
}

TEST_F(DiskReserveTest, IsLowBeforeTheReserveIsUsedAndRecoversWithoutWrites) {
  reserve->Refill();
  const uint64_t whole = Reserved();
  Disk().foreign = (29 * kMiB) - 2;  // A byte takes room twice.
  EXPECT_FALSE(reserve->Refill());
  EXPECT_EQ(reserve->room().until_low, 1);
  Disk().foreign += 1;
  EXPECT_TRUE(reserve->Refill());
  EXPECT_EQ(reserve->room().until_low, 0);
  Disk().Fill();
  ASSERT_TRUE(Write(kMiB / 2));
  EXPECT_TRUE(reserve->Refill());
  EXPECT_LT(Reserved(), whole);
  Disk().foreign = 0;
  EXPECT_FALSE(reserve->Refill());
  EXPECT_EQ(Reserved(), whole);
}

TEST_F(DiskReserveTest, EachRunLeavesAPartForTheNextStart) {
  reserve->Refill();
  Disk().Fill();
  for (const uint64_t left : {kMiB / 4, kMiB / 8, kMiB / 16}) {
    int writes = 0;
    while (Write(10'000)) ++writes;
    EXPECT_GT(writes, 0);
    EXPECT_EQ(Reserved(), left);
    Disk().Fill();
    Restart();
    EXPECT_TRUE(reserve->Refill());
  }
}

TEST_F(DiskReserveTest, RepeatsNeitherASyncNorAWriteWithAnotherError) {
  reserve->Refill();
  const uint64_t whole = Reserved();
  machine.syncs_fail = true;
  const Result<void> synced = Write(1);
  ASSERT_FALSE(synced);
  EXPECT_EQ(machine.syncs, 1);
  machine.writes = 0;
  machine.write_result = Fail(ErrorCode::kIo);
  EXPECT_FALSE(Write(1));
  EXPECT_EQ(machine.writes, 1);
  EXPECT_EQ(Reserved(), whole);
}

TEST_F(DiskReserveTest, PreallocatesASegmentOnlyIfSpaceStaysPlentiful) {
  reserve->Refill();
  const uint64_t whole = Reserved();
  const FileHandle file =
      files->Open(root + "/log/segment", OpenMode::kCreate).value();
  ASSERT_TRUE(files->Preallocate(file, 29 * kMiB));
  EXPECT_EQ(machine.preallocations, 1);
  ASSERT_TRUE(files->Preallocate(file, 30 * kMiB));
  EXPECT_EQ(machine.preallocations, 1);
  EXPECT_EQ(files->Size(file), 30 * kMiB);
  EXPECT_EQ(Reserved(), whole);
}

TEST_F(DiskReserveTest, TheNextSnapshotFitsOnAFullDisk) {
  reserve->Logged(OneEntry(1, 8 * kMiB));
  reserve->Refill();
  Disk().Fill();
  EXPECT_TRUE(Save(1, 8));
  EXPECT_TRUE(Write(100'000)) << "and leaves room for the log";
}

TEST_F(DiskReserveTest, ASnapshotInProgressDoesNotMakeSpaceLow) {
  reserve->Logged(OneEntry(1, 8 * kMiB));
  Disk().foreign = 20 * kMiB;
  EXPECT_TRUE(Save(1, 8, [&] { EXPECT_FALSE(reserve->Refill()); }));
  EXPECT_FALSE(reserve->Refill());
  reserve->Recorded(1);
  EXPECT_TRUE(reserve->Refill()) << "there is no room for another one";
}

TEST_F(DiskReserveTest, ASnapshotThatCannotFitIsRefusedBeforeItIsWritten) {
  Disk().foreign = 25 * kMiB;
  EXPECT_FALSE(reserve->Refill());
  const Result<void> saved = Save(1, 7);
  ASSERT_FALSE(saved);
  EXPECT_THAT(saved.error().detail, HasSubstr("a snapshot of 7340032 bytes"));
  EXPECT_EQ(machine.writes, 0);
  EXPECT_TRUE(reserve->Refill()) << "the estimate was too small";
  ASSERT_TRUE(Save(2, 1));
  reserve->Recorded(2);
  EXPECT_FALSE(reserve->Refill());
}

TEST_F(DiskReserveTest, SpaceIsLowWhileALeadersSnapshotHasNoRoom) {
  Disk().foreign = 20 * kMiB;
  EXPECT_TRUE(reserve->CheckRoomToReceive(5, 11 * kMiB));
  EXPECT_FALSE(reserve->Refill());

  const Result<void> refused = reserve->CheckRoomToReceive(5, 12 * kMiB);
  ASSERT_FALSE(refused);
  EXPECT_TRUE(IsOutOfSpace(refused.error()));
  EXPECT_TRUE(reserve->Refill());
  // The reserve that was made for it counts as room.
  EXPECT_TRUE(reserve->CheckRoomToReceive(6, 11 * kMiB));
  reserve->Installed(6, kMiB);
  EXPECT_FALSE(reserve->Refill());
}

TEST_F(DiskReserveTest, ALogOnItsOwnVolumeHasItsOwnReserve) {
  machine.volumes.push_back({.root = options.log_directory});
  reserve->Logged(OneEntry(1, 4 * kMiB));
  EXPECT_FALSE(reserve->Refill());
  EXPECT_NEAR(Reserved("log"), 1.1 * kMiB, 0.1 * kMiB);
  EXPECT_NEAR(Reserved(), 5.1 * kMiB, 0.1 * kMiB);
  Disk().Fill();
  EXPECT_TRUE(reserve->Refill());
  EXPECT_TRUE(Write(kMiB / 2));

  machine.volumes.pop_back();
  Restart();
  reserve->Refill();
  EXPECT_EQ(Reserved("log"), 0) << "the log was moved";
}

TEST_F(DiskReserveTest, ADiskSmallerThanTwoSegmentsIsNotLow) {
  options.log.segment_bytes = 64 * kMiB;
  Restart();
  EXPECT_FALSE(reserve->Refill());
  EXPECT_NEAR(Reserved(), 4.25 * kMiB, 0.25 * kMiB);
}

TEST_F(DiskReserveTest, ReserveBytesSetsTheLogPartUpToAnEighthOfTheVolume) {
  for (const uint64_t bytes : {2 * kMiB, 100 * kMiB}) {
    options.reserve_bytes = bytes;
    Restart();
    EXPECT_FALSE(reserve->Refill());
    EXPECT_EQ(Reserved(), std::min(bytes, 4 * kMiB) * 9 / 8);
  }
}

TEST_F(DiskReserveTest, ReserveBytesOfZeroTurnsItOff) {
  EXPECT_TRUE(reserve->IsActive());
  options.reserve_bytes = 0;
  Restart();
  EXPECT_FALSE(reserve->IsActive());
  EXPECT_FALSE(reserve->Refill());
  EXPECT_EQ(Reserved(), 0);
  Disk().Fill();
  EXPECT_FALSE(reserve->Refill());
  EXPECT_FALSE(Write(1));
}

class UnmeasuredFiles : public PosixFileSystem {
 public:
  UnmeasuredFiles() : PosixFileSystem(/*syncs=*/false) {}
  std::optional<DiskSpace> SpaceAt(std::string_view /*path*/) override {
    return std::nullopt;
  }
};

TEST_F(DiskReserveTest, AVolumeOfUnknownSizeTakesSnapshots) {
  DiskReserve unmeasured(std::make_unique<UnmeasuredFiles>(), options);
  EXPECT_TRUE(unmeasured.Save(*files, HeadAt(1), [](const Put& put) {
    put("state");
    return Result<void>();
  }));
}

TEST_F(DiskReserveTest, AStartCountsTheLogSinceTheSnapshot) {
  Result<OpenedDisk> disk = StartWithReserve(*files, *reserve, options);
  ASSERT_TRUE(disk);
  DiskStorage& storage = disk->storage;
  const HardState state = {.term = 1, .vote = 1, .commit = 1};
  ASSERT_TRUE(storage.Write(nullptr, OneEntry(1, 5 * kMiB), &state));
  ASSERT_TRUE(storage.Write(nullptr, OneEntry(2, 2 * kMiB), nullptr));
  ASSERT_TRUE(storage.Compact(1, {}, Payload(std::string(kMiB, 'x'))));
  ASSERT_TRUE(storage.Close());
  Restart();
  ASSERT_TRUE(StartWithReserve(*files, *reserve, options));
  reserve->Refill();
  EXPECT_NEAR(Reserved(), 4.1 * kMiB, 0.1 * kMiB);
}

TEST_F(DiskReserveTest, AStartOnAFullDiskRemovesAnUnfinishedSnapshotFirst) {
  TearLogOnFullDisk();
  std::ofstream(root + "/snap/" + SnapshotFileName({1, 1}) + ".tmp")
      << std::string(5000, 'x');
  Disk().foreign -= 5000;
  const Result<OpenedDisk> disk = StartWithReserve(*files, *reserve, options);
  ASSERT_TRUE(disk) << disk.error().detail;
  EXPECT_TRUE(fs::exists(root + "/log/" + wal::FileName({0, 0}) + ".broken"));
  EXPECT_THAT(files->List(root + "/snap").value(), IsEmpty());
}

TEST_F(DiskReserveTest, AStartWithoutRoomForACopyOfATornTailWarns) {
  TearLogOnFullDisk();
  const Result<OpenedDisk> disk = StartWithReserve(*files, *reserve, options);
  ASSERT_TRUE(disk) << disk.error().detail;
  EXPECT_EQ(disk->storage.LastIndex(), 1);
  EXPECT_THAT(disk->warnings, Contains(HasSubstr("no copy of the torn tail")));
}

TEST_F(DiskReserveTest, APreallocationIgnoresOnlyALackOfSpace) {
  const FileHandle file =
      files->Open(root + "/log/segment", OpenMode::kCreate).value();
  machine.write_result = Fail(ErrorCode::kIo);
  EXPECT_FALSE(files->Preallocate(file, kMiB));
  machine.write_result = NoSpace("allocate space for");
  EXPECT_TRUE(files->Preallocate(file, kMiB));
  EXPECT_EQ(files->Size(file), kMiB);
}

TEST_F(DiskReserveTest, AnUnrecordedSnapshotReplacesThePartForTheNextStart) {
  reserve->Refill();
  ASSERT_TRUE(Save(1, 1));
  EXPECT_TRUE(reserve->Release(root + "/log/segment", kUnlimited));
  EXPECT_EQ(Reserved(), 0);
}

TEST_F(DiskReserveTest, TheVolumeOfTheLogDecidesWhenItIsFull) {
  reserve->Refill();
  EXPECT_EQ(reserve->room().until_full, (32 * kMiB) - (kMiB / 2));
  machine.volumes.push_back(
      {.root = options.log_directory, .total = 16 * kMiB});
  Restart();
  reserve->Refill();
  EXPECT_EQ(reserve->room().until_full, (16 * kMiB) - (kMiB / 2));
}

}  // namespace
}  // namespace raft::durable
