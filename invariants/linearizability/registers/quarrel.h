// Quarrel: a few operations of a register that have no order, whatever became
// of the others (needs.h).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "invariants/linearizability/registers/needs.h"
#include "invariants/linearizability/registers/register_part.h"

namespace lin {

// Looks for one that begins with an operation that has returned: finds a way in
// which it can have been so, then somebody whom that makes a liar, and so on.
// Nothing if everybody agrees in the end, which proves nothing, or if it takes
// too long.
std::optional<std::vector<uint32_t>> FindQuarrel(const RegisterPart& part,
                                                 uint32_t first, Needs& needs);

// Leaves out all who are not needed: each that is left is. REQUIRES: they
// have no order.
void Settle(std::vector<uint32_t>& quarrel, Needs& needs);

}  // namespace lin
