// Shape: what is in the values of events besides values.
//
// jepsen.independent runs many objects at once, and puts `[key value]` where
// one would have a value; some tests put `[version value]` there. A pair may
// also be just that, a value, so all of a file is looked at.
#pragma once

#include <optional>
#include <utility>

#include "harness/lin/calls/calls.h"

namespace harness {

// The model checker has Keys too; see record.h.
inline namespace parsed {

// How keys stand in values.
enum class Keys : uint8_t {
  kNone,
  kAll,     // Each value is a pair of a key and a value.
  kTagged,  // Those are that have the tag of jepsen.independent.
};

}  // namespace parsed

// By all calls. `has_pairs` becomes true if a value is a pair, taken apart or
// not.
Keys FindKeys(const CallLog& log, bool& has_pairs);

// Takes the key of a call out of its values. False if one is no such pair.
bool TakeKey(lin::Values& values, Function function, Keys keys, Call& call);

// Whether all values, without keys, are pairs of a version and a value:
// whoever calls knows no version, so that it is nil.
bool AreVersioned(const CallLog& log, Keys keys);

// The two elements of a list of two, or of a tuple of jepsen.independent;
// nothing if it is neither.
std::optional<std::pair<lin::Value, lin::Value>> PairOf(
    const lin::Values& values, lin::Value value);

// The same, and of a table's cell the two texts in it.
std::optional<std::pair<lin::Value, lin::Value>> BothOf(lin::Values& values,
                                                        lin::Value value);

}  // namespace harness
