// Shrink: makes a conflict small, and keeps it one by itself.
#pragma once

#include <functional>

#include "invariants/linearizability/finding.h"
#include "invariants/linearizability/model.h"

namespace lin {

// What a hard conflict may take: a second or two.
inline constexpr uint64_t kShrinkSteps = 2'000'000;

// Replaces the conflict of a finding by a small one that clash.h calls one: few
// operations of which none can be left out, and which have no order whatever
// the others did. Of long histories of etcd, of lists and of transactions it is
// what the rules of etcd_clash.h, list_clash.h and one_key.h say, if they say
// something. Where none is found, the conflict stays as it is, and where some
// of it may not be needed, the finding says so. Returns how many steps that
// took; `steps_most` is about how many it may take, which only hard ones do.
// `between_keys` is called for each key of transactions, and may throw.
uint64_t Shrink(History& history, const Model& model, Part part,
                Finding& finding, uint64_t steps_most = kShrinkSteps,
                const std::function<void()>& between_keys = {});

}  // namespace lin
