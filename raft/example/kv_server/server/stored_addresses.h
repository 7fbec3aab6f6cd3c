// StoredAddresses: keeps the members' peer URLs in a file, because the
// snapshots of --compat raftexample have none.
#pragma once

#include <map>
#include <string>

#include "raft/base/error.h"
#include "raft/base/logger.h"
#include "raft/example/kv_server/server/flags.h"
#include "raft/example/kv_server/store/machine.h"
#include "raft/types.h"

namespace kv {

// It stores each address before a snapshot can replace the entry that has it.
class StoredAddresses final : public Roster {
 public:
  // `logger` outlives it.
  StoredAddresses(const Flags& flags, raft::Logger& logger);

  // Reads the file, and adds its members to `addresses` unless they are there.
  raft::Result<void> Load(std::map<raft::NodeId, std::string>& addresses);
  // Passes all later calls on to `next`, which outlives them.
  Roster& Wrap(Roster& next);

  void Joined(raft::NodeId id, const std::string& address) override;
  void Left(raft::NodeId id) override;

 private:
  void Save();

  const std::string path_;
  raft::Logger& logger_;
  Roster* next_ = nullptr;
  std::map<raft::NodeId, std::string> addresses_;
};

}  // namespace kv
