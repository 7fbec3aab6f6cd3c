#include "raft/cluster/node/identity/set_aside.h"

#include <algorithm>
#include <charconv>
#include <string>
#include <string_view>

#include "raft/durable/file_system/in_order.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"

namespace raft {
namespace {

using durable::InOrder;
using durable::Join;

// Passes `each` the names in `directory` that have this ending, except `spared`
// and those that hold no data.
template <typename Each>
Result<void> ForEachDataFile(durable::FileSystem& files,
                             const std::string& directory,
                             std::string_view ending, std::string_view spared,
                             const Each& each) {
  const auto names = files.List(directory);
  if (!names) return std::unexpected(names.error());
  for (const std::string& name : *names) {
    if (!name.ends_with(ending) || name == spared ||
        name == durable::kLostAndFound || name == durable::kReserveFile)
      continue;
    if (Result<void> done = each(name); !done) return done;
  }
  return {};
}

// A directory may be a volume of its own, and then the file is copied.
Result<void> LinkOrCopy(durable::FileSystem& files, const std::string& from,
                        const std::string& to) {
  const Result<durable::PathKind> kind = files.Kind(to);
  if (!kind) return std::unexpected(kind.error());
  const auto file = files.Open(from, durable::OpenMode::kRead);
  if (!file) return std::unexpected(file.error());
  const auto pieces = [&](const durable::Put& put) -> Result<void> {
    std::string buffer(size_t{64} << 10U, '\0');
    for (uint64_t offset = 0;; offset += buffer.size()) {
      const Result<size_t> read = files.Read(*file, offset, buffer);
      if (!read) return std::unexpected(read.error());
      put(std::string_view(buffer).substr(0, *read));
      if (*read < buffer.size()) return {};
    }
  };
  Result<void> kept = files.SyncData(*file);
  if (kept && *kind == durable::PathKind::kNothing && !files.Link(from, to))
    kept = durable::ReplaceFile(files, to, pieces);
  files.Close(*file);
  return kept;
}

class RepairSteps {
 public:
  RepairSteps(durable::FileSystem& files, const durable::DiskOptions& disk,
              IdentityRecord& record)
      : files_(files), disk_(disk), record_(record) {}

  // The first save makes the floor durable, also after a kill.
  Result<void> Run(const std::string& aside) {
    return InOrder([&] { return Save(record_.repair); },
                   [&] { return KeepAll(aside); }, [&] { return CreateLog(); },
                   [&] { return Save(RepairPhase::kNone); });
  }

 private:
  Result<void> Save(RepairPhase phase) {
    IdentityRecord next = record_;
    next.repair = phase;
    Result<void> saved = durable::ReplaceFile(
        files_, Join(disk_.snapshot_directory, durable::kIdentityFile),
        EncodeIdentityRecord(next));
    if (saved) record_.repair = phase;
    return saved;
  }

  Result<void> KeepAll(const std::string& aside) {
    if (record_.repair != RepairPhase::kMovingFiles) return {};
    return InOrder([&] { return KeepFilesIn(files_, disk_, record_, aside); },
                   [&] { return Save(RepairPhase::kCreatingLog); });
  }

  // In a new term the member ignores the leaders that count on its lost
  // entries.
  Result<void> CreateLog() {
    Result<wal::Log> log = ReplaceByEmptyLog(files_, disk_);
    if (!log) return std::unexpected(log.error());
    // A new state on disk decides every membership change again.
    if (record_.state_on_disk) record_.state_on_disk.emplace();
    const HardState state = {.term = record_.term_floor + 1};
    (void)log->Append({}, &state);  // Close reports its failure.
    return log->Close();
  }

