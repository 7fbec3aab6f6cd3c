// Helps a start that is refused to change nothing.
#pragma once

#include <filesystem>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/node/node_options.h"
#include "raft/example/kv_server/server/flags.h"

namespace kv {

// Fails if --record names a file that cannot be written. It may create --data,
// where that file may lie, but changes no file.
raft::Result<void> CheckRecordingPath(const Flags& flags);

// Fails if the member's identity forbids a start with `options`. The node
// checks the same, but only after the log was opened for writing.
raft::Result<void> CheckStoredIdentity(const Flags& flags,
                                       const raft::NodeOptions& options);

// The directories of a member that do not exist before its start.
class NewDirectories {
 public:
  explicit NewDirectories(const Flags& flags);
  void RemoveEmpty() const;

 private:
  std::vector<std::filesystem::path> paths_;  // Each precedes its parent.
};

}  // namespace kv
