#include "harness/backends/node/workload_files.h"

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "raft/base/check.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"

namespace harness::node_sim {
namespace {

constexpr auto kWholeTree = std::filesystem::copy_options::recursive |
                            std::filesystem::copy_options::copy_symlinks;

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
    const std::shared_ptr<ScratchMachine>& scratch) {
  raft::Result<MachinePtr> opened = scratch->files.OpenState();
  if (!opened) return opened;
  scratch->machine = *std::move(opened);
  return MachinePtr(scratch, scratch->machine.get());
}

}  // namespace

WorkloadFiles::~WorkloadFiles() {
  std::error_code ignored;
  if (!folder_.empty()) std::filesystem::remove_all(folder_, ignored);
  if (!copies_.empty()) std::filesystem::remove_all(copies_, ignored);
}

NodeStorage WorkloadFiles::StorageOf(FileOwner owner) {
  std::string directory(owner == FileOwner::kState ? kStateDirectory
                                                   : kOwnLogDirectory);
  if (!workload_.real_folders) {
    disk_.EnsureDirectory(directory);
    return {.make_files = [this, owner] { return disk_.Mount(owner); },
            .directory = directory};
  }
  if (folder_.empty()) folder_ = NewTemporaryFolder();
  directory = raft::durable::Join(folder_, directory);
  std::filesystem::create_directory(directory);
  const auto make_files = [syncs = owner == FileOwner::kState && !is_scratch_] {
    return std::make_unique<raft::durable::PosixFileSystem>(syncs);
  };
  return {.make_files = make_files, .directory = directory};
}

raft::Result<MachinePtr> WorkloadFiles::OpenState() {
  const NodeStorage storage = StorageOf(FileOwner::kState);
  auto opened = TryToOpen(workload_.open, storage);
  if (!opened) return std::unexpected(opened.error());
  if (workload_.real_folders && !is_scratch_) {
    opened_ = ReadImage(storage.directory);
  }
  return MachinePtr(*std::move(opened));
}

raft::Result<MachinePtr> WorkloadFiles::OpenCopy(SimFileSystem image) {
  if (workload_.real_folders) {
    return OpenFolder(StorageOf(FileOwner::kState).directory);
  }
  return OpenScratch(
      std::make_shared<ScratchMachine>(workload_, std::move(image)));
}

std::vector<FolderCopy> WorkloadFiles::Record(
    const std::function<void()>& write) {
  if (!copies_.empty()) std::filesystem::remove_all(copies_);
  copies_ = NewTemporaryFolder();
  FolderRecorder recorder(StorageOf(FileOwner::kState).directory, copies_);
  write();
  return recorder.Finish();
}

raft::Result<MachinePtr> WorkloadFiles::OpenFolder(const std::string& path) {
  const auto copy =
      std::make_shared<ScratchMachine>(workload_, SimFileSystem());
  std::filesystem::copy(
      path, copy->files.StorageOf(FileOwner::kState).directory, kWholeTree);
  return OpenScratch(copy);
}

raft::Result<MachinePtr> WorkloadFiles::OpenSyncedPages() {
  const auto copy =
      std::make_shared<ScratchMachine>(workload_, SimFileSystem());
  WriteImage(copy->files.StorageOf(FileOwner::kState).directory,
             ReadCleanImage(StorageOf(FileOwner::kState).directory, opened_));
  return OpenScratch(copy);
}

void WorkloadFiles::Kill(const std::function<void()>& destroy) {
  if (folder_.empty()) return destroy();
  const std::string kept = NewTemporaryFolder();
  std::filesystem::copy(folder_, kept, kWholeTree);
  destroy();
  std::filesystem::remove_all(folder_);
  std::filesystem::rename(kept, folder_);
}

bool CanCutPowerInRealFolders() {
  static const bool can = [] {
    const std::string folder = NewTemporaryFolder();
    const bool reports = ReportsDirtyPages(folder);
    std::filesystem::remove(folder);
    return reports;
  }();
  return can;
}

MachinePtr NewMachine(const Workload& workload) {
  if (workload.make != nullptr) {
    MachinePtr machine = workload.make();
    RAFT_CHECK(machine != nullptr, "Workload::make returned null");
    return machine;
  }
  raft::Result<MachinePtr> opened =
      OpenScratch(std::make_shared<ScratchMachine>(workload, SimFileSystem()));
  RAFT_CHECK(opened.has_value(),
             "Workload::open fails on an empty directory: {}",
             opened.error().Text());
  return *std::move(opened);
}

}  // namespace harness::node_sim
