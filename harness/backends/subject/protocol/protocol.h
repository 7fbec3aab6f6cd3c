// The requests and replies between the harness and a subject, as typed values.
// docs/subject-protocol.md specifies them; codec.h converts them to JSON.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/backend/cluster.h"
#include "harness/world/setup.h"
#include "raft/base/payload.h"
#include "raft/types.h"

namespace harness::subject {

// The longest line, the highest log index, and the bytes of all replies in one
// run. They bound the memory and the time that a faulty subject can claim.
inline constexpr uint64_t kLineBytesMax = uint64_t{16} << 20;
inline constexpr raft::Index kIndexMax = 1'000'000;
inline constexpr uint64_t kRunBytesMax = uint64_t{256} << 20;

struct Request {
  enum class Kind : uint8_t {
    kBegin,     // `cluster`, `state_hash`; the only request without a node.
    kStart,     // `seed`, `disk`.
    kStop,      //
    kTick,      //
    kDeliver,   // `peer` sent `data`.
    kCall,      // `call`, `command`.
    kRead,      // `call`, `command`.
    kFlushed,   //
    kCompact,   // `keep`.
    kChange,    // `peer`, `how`.
    kTransfer,  // `peer`.
    kLink,      // `peer`, `up`.
    kFail,      // `skip`, `count`.
    kLost,      // `peer`; `from` and `data` unless the peer has stopped.
    kStacks,    //
  };
  Kind kind = Kind::kTick;
  raft::NodeId node = raft::kNone;
  raft::NodeId peer = raft::kNone;
  raft::NodeId from = raft::kNone;
  uint64_t seed = 0;
  uint64_t call = 0;
  uint64_t command = 0;
  uint64_t keep = 0;
  uint64_t skip = 0;
  uint64_t count = 0;
  uint64_t delay = 0;  // Of kTick, kDeliver, kCall and kRead.
  uint64_t hold = 0;   // The same.
  Change how = Change::kAddVoter;
  bool up = false;
  bool state_hash = false;  // Asks for Status::state_hash.
  raft::Payload data = {};
  std::vector<raft::Payload> disk = {};
  std::shared_ptr<const Cluster> cluster = nullptr;
  friend bool operator==(const Request&, const Request&) = default;
};

struct Event {
  enum class Kind : uint8_t {
    kSend,     // `to`, `data`, the labels from `type` to `reject`, `text`.
    kApply,    // `command`, `log_index`, `skipped`.
    kRestore,  // `commands`, `log_index`.
    kAnswer,   // `call`, `position`.
    kRefuse,   // `call`.
    kPanic,    // `text`.
    kWrite,    // `data`.
    kSync,
    kFlush,
    kStorageError,
    kAbort,
    kShutdown,
    kNote,  // `text`.
    // A failure of the child process, without a JSON form: of `invariant`, with
    // `key` and the evidence `text`.
    kViolation,
  };
  Kind kind = Kind::kSend;
  raft::NodeId to = raft::kNone;
  raft::MessageType type = raft::MessageType::kProp;  // kProp: `other`.
  raft::Term term = 0;
  raft::Index index = 0;
  raft::Index last = 0;
  bool reject = false;
  // The JSON string as written, without its quotes.
  raft::Payload data = {};
  uint64_t command = 0;
  std::vector<uint64_t> commands = {};
  uint64_t call = 0;
  uint64_t position = 0;
  raft::Index log_index = 0;  // 0: not reported.
  uint64_t skipped = 0;
  std::string text = {};
  std::string invariant = {};
  std::string key = {};
};

inline constexpr int64_t kMembershipCommand = -1;

struct LogEntry {
  raft::Term term = 0;
  int64_t command = 0;  // 0: none. Or kMembershipCommand.
  friend bool operator==(const LogEntry&, const LogEntry&) = default;
};

struct PeerProgress {
  raft::NodeId id = raft::kNone;
  raft::Index match = 0;
  raft::Index next = 0;
};

// A node after all events of a reply.
struct Status {
  raft::Role role = raft::Role::kFollower;
  raft::Term term = 0;
  raft::NodeId vote = raft::kNone;
  raft::NodeId leader = raft::kNone;
  raft::Index commit = 0;
  raft::Index first = 0;
  raft::Index from = 0;   // The index of log[0].
  raft::Term before = 0;  // Of the entry before `first`. 0: not reported.
  std::vector<LogEntry> log = {};
  std::vector<raft::NodeId> voters = {};  // Ascending.
  std::vector<PeerProgress> peers = {};
  std::string state_hash = {};  // As JSON. Empty: not reported.
};

// The subject has told the caller at which log index the command will be.
struct Acceptance {
  uint64_t call = 0;
  raft::Index log_index = 0;
};

struct Reply {
  std::vector<Event> events = {};  // In the order in which they happened.
  std::optional<Status> status = std::nullopt;
  // The subject died or hung. The only event is the kViolation.
  bool gone = false;
  std::vector<Acceptance> accepted = {};
};

// Hashes of the parts that have a JSON form. They leave out free text, which
// may hold addresses, and the state hash, which only the model checker
// requests. They also leave out the log indexes, so that a trace keeps its
// fingerprints when its adapter begins to report them.
uint64_t HashOf(const Request& request);
uint64_t HashOf(const Reply& reply);

}  // namespace harness::subject
