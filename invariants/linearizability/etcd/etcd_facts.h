// Facts: what an answer of etcd says of the store, whatever else happened.
#pragma once

#include <optional>
#include <vector>

#include "invariants/linearizability/etcd_request.h"
#include "invariants/linearizability/history.h"

namespace lin::etcd {

// How a key was left by a change, or found.
struct Fact {
  Value key = kNil;
  Value value = kNil;  // kUnseen: it is not told.
  Value modified = 0;  // 0: it is not there.
  Value version = 0;   // 0: it is not told.
  bool maybe = false;  // Nobody knows, as where a put needs a lease.
};

struct Facts {
  Value revision = 0;    // Of the store afterwards.
  bool changes = false;  // It made this revision.
  bool keeps = false;    // It changed nothing. (Of some nobody knows.)
  bool is_odd = false;   // It is the answer to another question.
  // What it found, which was so at the revision `seen_at`.
  std::vector<Fact> seen;
  std::vector<Range> absent;  // There was nothing but what is in `seen`.
  Value seen_at = 0;
  // By the condition that did not hold, a key was not of this revision then.
  std::optional<Fact> unlike;
  std::vector<Fact> left;  // What it wrote, each key once.
};

// Nothing if it has no answer. REQUIRES: the operation is one of the model
// etcd.
std::optional<Facts> FactsOf(const Values& values, const Operation& operation);

// Whether the key is one of the range.
bool Contains(const Values& values, const Range& range, Value key);

}  // namespace lin::etcd
