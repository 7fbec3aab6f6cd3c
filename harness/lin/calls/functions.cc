#include "harness/lin/calls/functions.h"

#include <array>
#include <string>
#include <utility>

#include "harness/lin/calls/outcomes.h"

namespace harness {

std::optional<Function> FindFunction(std::string_view name) {
  static constexpr auto kNames =
      std::to_array<std::pair<Function, std::string_view>>({
          {Function::kRead, " r read get load "},
          {Function::kWrite, " w write put set store "},
          {Function::kDelete, " del delete "},
          {Function::kCompareAndSet, " cas compareandset compareandswap "},
          {Function::kAppend, " append "},
          {Function::kEnqueue, " enq enqueue offer "},
          {Function::kDequeue, " deq dequeue poll "},
          {Function::kPush, " push "},
          {Function::kPop, " pop "},
          {Function::kInsert, " insert "},
          {Function::kDeleteMin, " deletemin removemin extractmin popmin "},
          {Function::kDrain, " drain "},
          {Function::kAdd, " add "},
          {Function::kRemove, " rm remove "},
          {Function::kContains, " has contains member "},
          {Function::kIncrement, " inc incr increment incrby "},
          {Function::kDecrement, " dec decr decrement decrby "},
          {Function::kAcquire, " acq acquire lock trylock tryacquire "},
          {Function::kRelease, " rel release unlock "},
          {Function::kTransaction, " txn transaction "},
      });
  std::string plain;
  for (const char c : name) {
    if (c == '-' || c == '_' || c == ':') continue;
    plain += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  for (const auto& [function, names] : kNames) {
    if (ListHas(names, plain)) return function;
  }
  return std::nullopt;
}

}  // namespace harness
