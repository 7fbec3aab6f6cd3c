#include "raft/durable/forgetful/forgetful_file_system.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <random>
#include <string>
#include <vector>

#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/forgetful/forgetful_file.h"
#include "raft/durable/forgetful/forgetful_names.h"

namespace raft::durable {
namespace {

// What the machine has at any moment is what a kill would leave: nothing is
// written when the file system ends.
class Forgetful : public testing::Test {
 protected:
  void SetUp() override {
    root_ = Join(testing::TempDir(),
                 testing::UnitTest::GetInstance()->current_test_info()->name());
    std::filesystem::remove_all(root_);
    std::filesystem::create_directories(Join(root_, "d"));
    Mend();
  }

  ForgetfulFileSystem Start(uint64_t seed = 1) {
    const auto disk = ForgetfulFileSystem::MakeDisk(
        {.root = root_,
         .nameless = root_ + ".nameless",
         .seed = seed,
         .sync_us_max = 0,
         .faults = root_ + ".faults"});
    EXPECT_TRUE(disk);
    return ForgetfulFileSystem(*disk);
  }
  std::string Path(std::string_view name) { return Join(Join(root_, "d"), name); }
  std::string OnMachine(std::string_view name) {
    return ReadFile(machine_, Path(name)).value_or("(nothing)");
  }
  void Break(std::string_view how) {
    std::ofstream(root_ + ".faults") << how;
  }
  void Mend() { std::filesystem::remove(root_ + ".faults"); }

  std::string root_;
  PosixFileSystem machine_;
};

TEST_F(Forgetful, AFileIsThereWhenItsBytesAndItsNameWereSynced) {
  ForgetfulFileSystem files = Start();
  ASSERT_TRUE(ReplaceFile(files, Path("a"), "old"));
  EXPECT_EQ(OnMachine("a"), "old");
  const auto file = files.Open(Path("new"), OpenMode::kCreate);
  ASSERT_TRUE(file);
  ASSERT_TRUE(files.Write(*file, 0, "bytes"));
  ASSERT_TRUE(files.SyncData(*file));
  ASSERT_TRUE(files.SyncDirectory(Join(root_, "d")));
  EXPECT_EQ(OnMachine("new"), "bytes");
  EXPECT_EQ(files.List(Join(root_, "d")),
            (std::vector<std::string>{"a", "new"}));
}

TEST_F(Forgetful, NamesThatAreNotSyncedAreLostInSomeRuns) {
  int lost = 0;
  for (uint64_t seed = 0; seed < 40; ++seed) {
    std::filesystem::remove_all(Path("a"));
    ForgetfulFileSystem files = Start(seed);
    const auto file = files.Open(Path("a"), OpenMode::kCreate);
    ASSERT_TRUE(file);
    ASSERT_TRUE(files.SyncData(*file));
    EXPECT_EQ(files.Kind(Path("a")), PathKind::kFile);
    lost += OnMachine("a") == "(nothing)";
  }
  EXPECT_GT(lost, 0);
  EXPECT_LT(lost, 40);
}

TEST_F(Forgetful, ARenameIsOneStep) {
  for (uint64_t seed = 0; seed < 40; ++seed) {
    Mend();
    ForgetfulFileSystem files = Start(seed);
    ASSERT_TRUE(ReplaceFile(files, Path("a"), "old"));
    ASSERT_TRUE(ReplaceFile(files, Path("b"), "new"));
    ASSERT_TRUE(files.Rename(Path("b"), Path("a")));
    const std::string left = OnMachine("a");
    EXPECT_TRUE(left == "old" || left == "new") << left;
    EXPECT_EQ(OnMachine("b"), left == "old" ? "new" : "(nothing)");
    EXPECT_EQ(ReadFile(files, Path("a")), "new");
  }
}

TEST_F(Forgetful, WhatADirectoryWasBornWithComesWithItsName) {
  ForgetfulFileSystem files = Start();
  ASSERT_TRUE(files.MakeDirectory(Path("log.tmp")));
  ASSERT_TRUE(ReplaceFile(files, Path("log.tmp/a"), "bytes"));
  ASSERT_TRUE(files.Rename(Path("log.tmp"), Path("log")));
  ASSERT_TRUE(files.SyncDirectory(Join(root_, "d")));
  EXPECT_EQ(OnMachine("log/a"), "bytes");
  ASSERT_TRUE(ReplaceFile(files, Path("log/a"), "others"));
  EXPECT_EQ(OnMachine("log/a"), "others");
}

TEST_F(Forgetful, ASyncThatFailsIsNotMadeGoodByTheNextOne) {
  int kept = 0;
  for (uint64_t seed = 0; seed < 40; ++seed) {
    ForgetfulFileSystem files = Start(seed);
    ASSERT_TRUE(ReplaceFile(files, Path("a"), std::string(600, 'a')));
    const auto file = files.Open(Path("a"), OpenMode::kWrite);
    ASSERT_TRUE(file);
    ASSERT_TRUE(files.Write(*file, 0, "b"));
    Break("sync");
    EXPECT_FALSE(files.SyncData(*file));
    Mend();
    EXPECT_TRUE(files.SyncData(*file));
    EXPECT_EQ(ReadFile(files, Path("a"))->front(), 'b');
    kept += OnMachine("a").front() == 'b';
  }
  EXPECT_GT(kept, 0);
  EXPECT_LT(kept, 40);
}

// The surviving sectors depend on the order in which the sync visits them.
TEST_F(Forgetful, ASeedKeepsTheSameSectorsWithEveryStandardLibrary) {
  constexpr size_t kBytes = 32 * kDiskSectorBytes;
  std::ofstream(Path("a")) << std::string(kBytes, '.');
  ForgetfulFileSystem files = Start(/*seed=*/7);
  const auto file = files.Open(Path("a"), OpenMode::kWrite);
  ASSERT_TRUE(file);
  ASSERT_TRUE(files.Write(*file, 0, std::string(kBytes, 'x')));
  Break("sync");
  ASSERT_FALSE(files.SyncData(*file));
  const std::string bytes = OnMachine("a");
  std::string sectors;
  for (size_t at = 0; at < bytes.size(); at += kDiskSectorBytes) {
    sectors += bytes[at];
  }
  EXPECT_EQ(sectors, "..xx.xx.xxxxx.xxxxxxxx......x.x.");
}

TEST_F(Forgetful, AFullDiskTakesWhatNeedsNoSpace) {
  ForgetfulFileSystem files = Start();
  ASSERT_TRUE(ReplaceFile(files, Path("a"), "bytes"));
  const auto file = files.Open(Path("a"), OpenMode::kWrite);
  ASSERT_TRUE(file);
  Break("space");
  EXPECT_TRUE(files.Write(*file, 0, "BYTES"));
  EXPECT_FALSE(files.Write(*file, 0, "longer"));
  EXPECT_FALSE(files.Preallocate(*file, 100));
  EXPECT_FALSE(files.Open(Path("b"), OpenMode::kCreate));
  EXPECT_TRUE(files.SyncData(*file));
  EXPECT_EQ(OnMachine("a"), "BYTES");
}

TEST_F(Forgetful, AFileIsLockedOnce) {
  ForgetfulFileSystem files = Start();
  ASSERT_TRUE(ReplaceFile(files, Path("a"), "bytes"));
  const auto file = files.Open(Path("a"), OpenMode::kWrite);
  const auto other = files.Open(Path("a"), OpenMode::kWrite);
  ASSERT_TRUE(files.Lock(*file));
  EXPECT_FALSE(files.Lock(*other));
  files.Close(*file);
  EXPECT_TRUE(files.Lock(*other));
}

// Random writes, cuts and syncs beside a string: what is seen is the string; of
// each sector the machine has what one of the writes since the last sync has
// left, or what was there before.
class Twin {
 public:
  Twin(FileSystem& files, FileHandle file, uint64_t seed)
      : files_(files), file_(file), random_(seed) {}

