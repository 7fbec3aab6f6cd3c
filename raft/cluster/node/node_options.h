// NodeOptions: how a Node runs.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/node/clock.h"
#include "raft/cluster/node/executor.h"
#include "raft/cluster/node/glance.h"
#include "raft/cluster/node/watcher.h"
#include "raft/core/config.h"
#include "raft/raw_node.h"

namespace raft {

// How a node tells its own cluster from others (docs/operations.md).
enum class IdentityMode : uint8_t {
  // It exchanges no ids and writes no library entries.
  kOff,
  // Peers compare ids. The transport keeps its configured cluster id.
  kChecked,
  // In addition, new founders derive the transport's cluster id from
  // `founders`, and a joining member learns it from the leader.
  kDerivedClusterId,
  // As kChecked, where the operator has chosen the transport's cluster id. The
  // founders may then disagree on their contexts.
  kExplicitClusterId,
};

// The value of NodeOptions::snapshot_every that triggers snapshots by bytes.
inline constexpr uint64_t kSnapshotAutomatically = kUnlimited - 1;
// Room for the other fields of a message or record that holds one command, and
// of one that holds a snapshot.
inline constexpr uint64_t kCommandOverheadBytes = 256;
inline constexpr uint64_t kSnapshotOverheadBytes = 1 << 20;
// The most data that a snapshot or an entry can have: protobuf reads no message
// of 2 GiB or more.
inline constexpr uint64_t kSnapshotDataBytesMax =
    (uint64_t{1} << 31) - 1 - kSnapshotOverheadBytes;

// How many results a follower keeps for forwarded calls whose receipts are late.
inline constexpr size_t kKeptResultsMax = 65'536;

// The default of NodeOptions::admit. A node whose disk fills up would stop.
inline Result<void> AdmitUnlessLowOnSpace(std::string_view /*command*/,
                                          const LogLoad& load) {
  if (!load.low_on_space) return {};
  return Fail(ErrorCode::kIo, "a disk is nearly full");
}

struct NodeOptions {
  // The node's id and ticks, and all that the library lets one choose. Its
  // logger is called from the loop. Its storage writes are asynchronous, and
  // `applied` is the newest snapshot's, whatever is said here. With
  // disable_proposal_forwarding a follower refuses calls for the leader;
  // without it passes them on. Their bytes must be unique only with
  // `old_changes`.
  Config config;
  // Whom a new cluster begins with, if there is nothing in the log. Empty: the
  // node waits to be added.
  std::vector<Peer> founders;

  // Membership changes are written in the old form, the only one that members
  // of etcd 3.4 make; joint ones are refused.
  bool old_changes = false;

  // How long a tick lasts. 0: time passes only when Node::Tick says so.
  std::chrono::milliseconds tick{100};

  // More than these are refused, or dropped: calls that are not answered,
  // messages that the loop has not seen; and batches that are being applied are
  // followed by more only when one is done. At least 1.
  size_t calls_max = 8192;
  size_t messages_max = 4096;
  size_t batches_max = 64;
  // Longer commands are refused, or dropped if a peer passes them on, in bytes.
  // Node::Start lowers this, `snapshot_bytes_max` and
  // `config.max_size_per_message` to what the transport can carry.
  size_t command_bytes_max = 8 << 20;

  // A snapshot is made after so many entries; 0: only when a peer needs one;
  // kSnapshotAutomatically: by the size of the log. A state machine on disk is
  // flushed instead.
  uint64_t snapshot_every = kSnapshotAutomatically;
  // So many entries before a snapshot are kept, for those who lag a little, and
  // as many more as a peer that is heard from still needs, up to the second.
  // By default only `log_kept_bytes_max` bounds those.
  uint64_t log_kept = 1'000;
  uint64_t log_kept_max = kUnlimited;

  // Hears of all that the node does, and outlives it. Null: nobody does.
  Watcher* watcher = nullptr;

  // How long Stop waits for the disk and the state machine.
  std::chrono::milliseconds stop_timeout{5'000};
  // Hears why the node has stopped by itself: its disk or its state machine has
  // failed, one of its threads has thrown, or it has lost data.
  // Called from the loop, after all calls have ended; does not wait.
  std::function<void(const Error&)> on_failure = [](const Error&) {};

  // Except with kOff, the transport must carry ids, and a durable log must keep
  // them. `old_changes` implies kOff, because members of etcd take part.
  IdentityMode identity = IdentityMode::kChecked;

  // With kSnapshotAutomatically, a snapshot is due once the log since the last
  // one is as large as that snapshot, and has at least this many bytes.
  uint64_t snapshot_log_bytes_min = 16 << 20;
  // A larger snapshot is not made, and Glance::complaint reports it. The log
  // stays; with a state on disk only up to `log_kept_bytes_max`.
  // There is no limit if the state machine restores in pieces, the log is a
  // DiskLog, and `identity` is not kOff.
  uint64_t snapshot_bytes_max = kSnapshotDataBytesMax;
  // The bounds in bytes that go with `log_kept` and `log_kept_max`. The second
  // grows to twice the snapshot's size, so that a peer can receive a snapshot
  // and then continue from the log.
  uint64_t log_kept_bytes = 16 << 20;
  uint64_t log_kept_bytes_max = 64 << 20;
  // Messages are dropped while the loop has this many bytes of them waiting.
  uint64_t message_bytes_max = 256 << 20;

  // Decides whether a command may enter the log; null admits all. The loop
  // calls it before it proposes a command, and on the leader for a forwarded
  // one. An error refuses it with Reason::kNoSpace.
  std::function<Result<void>(std::string_view command, const LogLoad& load)>
      admit = AdmitUnlessLowOnSpace;

  // No message is ever duplicated, so even a member that cannot recognize a
  // duplicate may refuse a forwarded proposal. Node::Start sets this if the
  // transport promises it.
  bool delivers_at_most_once = false;

  // The clock that ticks are counted on. Null: the executor's.
  TimeSource clock = nullptr;
  // Supplies the node's workers, timer, time and randomness. Never null. Pass
  // the same one to DiskLog::Open.
  Executor* executor = &ThreadExecutor();

  // A leader with many concurrent proposals holds them for at most this long,
  // to replicate them together (proposal_batcher.h). That saves CPU time and
  // fsyncs. A new commit index then waits about as long for the next append
  // (deferred_commits.h). Reads, heartbeats and catch-up never wait, and
  // GetStatus does not show proposals that do. 0: off. Use it with
  // config.batch_appends.
  std::chrono::microseconds batch_delay_max{0};

  // The state machine gets no more work while its results that the loop has not
  // handed out or dropped have this many bytes. A follower keeps as many again
  // for forwarded calls whose receipts are late.
  uint64_t result_bytes_max = 16 << 20;
  // A leader whose disk is stalled or full transfers leadership to a healthy
  // member, and a follower with such a disk lets the others campaign first
  // (disk_health.h). So it is with a state machine that hangs. A leader that
  // cannot replicate steps down (replication_watch.h).
  // Glance::complaint reports the cause in each case.
  bool yields_when_sick = true;

  // Called from the loop when this node learns of a leader or of its new term,
  // and with kNone when it loses the leader or stops. It must not wait. Another
  // node may already lead, so this does not replace Read.
  std::function<void(NodeId leader, Term term)> on_leader_change = nullptr;

  // RepairMember (recovery.h) needs a stored bound on the member's term. A term
  // above the bound raises it to that term plus this step.
  Term term_bound_step = 64;
};

}  // namespace raft
