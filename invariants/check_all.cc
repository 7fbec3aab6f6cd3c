// Selects the rows of the table in all.cc that a step could violate, and checks
// them.
#include <fmt/format.h>

#include <bit>
#include <cstddef>
#include <exception>
#include <string>

#include "invariants/all.h"
#include "invariants/keys/message_key.h"
#include "raft/base/inlining.h"

namespace invariants {
namespace {

constexpr size_t kRowsPerBlock = 64;

Violation Overlooked(const Invariant& invariant, std::string_view evidence,
                     std::string_view key) {
  return {std::string(kOverlooked),
          fmt::format("{} is violated in a step that its row in the invariant "
                      "table does not select: {}",
                      invariant.name, evidence),
          fmt::format("{}.{}", invariant.name, key)};
}

}  // namespace

Checker::Checker(std::span<const Invariant> table) {
  for (size_t row = 0; row < table.size(); ++row) {
    if (row % kRowsPerBlock == 0) blocks_.emplace_back().first = &table[row];
    const uint64_t bit = uint64_t{1} << row % kRowsPerBlock;
    Occasions occasions = table[row].occasions;
    for (auto& by_value : blocks_.back().rows_by_byte) {
      for (size_t value = 0; value < by_value.size(); ++value) {
        if ((occasions & value) != 0) by_value[value] |= bit;
      }
      occasions >>= 8;
    }
  }
}

RAFT_INLINE std::optional<Violation> Checker::Check(const Step& step,
                                                    Ghost& ghost) const {
  const Invariant* current = nullptr;
  try {
    // A wiped node is a new node, so there is nothing to compare it with.
    const Occasions occasions = step.wiped ? 0 : OccasionsOf(step);
    for (const Block& block : blocks_) {
      uint64_t rows = 0;
      for (size_t byte = 0; byte < sizeof(Occasions); ++byte) {
        rows |= block.rows_by_byte[byte][occasions >> 8 * byte & 0xff];
      }
      for (; rows != 0; rows &= rows - 1) {
        current = block.first + std::countr_zero(rows);
        if (auto violation = current->check(step, ghost)) return violation;
      }
    }
    current = nullptr;
    Remember(step, ghost);
  } catch (const std::exception& thrown) {
    // The views of a step call into the node, which may throw.
    return Violation{
        "no_panic",
        fmt::format(
            "node {}: {} (exception in {})", step.node, thrown.what(),
            current == nullptr ? "the ghost state update" : current->name),
        KeyOfMessage(thrown.what())};
  }
  return std::nullopt;
}

RAFT_INLINE std::optional<Violation> CheckAll(const Step& step, Ghost& ghost) {
  static const Checker checker(All());
  return checker.Check(step, ghost);
}

std::optional<Violation> Audit(const Step& step, const Ghost& ghost,
                               std::span<const Invariant> table) {
  if (step.wiped) return std::nullopt;
  const Occasions occasions = OccasionsOf(step);
  for (const Invariant& invariant : table) {
    if ((invariant.occasions & occasions) != 0) continue;
    try {
      if (const auto violation = invariant.check(step, ghost)) {
        return Overlooked(invariant, violation->evidence, violation->key);
      }
    } catch (const std::exception& thrown) {
      return Overlooked(invariant, thrown.what(), KeyOfMessage(thrown.what()));
    }
  }
  return std::nullopt;
}

}  // namespace invariants
