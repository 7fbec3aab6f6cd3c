// ViolationFilter: applies --ignore to the violations of one run.
//
// A run continues past an ignored violation, so that it hides no other bug. An
// ignored signature is a known bug: what it can cause is not reported either,
// and the run ends when the nodes have diverged. A panic or a hang ends it too.
//
// A protocol violation may also be a false alarm. After a followed one
// (--known) the run continues instead, under state_machine_safety and
// linearizability alone. Their key is then `follows.INVARIANT.KEY`.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "invariants/ghost.h"
#include "invariants/view.h"
#include "raft/base/fingerprint.h"

namespace harness {

// A value.
class ViolationFilter {
 public:
  using Found = std::optional<invariants::Violation>;

  ViolationFilter() = default;
  // `ignored` has names of invariants, and signatures. It includes `followed`.
  explicit ViolationFilter(std::vector<std::string> ignored,
                           std::vector<std::string> followed = {});

  bool Ignores(std::string_view name) const;
  // Returns `found`, unless it is ignored or may follow from a known bug.
  Found Pass(Found found);
  // The same for the first violation of `step`. If that one is dropped, checks
  // the other invariants, and adds the step to `ghost`.
  Found PassStep(Found first, const invariants::Step& step,
                 invariants::Ghost& ghost);
  // Records a violation that is known, or that may follow from a known one.
  void SkipKnown(std::string_view invariant, std::string_view signature);
  // True if the run cannot continue after a dropped violation.
  bool ended() const { return ended_; }
  bool following() const { return following_; }

  void AddStateTo(raft::Fingerprint& hash) const;
  friend bool operator==(const ViolationFilter&,
                         const ViolationFilter&) = default;

 private:
  bool MayCause(std::string_view invariant) const;
  Found PassFollowing(invariants::Violation found);

  std::shared_ptr<const std::vector<std::string>> ignored_;  // Null: none.
  std::vector<std::string> known_;  // Invariants, without repeats.
  std::shared_ptr<const std::vector<std::string>> followed_;  // Null: none.
  const std::string* cause_ = nullptr;  // The one of `followed_` that occurred.
  bool following_ = false;
  bool ended_ = false;
};

}  // namespace harness
