// SqliteState: a raft::StateMachine whose state is a SQLite table.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "raft/cluster/state_machine.h"
#include "raft/example/sqlite/database.h"

namespace sqlite_example {

// Named counters. The command "KEY AMOUNT" adds a 32-bit number, and returns
// the sum; further words are ignored. The query "KEY" returns the sum.
//
// Changes collect in one transaction, together with their index, until the node
// asks for a flush. After a crash, the node applies the rest of its log again.
class SqliteState final : public raft::StateMachine {
 public:
  static raft::Result<std::unique_ptr<raft::StateMachine>> Open(
      const Location& location);

  raft::Result<std::string> Apply(const raft::Entry& entry) override;
  raft::Result<std::string> Changed(
      const raft::Entry& entry, const raft::MembershipChange& change) override;
  std::string Query(std::string_view key) override;
  Picture TakePicture() override;
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override;
  std::optional<raft::Index> DurableIndex() override { return index_; }
  raft::Result<void> FlushState() override;

 private:
  explicit SqliteState(const Location& location);
  // Runs `change`, and stores `index` in the same transaction.
  raft::Result<std::string> Advance(raft::Index index,
                                    const std::function<std::string()>& change);

  const Location location_;
  Database database_;
  raft::Index index_ = 0;
};

}  // namespace sqlite_example
