// ReserveFile: a file that holds disk space until a writer needs it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/durable/file_system/file_system.h"

namespace raft::durable {

// The file kReserveFile in a directory. It holds no data and is never synced,
// so a crash or an operator may remove it. Every operation is best effort, and
// no descriptor stays open. Sizes are in bytes. Single-threaded.
class ReserveFile {
 public:
  // `files` must outlive this.
  ReserveFile(FileSystem& files, std::string_view directory);

  // The file's volume. `allocated` is the space that the file holds, 0 if it is
  // missing. Returns nothing if the file system cannot tell.
  std::optional<DiskSpace> Measure() const;
  // Creates the file if necessary, and allocates its first `bytes`.
  void GrowTo(uint64_t bytes);
  // Frees the space past `bytes`. Returns true if that freed any.
  bool ShrinkTo(uint64_t bytes);

 private:
  FileSystem& files_;
  const std::string directory_;
  const std::string path_;
};

}  // namespace raft::durable
