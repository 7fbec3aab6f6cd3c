#include "harness/backends/node/workload_files.h"

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "harness/backends/node/image_tally.h"
#include "raft/base/check.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"

namespace harness::node_sim {
namespace {

thread_local std::string folder_error;

template <typename Work>
auto OwnFileWork(const Work& work) {
  try {
    return work();
  } catch (const std::system_error& error) {
    if (folder_error.empty()) folder_error = error.what();
    throw;
  }
}

std::string NewTemporaryFolder() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread changes the environment.
  const char* const of_test = std::getenv("TEST_TMPDIR");
  const std::filesystem::path parent =
      of_test != nullptr ? of_test : std::filesystem::temp_directory_path();
  std::string path = parent / "raftproof-XXXXXX";
  if (mkdtemp(path.data()) == nullptr) {
    throw std::system_error(errno, std::generic_category(),
                            "cannot create " + path);
  }
  return path;
}

struct ScratchMachine {
  ScratchMachine(const Workload& workload, SimFileSystem image)
      : disk(std::move(image)), files(workload, disk, /*scratch=*/true) {}

  NodeDisk disk;
  WorkloadFiles files;
  MachinePtr machine;
};

raft::Result<MachinePtr> OpenScratch(
    const std::shared_ptr<ScratchMachine>& scratch,
    const Environment& environment) {
  raft::Result<MachinePtr> opened = scratch->files.OpenState(environment);
  if (!opened) return opened;
  scratch->machine = *std::move(opened);
  return MachinePtr(scratch, scratch->machine.get());
}

}  // namespace

WorkloadFiles::~WorkloadFiles() {
  std::error_code ignored;
  if (!folder_.empty()) std::filesystem::remove_all(folder_, ignored);
}

NodeStorage WorkloadFiles::StorageOf(FileOwner owner) {
  std::string directory(owner == FileOwner::kState ? kStateDirectory
                                                   : kOwnLogDirectory);
  if (!workload_.real_folders) {
    disk_.EnsureDirectory(directory);
    return {.make_files = [this, owner] { return disk_.Mount(owner); },
            .directory = directory};
  }
  if (folder_.empty()) folder_ = OwnFileWork(NewTemporaryFolder);
  directory = raft::durable::Join(folder_, directory);
  OwnFileWork([&] { std::filesystem::create_directory(directory); });
  const auto make_files = [syncs = owner == FileOwner::kState && !is_scratch_] {
    return std::make_unique<raft::durable::PosixFileSystem>(syncs);
  };
  return {.make_files = make_files, .directory = directory};
}

raft::Result<MachinePtr> WorkloadFiles::OpenState(
    const Environment& environment) {
  const NodeStorage storage = StorageOf(FileOwner::kState);
  auto opened = [&] {
    const WallClock::Call call(*environment.clock);
    return TryToOpen(environment.release == Release::kCurrent
                         ? workload_.open
                         : workload_.open_previous,
                     storage);
  }();
  if (!opened) return std::unexpected(opened.error());
  if (workload_.real_folders && !is_scratch_ && CanCutPowerInRealFolders()) {
    opened_ = OwnFileWork([&] {
      return TryToCopy(storage.directory, {.finds_unwritten = true});
    });
  }
  return std::make_shared<TestedMachine>(*std::move(opened), environment);
}

void WorkloadFiles::RemoveState() {
  const std::string directory = StorageOf(FileOwner::kState).directory;
  if (!workload_.real_folders) return disk_.MoveAway(directory);
  OwnFileWork([&] { std::filesystem::remove_all(directory); });
}

raft::Result<MachinePtr> WorkloadFiles::OpenCopy(
    SimFileSystem image, const Environment& environment) {
  return OpenScratch(
      std::make_shared<ScratchMachine>(workload_, std::move(image)),
      environment);
}

size_t WorkloadFiles::Record(const std::function<void()>& write,
                             std::optional<FolderRecorder>& recorder) {
  FolderRecorder* const active = OwnFileWork([&] {
    return &recorder.emplace(StorageOf(FileOwner::kState).directory);
  });
  write();
  return OwnFileWork([&] { return active->Finish(); });
}

raft::Result<MachinePtr> WorkloadFiles::OpenImage(
    const FolderImage& image, const Environment& environment) {
  const auto copy =
      std::make_shared<ScratchMachine>(workload_, SimFileSystem());
  OwnFileWork([&] {
    WriteImage(copy->files.StorageOf(FileOwner::kState).directory, image);
  });
  return OpenScratch(copy, environment);
}

std::optional<FolderImage> WorkloadFiles::ImageAfterKill() {
  return OwnFileWork(
      [&] { return TryToCopy(StorageOf(FileOwner::kState).directory); });
}

std::optional<FolderImage> WorkloadFiles::ImageAfterPowerCut() {
  auto image = OwnFileWork([&] {
    return TryToCopy(StorageOf(FileOwner::kState).directory,
                     {.finds_unwritten = true});
  });
  if (!image || !opened_) return std::nullopt;
  LoseUnwrittenPages(*image, *opened_);
  return image;
}

void WorkloadFiles::Kill(const std::function<void()>& destroy) {
  if (folder_.empty()) return destroy();
  const auto image = OwnFileWork([&] { return TryToCopy(folder_); });
  CountImage(/*discarded=*/!image);
  destroy();
  OwnFileWork([&] {
    if (image) WriteImage(folder_, *image);
  });
}

bool CanCutPowerInRealFolders() {
  static const bool can = OwnFileWork([] {
    const std::string folder = NewTemporaryFolder();
    const bool reports = ReportsUnwrittenPages(folder);
    std::filesystem::remove(folder);
    return reports;
  });
  return can;
}

std::string TakeFolderError() { return std::exchange(folder_error, {}); }

MachinePtr NewMachine(const Workload& workload,
                      const Environment& environment) {
  const auto& make = environment.release == Release::kCurrent
                         ? workload.make
                         : workload.make_previous;
  if (make != nullptr) {
    const WallClock::Call call(*environment.clock);
    std::unique_ptr<raft::StateMachine> machine = make();
    RAFT_CHECK(machine != nullptr, "Workload::make returned null");
    return std::make_shared<TestedMachine>(std::move(machine), environment);
  }
  raft::Result<MachinePtr> opened = OpenScratch(
      std::make_shared<ScratchMachine>(workload, SimFileSystem()), environment);
  RAFT_CHECK(opened.has_value(),
             "Workload::open fails on an empty directory: {}",
             opened.error().Text());
  return *std::move(opened);
}

}  // namespace harness::node_sim
