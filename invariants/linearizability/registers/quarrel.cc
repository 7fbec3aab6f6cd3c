#include "invariants/linearizability/registers/quarrel.h"

#include <algorithm>
#include <utility>

namespace lin {
namespace {

using Type = RegisterOperation::Type;
using Event = Needs::Event;

constexpr size_t kMost = 40;

// A time in which the register must have held a value.
struct Reign {
  uint32_t first = 0;
  uint32_t last = 0;
  Value value = kNil;
  // What came before it ended where this one began; else there was time for
  // anything in between.
  bool follows = false;
};

std::vector<Reign> ReignsOf(const RegisterPart& part,
                            const std::vector<Event>& how) {
  std::vector<Reign> reigns;
  for (const Event& event : how) {
    const RegisterOperation& operation = part.operations[event.operation];
    const bool needs = event.is_asked && operation.type != Type::kWrite;
    if (needs) {
      // The initial value was there at first.
      if (reigns.empty()) reigns.push_back({.follows = true});
      reigns.back().last = event.slot;
    }
    if (operation.mutates()) {
      reigns.push_back({event.slot, event.slot, operation.to, needs});
    }
  }
  return reigns;
}

// True if the operation can have been so in one of these times or beside them.
bool Fits(const RegisterOperation& operation, const Slots& when,
          const std::vector<Reign>& reigns) {
  if (when.last >= reigns.back().last) return true;
  for (size_t i = 0; i < reigns.size(); ++i) {
    const Reign& reign = reigns[i];
    if (!reign.follows && when.first <= reign.first &&
        (i == 0 || when.last >= reigns[i - 1].last)) {
      return true;
    }
    if (when.first > reign.last || when.last < reign.first) continue;
    switch (operation.type) {
      case Type::kRead:
        if (operation.from == reign.value) return true;
        break;
      case Type::kNot:
        if (operation.from != reign.value) return true;
        break;
      case Type::kWrite:
        if (operation.to == reign.value) return true;
        break;
      case Type::kMove:
        break;
    }
  }
  return false;
}

// Somebody for whom there is no place: of all the last to be called, as most
// must come before him; and if he can be, one who had returned before the first
// of the quarrel was called, and cannot give way by coming after that. kNoOne
// if there is nobody.
uint32_t FindLiar(const RegisterPart& part, const Needs& needs,
                  const std::vector<uint32_t>& quarrel,
                  const std::vector<Event>& how) {
  const std::vector<Reign> reigns = ReignsOf(part, how);
  if (reigns.empty()) return kNoOne;
  uint32_t second = kNoOne;
  for (size_t i = needs.size(); i-- > 0;) {
    const auto operation = static_cast<uint32_t>(i);
    const Slots& when = needs.When(operation);
    if (when.first >= reigns.back().last) continue;
    if (needs.IsOpen(operation)) continue;
    // Who was called before that can have been so before that.
    if (when.first < reigns.front().first) break;
    if (Fits(part.operations[i], when, reigns)) continue;
    if (std::find(quarrel.begin(), quarrel.end(), operation) != quarrel.end()) {
      continue;
    }
    if (when.last < needs.When(quarrel.front()).first) return operation;
    if (second == kNoOne) second = operation;
  }
  return second;
}

// Somebody who served as if he had written, and needs what he replaced.
uint32_t FindMover(const RegisterPart& part, const std::vector<Event>& how) {
  for (size_t i = how.size(); i-- > 0;) {
    if (how[i].is_asked) continue;
    if (part.operations[how[i].operation].type == Type::kMove) {
      return how[i].operation;
    }
  }
  return kNoOne;
}

}  // namespace

std::optional<std::vector<uint32_t>> FindQuarrel(const RegisterPart& part,
                                                 uint32_t first, Needs& needs) {
  std::vector<uint32_t> quarrel = {first};
  std::vector<Event> how;
  while (quarrel.size() < kMost) {
    const Needs::Answer answer = needs.Ask(quarrel, how);
    if (answer == Needs::Answer::kUnknown) return std::nullopt;
    if (answer == Needs::Answer::kNo) {
      Settle(quarrel, needs);
      return quarrel;
    }
    uint32_t next = FindLiar(part, needs, quarrel, how);
    if (next == kNoOne) next = FindMover(part, how);
    if (next == kNoOne) return std::nullopt;
    quarrel.push_back(next);
  }
  return std::nullopt;
}

void Settle(std::vector<uint32_t>& quarrel, Needs& needs) {
  std::vector<Event> how;
  for (size_t i = 0; i < quarrel.size();) {
    std::vector<uint32_t> rest = quarrel;
    rest.erase(rest.begin() + static_cast<ptrdiff_t>(i));
    if (needs.Ask(rest, how) == Needs::Answer::kNo) {
      quarrel = std::move(rest);
    } else {
      ++i;
    }
  }
  std::sort(quarrel.begin(), quarrel.end());
}

}  // namespace lin
