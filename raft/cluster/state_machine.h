// StateMachine: what a cluster replicates. An application writes one, and a
// Node (raft/cluster/node/node.h) runs it.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "raft/base/byte_string.h"
#include "raft/base/error.h"
#include "raft/types.h"

namespace raft {

// A membership change in the log, and what came of it: the same on all nodes.
struct MembershipChange {
  ConfChangeV2 change;       // Empty if its entry does not decode.
  bool made = false;         // False: it was not accepted, or cannot be made.
  ConfState members = {};    // In force from this entry on.
  std::string refusal = {};  // Why it was not made.
};

// The data of a snapshot, which is read once from beginning to end.
class SnapshotSource {
 public:
  virtual ~SnapshotSource() = default;
  // Of all the data, in bytes.
  virtual uint64_t size() const = 0;
  // Returns the next piece, valid until the next call; empty at the end.
  virtual Result<std::string_view> Next() = 0;
};

// A hash of a state. Members compare values only within one scheme, so give a
// new number to each new way of computing it.
struct StateDigest {
  uint64_t scheme = 0;
  uint64_t value = 0;
};

// Equal entries in equal order must give equal states and equal answers, on
// every machine. All is called from one thread, the node's apply thread, except
// where it says otherwise; it may take its time, and may call the node, but for
// its own entries it cannot wait there.
//
// An exception from any of these functions stops the node. The library's own
// entries are skipped, so the indexes of commands have gaps.
//
// An argument is valid only during its call. To keep its bytes, copy the
// Payload, which is cheap, and not a view of it.
//
// Restart: the node restores the newest snapshot and applies what follows. A
// state machine whose state survives a restart must therefore implement
// DurableIndex and FlushState (docs/state-on-disk.md).
class StateMachine {
 public:
  virtual ~StateMachine() = default;

  // Applies a command, and returns the answer for whoever proposed it. An error
  // stops the node, for it cannot go on without this entry; so what is wrong
  // with a command belongs into the answer.
  virtual Result<std::string> Apply(const Entry& entry) = 0;
  // Says whether a committed membership change is to be made; all nodes must
  // say the same. Called from the node's loop, which waits for it, while
  // the apply thread is idle: it may read the state, as Query does.
  virtual bool Accepts(const Entry& /*entry*/, const ConfChangeV2& /*change*/) {
    return true;
  }
  // A membership change has its place in the log: the time to keep the address
  // in its context, and to tell the transport.
  virtual Result<std::string> Changed(const Entry& entry,
                                      const MembershipChange& change) = 0;
  // Answers a question from the state as it is. Changes nothing.
  virtual std::string Query(std::string_view question) = 0;

  // Makes the bytes of a snapshot. Who has little returns them; called once.
  using Bytes = std::function<Result<std::string>()>;
  // Who has much hands them to `put`, piece by piece, few or many at a time: so
  // they are in a file, and never all in memory. Called twice, and must hand
  // over the same both times: their length and checksum come first there.
  using Put = std::function<void(std::string_view)>;
  using Pieces = std::function<Result<void>(const Put& put)>;
  using Picture = std::variant<Bytes, Pieces>;
  // Returns what makes the snapshot of the state as it is now. This is to be
  // quick, for nothing is applied meanwhile; the picture is made in another
  // thread while the state changes, and so must own, or share, what it reads.
  virtual Picture TakePicture() = 0;
  // Replaces the state by that of a snapshot. An error stops the node.
  virtual Result<void> Restore(const Snapshot& snapshot) = 0;

  // As Restore, for a snapshot that is read from its file. `head` is all of it
  // but the data. The default loads the data, up to 4 GiB, and calls Restore.
  virtual Result<void> RestoreFrom(const Snapshot& head, SnapshotSource& data) {
    if (data.size() > std::numeric_limits<uint32_t>::max()) {
      return Fail(ErrorCode::kBadState,
                  "a snapshot of 4 GiB or more needs a state machine that "
                  "implements RestoreFrom");
    }
    ByteString bytes;
    bytes.reserve(data.size());
    while (bytes.size() < data.size()) {
      const Result<std::string_view> piece = data.Next();
      if (!piece) return std::unexpected(piece.error());
      bytes += *piece;
    }
    Snapshot whole = head;
    whole.data = PayloadOf(std::move(bytes));
    return Restore(whole);
  }
  // Return true if RestoreFrom is implemented. The node may then make snapshots
  // of over 2 GiB. Called from any thread, and the same on all members.
  virtual bool RestoresInPieces() const { return false; }

  // A state machine on disk stores the index of each Apply, Changed and Restore
  // atomically with its effects, and returns the stored index: 0 for a new
  // state. The node passes only later entries. Node::Start calls this in its
  // own thread, and the apply thread after each FlushState.
  virtual std::optional<Index> DurableIndex() { return std::nullopt; }
  // Makes the state and its index survive a power cut. The node calls it before
  // it compacts the log, if there is a DurableIndex. An error stops the node.
  // A state that syncs in each Apply returns {}.
  virtual Result<void> FlushState() {
    return Fail(ErrorCode::kBadConfig,
                "a state machine with a DurableIndex must implement "
                "FlushState, or the log cannot be compacted safely");
  }

  // Optional: members compare their digests, and report a difference. Called
  // after every entry and snapshot, so keep a running value, such as the sum of
  // the hashes of all records. It must not depend on how the state was reached.
  virtual std::optional<StateDigest> CurrentStateDigest() {
    return std::nullopt;
  }
};

}  // namespace raft
