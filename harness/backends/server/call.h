// Call: a request of a simulated client, and its reply.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "raft/cluster/node/answer.h"
#include "raft/types.h"

namespace harness::server_sim {

// Keys below this one are only read and written, which is cheap to check.
inline constexpr uint64_t kConditionalKey = 4;

struct Call {
  // Traces store the first five numbers.
  enum class Kind : uint8_t {
    kPut,
    kSessionPut,  // If its outcome is unknown, it is repeated at another
                  // member.
    kDelete,
    kSwap,  // A put on the condition that the key has the value last seen.
    kDeleteEqual,  // A delete on that condition.
    kGet,
    kTransfer,
    kAddLearner,
    kAddVoter,
    kPromote,
    kRemove,
    kChangeAddress,
    kListMembers,
    kListKeys,
    kStatus,
    kMetrics,
  };
  // The keys that a list selects, besides `key`. Traces store these numbers.
  enum class Range : uint8_t { kAll, kPrefix, kAfter };

  Kind kind = Kind::kGet;
  raft::NodeId at = raft::kNone;
  uint64_t key = 0;
  uint64_t bytes = 0;                 // Of the value, at least.
  raft::NodeId member = raft::kNone;  // Of a transfer or a change.
  bool second_address = false;        // The member is to have that one.
  uint64_t head_bytes = 0;            // Of a header that only takes space.
  Range range = Range::kAll;
  uint64_t limit = 0;  // Of a list. 0: the server's default.
  bool force = false;  // Of a promotion or a change of address.

  bool has_key() const { return kind <= Kind::kGet; }
  bool changes_members() const {
    return kind >= Kind::kAddLearner && kind <= Kind::kChangeAddress;
  }
  bool only_inspects() const { return kind >= Kind::kListMembers; }
  bool has_address() const {
    return kind == Kind::kAddLearner || kind == Kind::kAddVoter ||
           kind == Kind::kChangeAddress;
  }
  bool writes() const { return kind < Kind::kGet; }
  bool deletes() const {
    return kind == Kind::kDelete || kind == Kind::kDeleteEqual;
  }
  bool compares() const {
    return kind == Kind::kSwap || kind == Kind::kDeleteEqual;
  }
};

// Precedes `key 1` or `member 1` in a sentence.
constexpr std::string_view VerbOf(Call::Kind kind) {
  constexpr std::array kVerbs = {"put",
                                 "put in a session",
                                 "delete",
                                 "compare and set",
                                 "compare and delete",
                                 "get",
                                 "transfer the leadership to",
                                 "add as a learner",
                                 "add",
                                 "promote",
                                 "remove",
                                 "change the address of",
                                 "list the members of",
                                 "list the keys of",
                                 "read the status of",
                                 "read the metrics of"};
  return kVerbs[std::to_underlying(kind)];
}

struct Reply {
  unsigned status = 0;    // As in HTTP. 0: no response.
  raft::Index index = 0;  // Of the entry, or the last one that a read saw.
  std::string text = {};  // Why it failed.
  raft::Reason reason = raft::Reason::kNone;  // Of a call without HTTP.

  // True if the cluster has served the call, even if a condition failed.
  bool served() const {
    return status / 100 == 2 || status == 404 || status == 412;
  }
};

using OnReply = std::function<void(const Reply&)>;

}  // namespace harness::server_sim