  void Step() {
    const uint64_t offset = Below(2000);
    switch (Below(8)) {
      case 0:
        ASSERT_TRUE(files_.SyncData(file_));
        versions_.clear();
        break;
      case 1:
        ASSERT_TRUE(files_.Truncate(file_, offset));
        bytes_.resize(offset);
        break;
      default: {
        const std::string text(1 + Below(900),
                               static_cast<char>('a' + Below(26)));
        ASSERT_TRUE(files_.Write(file_, offset, text));
        bytes_.resize(std::max(bytes_.size(), offset + text.size()));
        bytes_.replace(offset, text.size(), text);
      }
    }
    versions_.push_back(bytes_);
  }

  void Check(std::string on_machine) const {
    std::string seen(bytes_.size() + 1, '\0');
    ASSERT_EQ(files_.Read(file_, 0, seen), bytes_.size());
    seen.pop_back();
    ASSERT_EQ(seen, bytes_);
    if (versions_.size() == 1) {
      ASSERT_EQ(on_machine, bytes_);
    }
    on_machine.resize(kBytesMax);
    for (size_t at = 0; at < kBytesMax; at += kDiskSectorBytes) {
      const std::string sector = on_machine.substr(at, kDiskSectorBytes);
      ASSERT_TRUE(std::ranges::any_of(versions_, [&](std::string version) {
        version.resize(kBytesMax);
        // A length that is let through late cuts a sector off.
        return version.compare(at, kDiskSectorBytes, sector) == 0 ||
               sector == std::string(kDiskSectorBytes, '\0');
      })) << at;
    }
  }

 private:
  static constexpr size_t kBytesMax = 3072;
  uint64_t Below(uint64_t end) { return random_() % end; }

  FileSystem& files_;
  FileHandle file_;
  std::mt19937_64 random_;
  std::string bytes_;
  std::vector<std::string> versions_ = {""};  // Since the last sync.
};

TEST_F(Forgetful, EachSectorIsAsOneOfTheWritesLeftIt) {
  for (uint64_t seed = 0; seed < 30; ++seed) {
    std::filesystem::remove_all(Path("a"));
    ForgetfulFileSystem files = Start(seed);
    const auto file = files.Open(Path("a"), OpenMode::kCreate);
    ASSERT_TRUE(file);
    ASSERT_TRUE(files.SyncDirectory(Join(root_, "d")));
    Twin twin(files, *file, seed);
    for (int i = 0; i < 60; ++i) {
      twin.Step();
      twin.Check(OnMachine("a"));
      if (HasFatalFailure()) FAIL() << "seed " << seed << ", step " << i;
    }
  }
}

TEST(ForgetfulNames, AChangeOvertakesOnlyChangesOfOtherNames) {
  ForgetfulNode directory;
  directory.changes = {{"a", "b"}, {"", "c"}, {"", "a"}, {"b", ""}};
  EXPECT_TRUE(ForgetfulNames::MayGoFirst(directory, 1));
  EXPECT_FALSE(ForgetfulNames::MayGoFirst(directory, 2));
  EXPECT_FALSE(ForgetfulNames::MayGoFirst(directory, 3));
}

}  // namespace
}  // namespace raft::durable
