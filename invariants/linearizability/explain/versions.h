// Versions of a register that others write, too, so that nobody can say how
// often.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "invariants/linearizability/finding.h"
#include "invariants/linearizability/model.h"

namespace lin {

// A versioned register whose version may be greater than the operations make
// it. What others do to it is a deletion.
const Model& VersionsAmongOthers();

class VersionCounts {
 public:
  // Both must outlive it. REQUIRES: the part is of a versioned register.
  VersionCounts(const History& history, Part part);

  // Whether there were fewer writes than versions, up to one that a member was
  // told, or between those of two. `members` are positions in the part.
  bool CountTooFar(std::span<const uint32_t> members) const;

 private:
  const Operation& At(uint32_t position) const {
    return history_.operations[part_[position]];
  }
  Value VersionAt(uint32_t position) const;

  const History& history_;
  const Part part_;
  // When what makes versions was called, and when it returned, each sorted.
  std::vector<Time> calls_;
  std::vector<Time> returns_;
};

}  // namespace lin
