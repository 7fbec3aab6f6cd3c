// LogStore: where a Node keeps its log. The interface says where writes go, and
// how their completion comes back; memory_log.h and disk_log.h are two.
// harness/conformance/log_store.h tests an implementation.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/cluster/node/worker.h"
#include "raft/cluster/state_machine.h"
#include "raft/storage/storage.h"
#include "raft/types.h"

namespace raft {

class SnapshotStore;

// How many bytes of entries may follow all that a store was given so far,
// including the writes that are still in flight.
struct LogRoom {
  uint64_t until_low = kUnlimited;   // See LogStore::low_on_space.
  uint64_t until_full = kUnlimited;  // More could stop the node.
};

// Called from the node's loop, except where it says otherwise, and never waits
// there for a disk.
class LogStore {
 public:
  // Hears how many more of the oldest writes that wait are durable, or why the
  // node cannot go on. A store calls it with 0 when view() has loaded what was
  // temporarily unavailable, and the node then resumes replication.
  using Written = std::function<void(const Result<size_t>&)>;

  virtual ~LogStore() = default;
  // Called once, before any write. From now on `written` is to be called, by
  // tasks that are handed to `loop`.
  virtual void Start(Worker& loop, Written written) = 0;
  // What the node reads: shows each write at once. At first it has a state that
  // one may start from (RepairedHardState, raft/driver.h). That state and
  // identity() are durable, also after a kill.
  virtual const Storage& view() const = 0;
  // As Effects::Write (raft/driver.h). `written` hears of those that wait.
  // The first write to a new log, with the initial members, must be atomic.
  virtual Result<void> Write(const SnapshotPtr& snapshot,
                             std::span<const Entry> entries,
                             const HardState* hard_state, bool waits) = 0;

  // Called after each round of the loop; the node has applied all up to
  // `applied`. `outdated`: the newest snapshot is of no use to who lags, and
  // another one is being made, or may be in a moment.
  virtual void Turn(Index /*applied*/, bool /*outdated*/) {}

  // Makes the file of a snapshot of the state machine; durable on return.
  // `head` is all of it but its data. Returns what Compact is to show, which
  // need not have the data. Called from the node's snapshot thread, and may
  // wait. A store may instead write the snapshot in Compact, if it is durable
  // no later than the removal of its entries.
  virtual Result<SnapshotPtr> Save(Snapshot head,
                                   const StateMachine::Pieces& data) = 0;
  // Shows what Save has returned, and forgets the log up to its end but for the
  // last `keep` entries. Does nothing if there is a newer one.
  virtual void Compact(const SnapshotPtr& snapshot, uint64_t keep) = 0;

  // Called before Start, perhaps repeatedly. A store that keeps snapshots in
  // files may return access to them. From then on view() shows a large snapshot
  // without its data, and Write gets a received one without. A wrapper forwards
  // this call.
  virtual SnapshotStore* StreamSnapshots() { return nullptr; }

  // True while the disk is nearly full. The node then compacts as early and as
  // far as it can, and NodeOptions::admit should refuse what can wait.
  virtual bool low_on_space() const { return false; }
  // A wrapper forwards this call.
  virtual LogRoom room() const { return {}; }
  // A line for Glance::complaint, or empty. A wrapper forwards this call.
  virtual std::string_view store_problem() const { return {}; }

  // True if the store keeps what SaveIdentity is given. Without that, peers
  // cannot tell a restarted member from a wiped one.
  // Node::Start requires it unless the store is volatile, or the identity mode
  // is kOff and the state machine is in memory.
  virtual bool keeps_identity() const { return false; }
  // What was saved last before the store was opened. Empty for a new log, and
  // nothing for a log that has entries from before it kept an identity.
  virtual std::optional<std::string> identity() const { return std::nullopt; }
  // Replaces that. Before Start it is durable on return. Afterwards it becomes
  // durable before any later Write or Compact, and `written` reports a failure.
  // Called only if keeps_identity is true.
  virtual Result<void> SaveIdentity(std::string /*bytes*/) {
    return Fail(ErrorCode::kBadConfig,
                "a log store that keeps an identity must implement "
                "SaveIdentity");
  }
  // True if no node restarts on this store. A member that starts on an empty
  // one counts as new, and so stops if the cluster has known it before. A member
  // stores its lease promise with its identity, so it makes none unless this or
  // keeps_identity is true.
  virtual bool is_volatile() const { return false; }

  // Writes what it has, and closes. Called from any thread, after all else.
  // kIo if a write has failed, or if that is not done before `deadline`: then
  // the destructor waits for it.
  virtual Result<void> Stop(std::chrono::steady_clock::time_point deadline) = 0;
};

}  // namespace raft
