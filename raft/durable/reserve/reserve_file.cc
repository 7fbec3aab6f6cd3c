#include "raft/durable/reserve/reserve_file.h"

#include "raft/base/error.h"
#include "raft/durable/file_system/paths.h"

namespace raft::durable {

ReserveFile::ReserveFile(FileSystem& files, std::string_view directory)
    : files_(files),
      directory_(directory),
      path_(Join(directory, kReserveFile)) {}

std::optional<DiskSpace> ReserveFile::Measure() const {
  std::optional<DiskSpace> space = files_.SpaceAt(path_);
  if (space) return space;
  space = files_.SpaceAt(directory_);
  if (space) space->allocated = 0;
  return space;
}

void ReserveFile::GrowTo(uint64_t bytes) {
  Result<FileHandle> file = files_.Open(path_, OpenMode::kWrite);
  if (!file) file = files_.Open(path_, OpenMode::kCreate);
  if (!file) return;
  (void)files_.Preallocate(*file, bytes);
  files_.Close(*file);
}

bool ReserveFile::ShrinkTo(uint64_t bytes) {
  const std::optional<DiskSpace> before = Measure();
  if (!before || before->allocated <= bytes) return false;
  const Result<FileHandle> file = files_.Open(path_, OpenMode::kWrite);
  if (!file) return false;
  (void)files_.Truncate(*file, bytes);
  files_.Close(*file);
  const std::optional<DiskSpace> after = Measure();
  return after && after->allocated < before->allocated;
}

}  // namespace raft::durable
