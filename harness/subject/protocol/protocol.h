// The requests and replies between the harness and a subject, as typed values.
// docs/subject-protocol.md specifies them; codec.h converts them to JSON.
//
// Parts marked "in-process" have no JSON form. They need Capability::kActions.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/action.h"
#include "harness/trace/subject_settings.h"
#include "harness/world/setup.h"
#include "invariants/milestones.h"
#include "raft/base/payload.h"
#include "raft/types.h"

namespace harness::subject {

// The longest line, the highest log index, and the bytes of all replies in one
// run. They bound the memory and the time that a faulty subject can claim.
inline constexpr uint64_t kLineBytesMax = uint64_t{16} << 20;
inline constexpr raft::Index kIndexMax = 1'000'000;
inline constexpr uint64_t kRunBytesMax = uint64_t{256} << 20;

// What a run is about. `settings.options` has every option of the subject.
struct Cluster {
  Setup setup;
  SubjectSettings settings;
};

struct Request {
  enum class Kind : uint8_t {
    kBegin,     // `cluster`; the only request without a node.
    kStart,     // `seed`, `disk`.
    kStop,      //
    kTick,      // In-process: `ticks` at once.
    kDeliver,   // `peer` sent `data`.
    kCall,      // `call`, `command`.
    kRead,      // `call`, `command`.
    kFlushed,   //
    kCompact,   // `keep`.
    kChange,    // `peer`, `how`.
    kTransfer,  // `peer`.
    kLink,      // `peer`, `up`.
    // In-process. These go to nodes that are down, too.
    kAction,   // `action` has no other request: ready, sync, fail, kill, ...
    kHeal,     // The liveness phase begins: end all faults of your own.
    kSettled,  // The liveness phase has succeeded.
    kEnd,      // The run ends without a violation so far.
  };
  Kind kind = Kind::kTick;
  raft::NodeId node = raft::kNone;
  raft::NodeId peer = raft::kNone;
  uint64_t seed = 0;
  uint64_t ticks = 1;
  uint64_t call = 0;
  uint64_t command = 0;
  uint64_t keep = 0;
  Change how = Change::kAddVoter;
  bool up = false;
  raft::Payload data = {};
  std::vector<raft::Payload> disk = {};
  std::shared_ptr<const Cluster> cluster = nullptr;
  Action action = {};  // In-process: the action that caused the request.
  friend bool operator==(const Request&, const Request&) = default;
};

struct Event {
  enum class Kind : uint8_t {
    kSend,     // `to`, `data`, and the labels from `type` to `reject`.
    kApply,    // `command`.
    kRestore,  // `commands`.
    kAnswer,   // `call`, `position`.
    kRefuse,   // `call`.
    kPanic,    // `text`.
    kWrite,    // `data`.
    kSync,
    kFlush,
    // In-process, and the failures of a child process.
    kViolation,  // Of `invariant`, with `key` and the evidence `text`.
    kHalt,       // The node went down by a fault, and can be restarted.
    kNote,       // The explanation shows the sentence `text` with this action.
  };
  Kind kind = Kind::kSend;
  raft::NodeId to = raft::kNone;
  raft::MessageType type = raft::MessageType::kProp;  // kProp: `other`.
  raft::Term term = 0;
  raft::Index index = 0;
  raft::Index last = 0;
  bool reject = false;
  // From a child process: the JSON string as written, without its quotes.
  raft::Payload data = {};
  uint64_t command = 0;
  std::vector<uint64_t> commands = {};
  uint64_t call = 0;
  uint64_t position = 0;
  std::string text = {};
  std::string invariant = {};
  std::string key = {};
  bool hashed = true;  // In-process: false keeps a kNote out of fingerprints.
};

// In-process: a kNote with this prefix is no sentence. It has the subject's
// text for the request with the number `command`, or for its response.
inline std::string TextPrefix(uint64_t command) {
  return "[" + std::to_string(command) + "] ";
}

// In-process: starts a kNote about a call of the node's state machine.
inline constexpr std::string_view kMachineCallPrefix = "(machine) ";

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

// In-process: the facts from which strategies choose actions and options. It is
// also read from the status of a node that is down. See Member.
struct Choices {
  bool can_take = false;
  bool can_sync = false;
  bool can_hear = false;
  bool can_apply = false;
  uint64_t ticks_to_timeout = 0;
  uint64_t ticks_to_beat = 0;
  uint64_t unsynced = 0;
  uint64_t unsure = 0;
  uint64_t crash_options = 1;
  uint64_t fail_options = 1;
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
  // In-process.
  std::vector<raft::NodeId> learners = {};
  std::vector<raft::NodeId> voters_outgoing = {};
  Choices choices = {};
};

struct Reply {
  std::vector<Event> events = {};  // In the order in which they happened.
  std::optional<Status> status = std::nullopt;
  bool no_op = false;  // In-process: the kAction was not applicable.
  // The subject died or hung. The only event is the kViolation.
  bool gone = false;
  // In-process: the coverage goals that events and status do not show.
  std::vector<invariants::Milestone> goals = {};
};

// Hashes of the parts that have a JSON form. They leave out free text, which
// may hold addresses.
uint64_t HashOf(const Request& request);
uint64_t HashOf(const Reply& reply);

}  // namespace harness::subject
