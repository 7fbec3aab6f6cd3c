// A guess at the linearization of a long register history, in little memory.
//
// It orders the values as zones.h does, but keeps 4 bytes per operation and 16
// per write, and finds no conflicts. The caller verifies the order.
#pragma once

#include <cstdint>
#include <vector>

#include "invariants/linearizability/finding.h"

namespace lin {

// Positions in the part. Empty unless the part has only reads and writes, no
// value is written twice, and every value that is read was written.
std::vector<uint32_t> OrderByValue(const History& history, Part part);

}  // namespace lin
