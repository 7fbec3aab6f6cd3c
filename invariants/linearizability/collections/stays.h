// Stays: the operations of a queue, a stack or a priority queue, by what was in
// it, and when.
//
// Something is surely there in the slots (slots.h) between the last in which it
// can have been put in and the first in which it can have been taken out.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "invariants/linearizability/finding.h"
#include "invariants/linearizability/slots.h"

namespace lin {

// An element, from when it was put in until it was taken out.
struct Stay {
  Value element = kNil;
  uint32_t put = kNoOne;    // Positions in the part.
  uint32_t taken = kNoOne;  // kNoOne: it never was.
  // Cut down to what allows that it was put in before it was taken. What was
  // never taken is so in Stays::end.
  Slots when_put;
  Slots when_taken;
  uint32_t drained_after =
      kNoOne;  // The stay that the same drain ended before.

  // In which slots it is surely there; if the first is not below the last plus
  // one, there are none, and it can come and go at once.
  uint32_t sure_first() const { return when_put.last + 1; }
  uint32_t sure_end() const { return when_taken.first; }
  bool is_short() const { return sure_first() >= sure_end(); }
};

// A dequeue without an element.
struct Visit {
  uint32_t position = 0;  // In the part.
  Slots when;
};

struct Stays {
  std::vector<Stay> all;  // In the order in which putting them in was called.
  std::vector<Visit> empty;    // Those that found nothing,
  std::vector<Visit> unheard;  // and those that may have taken anything.
  std::vector<Slots> when;     // By position.
  uint32_t end = 0;            // The slot after all others.
  // Set if there can be no order, whatever the kind.
  std::optional<Finding> broken;
};

// Nothing if something was put in twice, or if it is not known whether a
// dequeue happened, but what it took, or the reverse. REQUIRES: the part is of
// a model of queues (queue_models.cc).
std::optional<Stays> MakeStays(const History& history, Part part);

// A proof: there is no order of these.
Finding MakeConflict(const Stays& stays, std::span<const uint32_t> blamed,
                     std::string reason);

// Of `among`, as few as will do to have something there in all the slots.
// REQUIRES: all of them together do.
std::vector<uint32_t> Covering(const Stays& stays, std::vector<uint32_t> among,
                               Slots slots);

}  // namespace lin
