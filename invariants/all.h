// The table of invariants. To add one: write it in its own file, declare it
// in checks.h, and add a row in all.cc.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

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

// Which implementations an invariant holds for (docs/subject-protocol.md).
enum class Level : uint8_t {
  kBlackBox,  // Any replicated state machine; judged by its events alone.
  kProtocol,  // Any Raft implementation that reports its log.
  kOptional,  // Most of those; a subject is checked only on request.
  kLibrary,   // This library only, or it needs facts that subjects lack.
};

struct Invariant {
  std::string_view name;
  std::string_view claim;
  std::optional<Violation> (*check)(const Step& step, const Ghost& ghost);
  // In a step with none of these `check` neither falls nor throws, whatever
  // the library did. In doubt: on::kEveryStep.
  Occasions occasions;
  Topic topic = Topic::kGeneral;
  Level level = Level::kLibrary;
};

std::span<const Invariant> All();

// Checks those that the step gives occasion to, in order; when all hold,
// remembers the step. Costs the size of the change, not of the log. What is
// thrown meanwhile is a fall of no_panic.
std::optional<Violation> CheckAll(const Step& step, Ghost& ghost);

// Does the same as CheckAll for any table, which must outlive it.
class Checker {
 public:
  explicit Checker(std::span<const Invariant> table);
  std::optional<Violation> Check(const Step& step, Ghost& ghost) const;

 private:
  // Up to 64 consecutive rows.
  struct Block {
    const Invariant* first = nullptr;
    // For each byte of a set of occasions and each value of that byte, a bit
    // for every row that waits for one of those occasions.
    std::array<std::array<uint64_t, 256>, sizeof(Occasions)> rows_by_byte = {};
  };
  std::vector<Block> blocks_;
};

// What Audit falls as: a bug of the table, beside that of the library.
inline constexpr std::string_view kOverlooked = "overlooked";

// Checks those that CheckAll is about to pass over. If none falls, its verdict
// is that of asking them all.
std::optional<Violation> Audit(const Step& step, const Ghost& ghost,
                               std::span<const Invariant> table = All());

}  // namespace invariants
