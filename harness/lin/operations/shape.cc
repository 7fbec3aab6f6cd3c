#include "harness/lin/operations/shape.h"

#include "harness/lin/formats/collections.h"

namespace harness {
namespace {

using Pair = std::pair<lin::Value, lin::Value>;

constexpr std::string_view kTuple = "#jepsen.independent.Tuple";

// The parts of `[k old new]`.
struct Swap {
  lin::Value key;
  lin::Value expected;
  lin::Value fresh;
};

std::optional<Swap> SwapOf(const lin::Values& values, lin::Value value) {
  if (!lin::Values::IsList(value) || !values.MarkOf(value).empty()) {
    return std::nullopt;
  }
  const std::vector<lin::Value> parts = values.Elements(value);
  if (parts.size() != 3) return std::nullopt;
  return Swap{parts[0], parts[1], parts[2]};
}

// Whether it is a list of lists, as the parts of a transaction are.
bool IsTransaction(const lin::Values& values, lin::Value value) {
  if (lin::Values::IsName(value)) {
    return !values.IsText(value) && values.NameOf(value) == "[]";
  }
  if (!lin::Values::IsList(value)) return false;
  for (const lin::Value deed : values.Elements(value)) {
    if (!lin::Values::IsList(deed)) return false;
  }
  return true;
}

// The key in a value; nothing if it can have none.
std::optional<lin::Value> KeyIn(const lin::Values& values, Function function,
                                lin::Value value) {
  const auto pair = PairOf(values, value);
  if (pair && values.MarkOf(value) == kTuple) return pair->first;
  if (function == Function::kCompareAndSet) {
    if (const auto swap = SwapOf(values, value)) return swap->key;
    if (!pair || !PairOf(values, pair->second)) return std::nullopt;
  }
  // A transaction of two deeds is a pair, too.
  if (!pair || (function == Function::kTransaction &&
                !IsTransaction(values, pair->second))) {
    return std::nullopt;
  }
  return pair->first;
}

// The output of an update need not repeat the key.
bool HasOwnResult(Function function, const Call& call) {
  return call.has_output && !Asks(function) &&
         function != Function::kTransaction;
}

lin::Value WithoutKey(lin::Values& values, lin::Value value) {
  if (const auto pair = PairOf(values, value)) return pair->second;
  const auto swap = SwapOf(values, value);
  return values.Append(values.Append(lin::kNil, swap->expected), swap->fresh);
}

}  // namespace

std::optional<Pair> PairOf(const lin::Values& values, lin::Value value) {
  if (!lin::Values::IsList(value)) return std::nullopt;
  const auto [rest, second] = values.Parts(value);
  if (!lin::Values::IsList(rest)) return std::nullopt;
  const auto [nothing, first] = values.Parts(rest);
  if (nothing != lin::kNil) return std::nullopt;
  const std::string_view mark = values.MarkOf(value);
  if (mark.empty()) return Pair(first, second);
  if (mark != kTuple) return std::nullopt;
  const auto key = Get(values, second, "key");
  const auto inner = Get(values, second, "value");
  if (key && inner) return Pair(*key, *inner);
  return PairOf(values, second);
}

std::optional<Pair> BothOf(lin::Values& values, lin::Value value) {
  return values.IsText(value) ? PairInText(values, value)
                              : PairOf(values, value);
}

Keys FindKeys(const CallLog& log, bool& has_pairs) {
  if (!log.echoes || log.calls.empty()) return Keys::kNone;
  const lin::Values& values = log.values;
  bool all = true;
  bool tagged = false;
  for (const Call& call : log.calls) {
    const Function function = log.MeaningOf(call);
    const auto asked = KeyIn(values, function, call.argument);
    has_pairs |= asked.has_value() && function != Function::kTransaction;
    tagged |= values.MarkOf(call.argument) == kTuple ||
              values.MarkOf(call.result) == kTuple;
    all &= asked.has_value() && call.key == lin::kUnseen;
    if (!all || call.ended != Ended::kOk || call.result == lin::kUnseen ||
        HasOwnResult(function, call)) {
      continue;
    }
    all &= KeyIn(values, function, call.result) == asked;
  }
  return all ? Keys::kAll : tagged ? Keys::kTagged : Keys::kNone;
}

bool TakeKey(lin::Values& values, Function function, Keys keys, Call& call) {
  const bool is_tagged = values.MarkOf(call.argument) == kTuple ||
                         values.MarkOf(call.result) == kTuple;
  if (keys == Keys::kTagged && !is_tagged) return true;
  const auto asked = KeyIn(values, function, call.argument);
  const auto told = KeyIn(values, function, call.result);
  // Some say only afterwards what a read was about.
  const bool asks = call.argument != lin::kNil && call.argument != lin::kUnseen;
  const auto key = asked || asks ? asked : told;
  if (!key) {
    const bool says_nothing =
        call.ended == Ended::kFailed ||
        (function == Function::kRead &&
         (call.ended != Ended::kOk || call.result == lin::kUnseen));
    return !asks && says_nothing;
  }
  call.key = *key;
  if (asked) call.argument = WithoutKey(values, call.argument);
  if (told == key) {
    call.result = WithoutKey(values, call.result);
    return true;
  }
  // What failed may tell anything.
  return call.ended != Ended::kOk || call.result == lin::kNil ||
         HasOwnResult(function, call) || call.result == lin::kUnseen;
}

bool AreVersioned(const CallLog& log, Keys keys) {
  if (!log.echoes || log.calls.empty()) return false;
  bool tells = keys != Keys::kNone;
  for (const Call& call : log.calls) {
    const auto asked = PairOf(log.values, call.argument);
    if (!asked || asked->first != lin::kNil) return false;
    if (log.MeaningOf(call) == Function::kCompareAndSet &&
        !PairOf(log.values, asked->second)) {
      return false;
    }
    const auto told = PairOf(log.values, call.result);
    tells |= told && told->first != lin::kNil;
  }
  return tells;
}

}  // namespace harness
