// Loaded: a history as it was read from files.
#pragma once

#include <string>

#include "harness/lin/calls/calls.h"
#include "invariants/linearizability/history.h"

namespace harness {

struct Loaded : ReadFacts {
  lin::History history;
  std::string model;  // What the file says or shows that it is a history of.
  // Of registers the value at first, which in the history is lin::kNil.
  lin::Value initial = lin::kNil;
  // Whether a read gave nil, which was taken for a value.
  bool saw_nil = false;
};

}  // namespace harness
