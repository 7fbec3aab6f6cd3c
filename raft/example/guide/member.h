// Member: a node with its disk and its state machine, as an application writes
// it for one thread. The guide's examples (docs/core.md) share it.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "raft/base/error.h"
#include "raft/core/config.h"
#include "raft/driver.h"
#include "raft/raw_node.h"
#include "raft/storage/memory_storage.h"
#include "raft/transport/transport.h"
#include "raft/types.h"

namespace guide {

// The state machine is a list of all commands, in their order; a snapshot has a
// line for each. Where value() is called nothing can fail here; it would throw.
class Member : public raft::Effects {
 public:
  // Starts, or restarts from what `disk` holds. `disk` stands for the files
  // that outlive a process; it and `network` outlive the member.
  Member(raft::Config config, raft::MemoryStorage& disk,
         raft::Transport& network);
  Member(const Member&) = delete;  // The node reads `disk`.

  raft::Driver& driver() { return driver_; }
  raft::RawNode& node() { return driver_.node(); }
  void Run() { driver_.Run(*this); }
  bool leads() const {
    return driver_.node().core().role() == raft::Role::kLeader;
  }

  // The state: all commands that were applied.
  const std::vector<std::string>& commands() const { return commands_; }
  // What happened since the member started: reads that were answered, by their
  // contexts, and why membership changes were not made.
  const std::vector<std::string>& answered() const { return answered_; }
  const std::vector<std::string>& refusals() const { return refusals_; }

  // Makes a snapshot of the state and forgets the log up to it, but for the
  // last `keep` entries.
  void Compact(raft::Index keep);

  // What the driver asks for.
  raft::Result<void> Write(const raft::SnapshotPtr& snapshot,
                           std::span<const raft::Entry> entries,
                           const raft::HardState* hard_state,
                           bool waits) override;
  void Send(raft::Message&& message) override;
  void Apply(const raft::Entry& entry) override;
  bool Accepts(const raft::Entry& entry,
               const raft::ConfChangeV2& change) override;
  void ChangeFailed(const raft::Entry& entry,
                    const raft::Error& error) override;
  void Install(const raft::Snapshot& snapshot) override;
  void Read(const raft::Payload& context) override;

 private:
  raft::Driver Start(raft::Config config);

  raft::MemoryStorage& disk_;
  raft::Transport& network_;
  std::vector<std::string> commands_;
  std::vector<std::string> answered_;
  std::vector<std::string> refusals_;
  raft::Driver driver_;  // Last: it starts from all that stands above.
};

}  // namespace guide
