// Vacancy: when a queue or a stack can have been empty.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "invariants/linearizability/collections/stays.h"
#include "invariants/linearizability/finding.h"

namespace lin {

// Chooses a slot in which nothing is surely there for each dequeue that found
// nothing. Returns a conflict if there is none for one.
std::optional<Finding> PlaceEmpty(const Stays& stays,
                                  std::vector<uint32_t>& slots);

}  // namespace lin
