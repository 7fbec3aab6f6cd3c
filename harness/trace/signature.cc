#include "harness/trace/signature.h"

#include "raft/base/check.h"

namespace harness {

std::string SignatureOf(const invariants::Violation& violation) {
  RAFT_CHECK(!violation.key.empty(), "a violation of {} has no key",
             violation.invariant);
  return violation.invariant + ": " + violation.key;
}

}  // namespace harness
