// Hopes: whether etcd's store can still become what some answers say of it.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "invariants/linearizability/etcd/etcd_facts.h"
#include "invariants/linearizability/model.h"

namespace lin::etcd {

class Hopes {
 public:
  // The values must outlive it. REQUIRES: operations of the model etcd.
  Hopes(const Values& values, std::span<const Operation> operations);

  // False if an operation that is not `placed` yet cannot follow any more: its
  // revision is over, or what it found has been replaced.
  bool AreLeft(const State& state, const std::vector<bool>& placed) const;

 private:
  const Values& values_;
  const std::vector<std::optional<Facts>> facts_;  // By operation.
};

}  // namespace lin::etcd
