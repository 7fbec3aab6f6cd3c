// Positions: the times of a history as its file has them.
#pragma once

#include <deque>
#include <string>

#include "harness/lin/calls/time_reader.h"
#include "invariants/linearizability/history.h"

namespace harness {

struct Positions {
  TimeReader times;
  // Whether the order of events in the file gives the history's times.
  bool by_place = false;
  // Then: whether each such time is the number of the event's line,
  bool are_lines = true;
  // and by such a time, the event's own time, or kNever.
  std::deque<lin::Time> event_times;

  // `7000`, `line 3` or `7000 on line 3`.
  std::string Text(const lin::History& history, lin::Time time) const;
  // `time 7000` or `line 3`.
  std::string Phrase(const lin::History& history, lin::Time time) const;
  // `7000`, or `line 3` if the event has no time.
  std::string Label(const lin::History& history, lin::Time time) const;
};

}  // namespace harness
