// Names for the faults and requests of a backend.
//
// An Action packs them into its numbers, which traces and fuzz inputs store. A
// backend's ActionTable is the only place that knows how. To add a fault, add a
// row there and a case in the backend's handler, and run ci/refresh.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/named/option_names.h"
#include "raft/base/error.h"

namespace harness {

// One digit of a field of an Action.
struct Parameter {
  std::string_view name;  // With its unit, as in `after_bytes`.
  uint64_t Action::* field = nullptr;
  uint64_t stride = 1;
  uint64_t count = 0;  // The number of digits. 0: it is the field's highest.
  // A digit stands for a choice, for one of `values`, or else for `first` more.
  uint64_t first = 0;
  std::span<const std::string_view> choices = {};
  std::span<const uint64_t> values = {};  // `count` of them.

  constexpr uint64_t DigitIn(const Action& action) const {
    const uint64_t digits = action.*field / stride;
    return count == 0 ? digits : digits % count;
  }
  // The value in `action`. Of a choice, that is its position.
  constexpr uint64_t operator()(const Action& action) const {
    return values.empty() ? first + DigitIn(action) : values[DigitIn(action)];
  }
};

inline constexpr Parameter kNodeParameter = {"node", &Action::node};

// Returns `action` with these digits added.
Action WithDigits(Action action,
                  std::initializer_list<std::pair<Parameter, uint64_t>> digits);

struct NamedAction {
  std::string_view name;
  Verb verb = Verb::kFail;
  // Selects the row. Nothing: the verb alone does.
  std::optional<uint64_t> option = std::nullopt;
  std::vector<Parameter> parameters = {};
  std::string_view sentence = {};
};

struct ActionTable {
  std::string_view backend;  // As a heading of the manual.
  std::vector<NamedAction> rows;
  OptionNames option_names = {};  // For the actions that have no row.
  // Returns the `option` of the action's row.
  uint64_t (*row_option)(const Action& action) = [](const Action& action) {
    return action.option;
  };

  // Null unless a row has the action, and its parameters are in range.
  const NamedAction* Find(const Action& action) const;
};

// `reset_connection stream=appends after_bytes=1400`, or else Describe(action)
// with a name for its option. Digits without an effect follow `unused=`.
std::string Describe(const Action& action, const ActionTable& table);
// The reverse, which also accepts all that ParseAction(text) does. kBadBytes.
raft::Result<Action> ParseAction(std::string_view text,
                                 const ActionTable& table);
// An action with the same effect.
Action WithoutUnused(const Action& action, const ActionTable& table);

// The parameters and their values, as in `ticks=1|2|3 file=0..7 node=N`.
std::string Synopsis(const NamedAction& row);

}  // namespace harness
