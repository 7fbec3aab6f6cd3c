// Values that several notations have: numbers, maps and sets.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "invariants/linearizability/values.h"

namespace harness {

// Of digits, with a sign or without, of any number: 5, -5 and +05 are what they
// seem.
lin::Value IntegerOf(lin::Values& values, std::string_view digits);

// The integer that a text spells; any other value stays.
lin::Value NumberInText(lin::Values& values, lin::Value value);

// A number with a point or an exponent, which is no integer, whatever it is:
// 5.0 is not 5.
lin::Value FloatOf(lin::Values& values, double number);

// Of `-1/2`: 2/4 is the same, and 4/2 is 2.
lin::Value RatioOf(lin::Values& values, std::string_view notation);

// [1 2 3]; the empty one is not nil.
lin::Value ListOf(lin::Values& values, std::span<const lin::Value> elements);

// Of names and values by turns, in any order; nothing if a name comes twice.
std::optional<lin::Value> MapOf(lin::Values& values,
                                std::span<const lin::Value> elements);

// Nothing if an element comes twice.
std::optional<lin::Value> SetOf(lin::Values& values,
                                std::vector<lin::Value> elements);

// Of a table's cell, `[1, 2]` or `{1 2}`, the list of the texts in it; of any
// other that of itself.
lin::Value ListInText(lin::Values& values, lin::Value text);

// Of a table's cell, `[1 2]` or `(1, 2)`, the two texts in it; nothing if it is
// none of these.
std::optional<std::pair<lin::Value, lin::Value>> PairInText(lin::Values& values,
                                                            lin::Value text);

// A mark, and then names and values by turns; empty if it is no map.
std::vector<lin::Value> MembersOf(const lin::Values& values, lin::Value map);

// Without a keyword's colon; `?` if it is no text or word.
std::string_view MemberName(const lin::Values& values, lin::Value name);

// The value of that name in a map; nothing if it is none, or has no such name.
std::optional<lin::Value> Get(const lin::Values& values, lin::Value map,
                              std::string_view name);

}  // namespace harness
