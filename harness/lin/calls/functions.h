// Functions: what clients call, by all the names that files have for it.
#pragma once

#include <optional>
#include <string_view>

namespace harness {

enum class Function : unsigned char {
  kRead,
  kWrite,
  kDelete,
  kCompareAndSet,
  kAppend,
  kEnqueue,
  kDequeue,
  kPush,
  kPop,
  kInsert,  // Into a priority queue, or a set.
  kDeleteMin,
  kDrain,
  kAdd,     // To a set, or a counter.
  kRemove,  // From a set, or a key and its value.
  kContains,
  kIncrement,
  kDecrement,
  kAcquire,
  kRelease,
  kTransaction,
};
inline constexpr int kFunctions = static_cast<int>(Function::kTransaction) + 1;

// Case, `-`, `_` and a colon in front do not matter. Nothing if nobody knows
// it.
std::optional<Function> FindFunction(std::string_view name);

// A bit for each.
constexpr unsigned BitOf(Function function) {
  return 1u << static_cast<int>(function);
}

inline constexpr unsigned kAsk =
    BitOf(Function::kRead) | BitOf(Function::kContains) |
    BitOf(Function::kDequeue) | BitOf(Function::kPop) |
    BitOf(Function::kDeleteMin) | BitOf(Function::kDrain);

// Whether it asks for what is there: what it gives back is all that it says.
constexpr bool Asks(Function function) { return (kAsk & BitOf(function)) != 0; }

constexpr bool MayCount(std::optional<Function> function) {
  return function == Function::kIncrement || function == Function::kDecrement ||
         function == Function::kAdd;
}

}  // namespace harness
