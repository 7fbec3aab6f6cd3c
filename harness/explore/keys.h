// Keys: what stands for a state in the set of those that were seen.
#pragma once

#include "harness/explore/model.h"
#include "harness/explore/parts.h"
#include "harness/explore/state.h"
#include "harness/explore/state_set.h"

namespace harness {

// The key of a state is the sum of its parts' keys and of one for what was used
// of the budgets; of all its renamings, the least. One per thread.
class Keys {
 public:
  explicit Keys(const Parts& parts)
      : parts_(parts), width_(parts.renamings().size()) {}

  StateKey Of(const State& state);
  // How many renamings leave the last state that was asked for as it is.
  uint32_t same() const { return same_; }

 private:
  template <size_t kAtOnce>
  StateKey Least(const State& state);

  const Parts& parts_;
  size_t width_;  // How many renamings there are.
  uint32_t same_ = 1;
};

}  // namespace harness
