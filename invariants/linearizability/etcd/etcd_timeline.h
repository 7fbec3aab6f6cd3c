// Timeline: a history of etcd, arranged by revision.
//
// Each response has the store's revision, and each change increments it. That
// orders the completed operations. A revision without a known writer is a
// *gap*, which an operation with an unknown outcome must fill.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "invariants/linearizability/etcd_request.h"
#include "invariants/linearizability/finding.h"

namespace lin::etcd {

// What an operation requires of one key, or does to it.
struct KeyStep {
  enum class Kind : uint8_t {
    kSee,  // The key has `value` (kUnseen: any), `modified` and `version`.
    kAbsent,
    kPresent,
    kHolds,  // The condition on `modified` or `version` holds.
    kFails,
    kPut,  // Of `value`, with `lease`.
    kDelete,
    kRevoke,  // Deletes the key if it has `lease`.
  };
  Kind kind = Kind::kAbsent;
  Value value = 0;
  Value modified = 0;
  Value version = 0;
  Value lease = 0;
  friend bool operator==(const KeyStep&, const KeyStep&) = default;
};

struct TimelineOperation {
  uint32_t position = 0;  // In the part.
  Request request;
  std::optional<Response> response;
  Time called_at = 0;
  Time returned_at = kNever;
};

struct Revision {
  // Indexes of Timeline::operations. `writer` is kNoOne in a gap.
  uint32_t writer = kNoOne;
  std::vector<uint32_t> others;  // Completed at this revision, by call.
  // Of a gap: those of `others` that may have written, and the operations with
  // an unknown outcome that were called in time.
  std::vector<uint32_t> candidates;
  Time deadline = kNever;  // The revision existed at this time.
};

struct Timeline {
  std::vector<TimelineOperation> operations;  // By position in the part.
  // By revision. 0 is unused, and 1 is the empty store.
  std::vector<Revision> revisions;
  std::vector<Value> gaps;  // Their revisions, ascending.
  // Completed operations that neither change the store nor report a revision.
  std::vector<uint32_t> floating;
  bool has_leases = false;
};

// Returns nothing if the responses contradict each other in a way that
// etcd_clash.h explains, or if the history has a form that only the general
// search handles. Stops at `bytes_max`.
std::optional<Timeline> MakeTimeline(const History& history, Part part,
                                     uint64_t bytes_max);

// The steps of one branch of a request on `key`. `failed` selects the branch.
// `response` is null if the results are unknown.
void AddKeySteps(const Values& values, const Request& request, bool failed,
                 const Response* response, Value key,
                 std::vector<KeyStep>& steps);

}  // namespace lin::etcd
