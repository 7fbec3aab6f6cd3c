// Call: what a client asks for, read from the head of its HTTP request.
//
// Two interfaces in one. That of etcd's raftexample, where a key is the whole
// target of the request:
//   PUT /KEY, GET /KEY
//   POST /ID (adds a member), DELETE /ID (removes it): only with --compat
// and below /-/ what it lacks, where /-/kv/K is the key /K:
//   GET PUT DELETE /-/kv/KEY     If-Match, If-None-Match,
//                                Client-Id, -Sequence and -Since: a session,
//                                ?level=linearizable|lease|stale
//   GET PUT DELETE /-/kv/?key=K  the same for the key stored exactly as K
//   GET /-/kv/?prefix=K          ?limit=N; ends at about 1 MiB with "more": go
//                                on with ?after=LAST_KEY, percent-encoded
//   GET /-/members
//   PUT /-/members/ID            its address as the body; ?learner
//   DELETE /-/members/ID         POST /-/members/ID/promote, or .../lead
//   POST /-/members/ID/address   its new address as the body
//   GET /-/backup /-/hash        see docs/operations.md
//   GET /-/ /-/status /-/livez /-/readyz /-/metrics /-/identity
// HEAD works wherever GET does.
// PUT /KEY takes conditions and sessions, too.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "raft/cluster/http/web/request.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv_server/store/conditions.h"
#include "raft/types.h"

namespace kv {

inline constexpr uint64_t kListedMax = 1000;  // Pairs in one answer.

struct Call {
  enum class Kind : uint8_t {
    kGet,
    kList,
    kWrite,
    kMembers,
    kAdd,
    kPromote,
    kRemove,
    kTransfer,
    kStatus,
    kLive,
    kReady,
    kMetrics,
    kPage,
    kIdentity,
    kUpdate,
    kBackup,
    kHash,
  };
  enum class Level : uint8_t { kLinearizable, kLease, kStale };

  Kind kind = Kind::kGet;
  Level level = Level::kLinearizable;
  // kWrite; of kGet and kList the key, or how keys begin.
  Command command = {};
  uint64_t limit = kListedMax;  // kList.
  std::string after = {};       // kList.
  raft::NodeId member = raft::kNone;
  bool learner = false;      // kAdd.
  std::string address = {};  // kAdd, kUpdate.
  // kGet and kWrite: the key is spelled in another than the canonical way.
  bool resolves = false;
  // kGet and kWrite: those that `command` cannot express.
  Conditions conditions = {};
  bool force = false;                     // kPromote, kUpdate.
  std::optional<raft::Index> index = {};  // kHash; nothing: the last applied.
};

// Refused requests are an answer that says what is wrong with them.
using CallOrRefusal = std::expected<Call, raft::http::Response>;

// Reads all but the body. `compatible`: all members must understand it, those
// of raftexample, too, who know puts only.
CallOrRefusal CallFrom(const raft::http::Request& request, bool compatible);
// Puts the body to its place.
CallOrRefusal WithBody(Call call, std::string_view body, bool compatible);

}  // namespace kv
