// What makes two falls the same.
#pragma once

#include <string>

#include "invariants/view.h"

namespace harness {

// Returns "invariant: key". It does not depend on the wording of the evidence.
// REQUIRES: the violation has a key, so it comes from a run and not from a
// file.
std::string SignatureOf(const invariants::Violation& violation);

}  // namespace harness