  durable::FileSystem& files_;
  const durable::DiskOptions& disk_;
  IdentityRecord& record_;
};

}  // namespace

Result<std::vector<std::string>> NamesIn(durable::FileSystem& files,
                                         const std::string& directory) {
  const Result<durable::PathKind> kind = files.Kind(directory);
  if (!kind) return std::unexpected(kind.error());
  if (*kind == durable::PathKind::kNothing) return std::vector<std::string>();
  return files.List(directory);
}

durable::DiskOptions DirectoriesIn(std::string_view aside) {
  return {.log_directory = Join(aside, "log"),
          .snapshot_directory = Join(aside, "snap")};
}

// A repair makes the directory before it stores its floor, and `log`
// afterwards.
Result<std::vector<Term>> SetAsideFloors(
    durable::FileSystem& files, const std::string& snapshot_directory) {
  const auto names = NamesIn(files, snapshot_directory);
  if (!names) return std::unexpected(names.error());
  std::vector<Term> floors;
  for (const std::string& name : *names) {
    Term floor = 0;
    std::from_chars(name.data() + (name.rfind('-') + 1),
                    name.data() + name.size(), floor);
    if (name != SetAsideName(floor)) continue;
    const auto kind =
        files.Kind(DirectoriesIn(Join(snapshot_directory, name)).log_directory);
    if (!kind) return std::unexpected(kind.error());
    if (*kind == durable::PathKind::kDirectory) floors.push_back(floor);
  }
  std::ranges::sort(floors, std::greater());
  return floors;
}

Result<void> KeepFilesIn(durable::FileSystem& files,
                         const durable::DiskOptions& disk,
                         const IdentityRecord& record, std::string_view aside,
                         std::string_view spared) {
  const auto keep = [&](const std::string& from, std::string_view ending,
                        const std::string& to) {
    const auto one = [&](const std::string& name) {
      if (name.ends_with(".tmp")) return Result<void>();
      return LinkOrCopy(files, Join(from, name), Join(to, name));
    };
    return InOrder(
        [&] { return durable::MakeSnapshotDirectory(files, to); },
        [&] { return ForEachDataFile(files, from, ending, spared, one); },
        [&] { return files.SyncDirectory(to); });
  };
  const durable::DiskOptions kept = DirectoriesIn(aside);
  return InOrder(
      [&] { return durable::MakeSnapshotDirectory(files, aside); },
      [&] { return keep(disk.log_directory, "", kept.log_directory); },
      [&] {
        return keep(disk.snapshot_directory, ".snap", kept.snapshot_directory);
      },
      [&] {
        return durable::ReplaceFile(
            files, Join(kept.snapshot_directory, durable::kIdentityFile),
            EncodeIdentityRecord(IdentityOfCopy(record)));
      });
}

Result<wal::Log> ReplaceByEmptyLog(durable::FileSystem& files,
                                   const durable::DiskOptions& disk,
                                   std::string_view spared) {
  for (const auto& [directory, ending] :
       {std::pair(&disk.log_directory, ""),
        {&disk.snapshot_directory, ".snap"}}) {
    const auto remove = [&](const std::string& name) {
      return files.Remove(Join(*directory, name));
    };
    Result<void> cleared =
        ForEachDataFile(files, *directory, ending, spared, remove);
    if (cleared) cleared = files.SyncDirectory(*directory);
    if (!cleared) return std::unexpected(cleared.error());
  }
  wal::LogOptions options = disk.log;
  options.preallocate = false;
  return wal::Log::Create(files, disk.log_directory, options,
                          {.metadata = disk.metadata});
}

Result<void> UsingReserve(durable::FileSystem& files,
                          const durable::DiskOptions& disk,
                          const std::function<Result<void>()>& work) {
  Result<void> done = work();
  for (const std::string* const directory :
       {&disk.snapshot_directory, &disk.log_directory}) {
    if (!done && durable::IsOutOfSpace(done.error()) &&
        files.Remove(Join(*directory, durable::kReserveFile))) {
      // A file system may reuse the space only after this sync.
      done = InOrder([&] { return files.SyncDirectory(*directory); }, work);
    }
  }
  return done;
}

// The log's own lock vanishes with its segments, so a repair has another one.
Result<void> FinishRepair(durable::FileSystem& files,
                          const durable::DiskOptions& disk,
                          std::string_view stored, IdentityRecord& record) {
  const std::string aside =
      Join(disk.snapshot_directory, SetAsideName(record.term_floor));
  const std::string path = Join(aside, "lock");
  Result<durable::FileHandle> file;
  const auto open = [&]() -> Result<void> {
    if (auto made = durable::MakeSnapshotDirectory(files, aside); !made)
      return made;
    const Result<durable::PathKind> kind = files.Kind(path);
    if (!kind) return std::unexpected(kind.error());
    file = files.Open(path, *kind == durable::PathKind::kNothing
                                ? durable::OpenMode::kCreate
                                : durable::OpenMode::kWrite);
    if (!file) return std::unexpected(file.error());
    return {};
  };
  if (auto opened = UsingReserve(files, disk, open); !opened) return opened;
  const auto work = [&]() -> Result<void> {
    const auto now = durable::ReadFile(
        files, Join(disk.snapshot_directory, durable::kIdentityFile));
    if (!now) return std::unexpected(now.error());
    if (*now != stored)
      return Fail(ErrorCode::kBadState,
                  "another process is using this member's files");
    return UsingReserve(files, disk, [&] {
      return RepairSteps(files, disk, record).Run(aside);
    });
  };
  Result<void> done = InOrder([&] { return files.Lock(*file); }, work);
  files.Close(*file);
  return done;
}

}  // namespace raft
