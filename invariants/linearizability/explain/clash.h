// Clash: whether a few operations are in conflict, whatever the others did.
//
// That is so if they have no order even where every other operation that
// changes something may have taken effect or not, once, while it was open; a
// compare-and-set as a write, a dequeue as one of the same element; and every
// other operation that only sees something saw anything.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "invariants/linearizability/explain/others.h"
#include "invariants/linearizability/explain/placing.h"
#include "invariants/linearizability/explain/versions.h"
#include "invariants/linearizability/finding.h"
#include "invariants/linearizability/model.h"

namespace lin {

class Clash {
 public:
  // Of more than so many it mostly takes too long.
  static constexpr size_t kMembersMost = 64;

  // All must outlive it.
  Clash(History& history, const Model& model, Part part);

  // Whether it can tell anything about the model.
  static bool Knows(const Model& model);

  // From now on it is asked about some of these, positions in the part.
  void Within(std::span<const uint32_t> positions) {
    others_.Within(positions);
  }

  // How many steps a question may take, from now on.
  void SetPatience(uint64_t steps) { patience_ = steps; }

  // From now on versions are counted, too, where that takes longer: what is not
  // known to be a conflict is one that it gave up.
  void BeSure() {
    is_sure_ = true;
    others_.CountAll(is_short_ || is_versioned_);
  }

  // True if they are in conflict; false also if that takes too many steps.
  // REQUIRES: the positions are sorted.
  bool Is(std::span<const uint32_t> members);
  // After Is() was false: true if that took too many steps.
  bool gave_up() const { return gave_up_; }

  // After Is() was false: the members in an order in which they can have been,
  // if that is known.
  const std::vector<uint32_t>& order() const { return order_; }
  uint64_t steps() const { return steps_; }

 private:
  const Operation& At(uint32_t position) const {
    return history_.operations[part_[position]];
  }
  bool IsOfOne(std::span<const uint32_t> members, const Model& model,
               bool lazily);
  bool IsOfQueue(std::span<const uint32_t> members);
  template <typename Search>
  bool FindsNone(Search& search, std::span<const uint32_t> members);
  std::vector<Operation> TakeAll(std::span<const uint32_t> members) const;
  std::vector<const Offer*> AllOffers() const;
  bool IsOfVersions(std::span<const uint32_t> members, bool lazily);
  bool IsOfSet(std::span<const uint32_t> members);
  std::vector<Value> LatestAndFirst(std::span<const uint32_t> members,
                                    std::span<const Value> seen) const;
  bool IsOfElements(std::span<const uint32_t> members,
                    std::span<const Value> elements);
  std::vector<Value> ElementsOf(std::span<const uint32_t> members) const;

  History& history_;
  const Model& model_;
  const Part part_;
  const bool is_versioned_;
  const bool is_register_;  // With versions or without.
  const bool is_short_;     // All orders can be tried.
  bool is_sure_ = false;
  Others others_;
  std::vector<uint32_t> order_;
  std::optional<VersionCounts> versions_;  // Of a versioned register.
  std::vector<Value> last_elements_;  // Of a set, those that were in conflict.
  uint64_t patience_ = 4000;
  bool gave_up_ = false;
  uint64_t steps_ = 0;
};

}  // namespace lin
