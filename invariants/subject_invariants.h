// The invariants that only subjects have (docs/subject-protocol.md). They judge
// events instead of steps: see command_ledger.h.
#pragma once

#include <span>
#include <string_view>

#include "invariants/all.h"

namespace invariants {

// The rows have no `check` and no `occasions`.
std::span<const Invariant> SubjectInvariants();

// Searches this table and All(). Returns null for an unknown name.
const Invariant* FindInvariant(std::string_view name);

// `black-box`, `protocol`, `optional` or `library`.
std::string_view Name(Level level);

// The level that reports show for a violation on a subject: kBlackBox if a user
// would notice it, which includes a subject's own invariants, else kProtocol.
Level ReportedLevel(std::string_view name);

}  // namespace invariants
