#include "raft/cluster/node/identity/set_aside.h"

#include <string>
#include <string_view>

#include "raft/durable/file_system/in_order.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"

namespace raft {
namespace {

using durable::InOrder;
using durable::Join;

class RepairSteps {
 public:
  RepairSteps(durable::FileSystem& files, const durable::DiskOptions& disk,
              IdentityRecord& record)
      : files_(files),
        disk_(disk),
        record_(record),
        aside_(Join(disk.snapshot_directory, SetAsideName(record.term_floor))) {
  }

  // The first save makes the floor durable, also after a kill.
  Result<void> Run() {
    return InOrder([&] { return Save(record_.repair); },
                   [&] { return MoveAll(); }, [&] { return CreateLog(); },
                   [&] { return Save(RepairPhase::kNone); });
  }

 private:
  Result<void> Save(RepairPhase phase) {
    record_.repair = phase;
    return durable::ReplaceFile(
        files_, Join(disk_.snapshot_directory, durable::kIdentityFile),
        EncodeIdentityRecord(record_));
  }

  Result<void> MoveAll() {
    if (record_.repair != RepairPhase::kMovingFiles) return {};
    const std::string log = Join(aside_, "log");
    const std::string snapshots = Join(aside_, "snap");
    for (const std::string& one : {log, snapshots}) {
      if (auto made = durable::MakeSnapshotDirectory(files_, one); !made)
        return made;
    }
    return InOrder(
        [&] {
          return durable::ReplaceFile(
              files_, Join(snapshots, durable::kIdentityFile),
              EncodeIdentityRecord(IdentityOfCopy(record_)));
        },
        [&] { return Clear(disk_.log_directory, "", log); },
        [&] { return Clear(disk_.snapshot_directory, ".snap", snapshots); },
        [&] { return Save(RepairPhase::kCreatingLog); });
  }

  // Removes the files whose names have this ending. Unless `copies` is empty,
  // each is first copied there, because a directory may be a volume of its own.
  Result<void> Clear(const std::string& directory, std::string_view ending,
                     const std::string& copies) {
    const auto names = files_.List(directory);
    if (!names) return std::unexpected(names.error());
    for (const std::string& name : *names) {
      if (!name.ends_with(ending) || name == durable::kLostAndFound ||
          name == durable::kReserveFile)
        continue;
      const std::string path = Join(directory, name);
      Result<void> done;
      if (!copies.empty() && !name.ends_with(".tmp"))
        done = Copy(path, Join(copies, name));
      if (done) done = files_.Remove(path);
      if (!done) return done;
    }
    return files_.SyncDirectory(directory);
  }

  Result<void> Copy(const std::string& from, const std::string& to) {
    const auto file = files_.Open(from, durable::OpenMode::kRead);
    if (!file) return std::unexpected(file.error());
    std::string buffer(size_t{64} << 10U, '\0');
    Result<void> copied = durable::ReplaceFile(
        files_, to, [&](const durable::Put& put) -> Result<void> {
          for (uint64_t offset = 0;; offset += buffer.size()) {
            const Result<size_t> read = files_.Read(*file, offset, buffer);
            if (!read) return std::unexpected(read.error());
            put(std::string_view(buffer).substr(0, *read));
            if (*read < buffer.size()) return {};
          }
        });
    files_.Close(*file);
    return copied;
  }

  // In a new term the member ignores the leaders that count on its lost
  // entries.
  Result<void> CreateLog() {
    if (auto cleared = Clear(disk_.log_directory, "", ""); !cleared)
      return cleared;
    Result<wal::Log> log = wal::Log::Create(
        files_, disk_.log_directory, disk_.log, {.metadata = disk_.metadata});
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
  const std::string aside_;
};

}  // namespace

// The log's own lock vanishes with its segments, so a repair has another one.
Result<void> FinishRepair(durable::FileSystem& files,
                          const durable::DiskOptions& disk,
                          std::string_view stored, IdentityRecord& record) {
  const auto work = [&]() -> Result<void> {
    const auto now = durable::ReadFile(
        files, Join(disk.snapshot_directory, durable::kIdentityFile));
    if (!now) return std::unexpected(now.error());
    if (*now != stored)
      return Fail(ErrorCode::kBadState,
                  "another process is using this member's files");
    return RepairSteps(files, disk, record).Run();
  };
  const std::string aside =
      Join(disk.snapshot_directory, SetAsideName(record.term_floor));
  if (auto made = durable::MakeSnapshotDirectory(files, aside); !made)
    return made;
  const std::string path = Join(aside, "lock");
  const Result<durable::PathKind> kind = files.Kind(path);
  if (!kind) return std::unexpected(kind.error());
  const auto file = files.Open(path, *kind == durable::PathKind::kNothing
                                         ? durable::OpenMode::kCreate
                                         : durable::OpenMode::kWrite);
  if (!file) return std::unexpected(file.error());
  Result<void> done = InOrder([&] { return files.Lock(*file); }, work);
  files.Close(*file);
  return done;
}

}  // namespace raft
