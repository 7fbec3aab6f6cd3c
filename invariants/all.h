// The table of invariants. To add one: write it in its own file, and add a row
// in all.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "invariants/ghost.h"
#include "invariants/occasions.h"
#include "invariants/view.h"

namespace invariants {

// The section of docs/invariants.md that lists an invariant.
enum class Topic : uint8_t {
  kGeneral,
  kElections,
  kReplication,
  kCommitment,
  kApplying,
  kDurability,
  kMembership,
  kLeases,
  kTransfer,
  kClients,
};

struct Invariant {
  std::string_view name;
  std::string_view claim;
  std::optional<Violation> (*check)(const Step& step, const Ghost& ghost);
  // In a step with none of these `check` neither falls nor throws, whatever
  // the library did. In doubt: on::kEveryStep.
  Occasions occasions;
  Topic topic = Topic::kGeneral;
};

std::span<const Invariant> All();

// Checks those that the step gives occasion to, in order; when all hold,
// remembers the step. Costs the size of the change, not of the log. What is
// thrown meanwhile is a fall of no_panic.
std::optional<Violation> CheckAll(const Step& step, Ghost& ghost);

// What Audit falls as: a bug of the table, beside that of the library.
inline constexpr std::string_view kOverlooked = "overlooked";

// Checks those that CheckAll is about to pass over. If none falls, its verdict
// is that of asking them all.
std::optional<Violation> Audit(const Step& step, const Ghost& ghost,
                               std::span<const Invariant> table = All());

}  // namespace invariants
