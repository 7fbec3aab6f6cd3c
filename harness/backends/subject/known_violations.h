// KnownViolations: the violations with an ignored signature that one run has
// passed, and their consequences.
//
// A run continues past a known violation, so that it hides no other bug. What
// that violation can cause without another bug is not reported, and the run
// ends when the nodes' logs or lists have diverged.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness::subject {

// A value.
class KnownViolations {
 public:
  // Records a violation that is known, or that may follow from a known one.
  void Add(std::string_view invariant);
  // True if a recorded violation can cause one of `invariant`.
  bool MayCause(std::string_view invariant) const;
  // Any invariant may then be violated.
  bool diverged() const { return diverged_; }
  void AddStateTo(raft::Fingerprint& hash) const;  // See state_hashes.cc.

 private:
  std::vector<std::string> invariants_;  // Without repeats.
  bool diverged_ = false;
};

// The signature of leader_completeness.
inline constexpr std::string_view kMissingEntry =
    "leader_completeness: missing_entry";

// True if the step's leader commits an entry that the leader of a later term
// lacks. The invariant leader_completeness judges only elections, so this order
// of the same events would be reported as one of its consequences.
bool CommitsAfterElection(const invariants::Step& step, const World& world);

}  // namespace harness::subject
