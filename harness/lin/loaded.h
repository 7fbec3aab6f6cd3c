// Loaded: a history as it was read from files.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/lin/calls/calls.h"
#include "harness/lin/calls/positions.h"
#include "invariants/linearizability/history.h"

namespace harness {

struct Loaded {
  lin::History history;
  std::string model;  // What the file says or shows that it is a history of.
  // Of registers the value at first, which in the history is lin::kNil.
  lin::Value initial = lin::kNil;
  // Whether a read gave nil, which was taken for a value.
  bool saw_nil = false;
  Positions positions;
  WatchedWrites watched;
  // These four are those of the CallLog.
  Notation notation = Notation::kJson;
  bool times_contradict_lines = false;
  bool omits_nil = false;  // See CallLog.
  bool checks_results = false;
  bool guessed_counts = false;
  LeftOut left_out;
  std::vector<std::string> unused_fields;  // Names that nobody asked for.
  std::vector<std::string> notes;          // For people, about how it was read.
};

}  // namespace harness
