#include "harness/lin/operations/choose_model.h"

#include <initializer_list>
#include <string_view>

#include "harness/lin/calls/outcomes.h"

namespace harness {
namespace {

// Whether a read gave a number: of what is added to, that is the sum.
bool ReadsNumbers(const CallLog& log) {
  bool has_digits = false;
  for (const Call& call : log.calls) {
    if (call.ended != Ended::kOk) continue;
    // An add to a set returns at most whether the element was new.
    const bool reads = log.MeaningOf(call) == Function::kRead;
    if (!reads && (!call.has_output || call.result == call.argument)) continue;
    if (lin::Values::IsInteger(call.result) && (reads || call.result > 1)) {
      return true;
    }
    if (log.notation != Notation::kTexts || !log.values.IsText(call.result)) {
      continue;
    }
    const std::string_view text = log.values.NameOf(call.result);
    if (text.find_first_not_of("-0123456789") == std::string_view::npos) {
      has_digits |= !text.empty() && (reads || (text != "0" && text != "1"));
    } else if (reads) {
      return false;
    }
  }
  return has_digits;
}

bool HasKeys(const CallLog& log) {
  return !log.calls.empty() && log.calls[0].key != lin::kUnseen;
}

}  // namespace

lin::Verb VerbIn(const lin::Model& model, Function function) {
  using lin::Verb;
  switch (function) {
    case Function::kRead:
      return Verb::kRead;
    case Function::kWrite:
      return Verb::kWrite;
    case Function::kDelete:
      return Verb::kDelete;
    case Function::kCompareAndSet:
      return Verb::kCompareAndSet;
    case Function::kAppend:
      return Verb::kAppend;
    case Function::kEnqueue:
    case Function::kPush:
      return Verb::kEnqueue;
    case Function::kDequeue:
    case Function::kPop:
    case Function::kDeleteMin:
    case Function::kDrain:
      return Verb::kDequeue;
    case Function::kInsert:
    case Function::kAdd:
      return model.Knows(Verb::kEnqueue) ? Verb::kEnqueue : Verb::kAdd;
    case Function::kIncrement:
    case Function::kDecrement:
      return Verb::kAdd;
    case Function::kRemove:
      return model.Knows(Verb::kDelete) ? Verb::kDelete : Verb::kRemove;
    case Function::kContains:
      return Verb::kContains;
    case Function::kAcquire:
      return Verb::kAcquire;
    case Function::kRelease:
      return Verb::kRelease;
    case Function::kTransaction:
      return Verb::kTransaction;
  }
  return Verb::kRead;
}

static std::string InferModel(const CallLog& log, bool versions) {
  unsigned called = 0;
  for (const Call& call : log.calls) called |= BitOf(log.MeaningOf(call));
  const auto any = [&](std::initializer_list<Function> of) {
    for (const Function function : of) {
      if ((called & BitOf(function)) != 0) return true;
    }
    return false;
  };
  if (any({Function::kTransaction})) return "multi-register";
  if (any({Function::kAcquire, Function::kRelease})) return "mutex";
  // Some push into queues, too.
  if (any({Function::kDeleteMin})) return "priority-queue";
  if (any({Function::kEnqueue, Function::kDequeue})) return "queue";
  if (any({Function::kPush, Function::kPop})) return "stack";
  if (any({Function::kDrain})) return "queue";
  if (any({Function::kAppend})) return "list";
  if (any({Function::kWrite, Function::kCompareAndSet, Function::kDelete}) &&
      (any({Function::kIncrement, Function::kDecrement}) ||
       (any({Function::kAdd}) && ReadsNumbers(log)))) {
    return "extended-kv";
  }
  if (any({Function::kIncrement, Function::kDecrement})) return "counter";
  if (any({Function::kWrite, Function::kCompareAndSet})) {
    return versions ? "versioned-register" : HasKeys(log) ? "kv" : "register";
  }
  if (any({Function::kAdd, Function::kInsert, Function::kRemove,
           Function::kContains})) {
    const bool counts =
        any({Function::kAdd}) && !any({Function::kRemove, Function::kContains});
    return counts && ReadsNumbers(log) ? "counter" : "set";
  }
  return HasKeys(log) ? "kv" : "register";
}

std::string ChooseModel(CallLog& log, bool versions) {
  const std::string inferred = InferModel(log, versions);
  // Files call any store `kv`, so its functions select the variant.
  const bool is_variant =
      ListHas(" register kv list counter ", log.named_model) &&
      (inferred.ends_with("register") || inferred.ends_with("kv") ||
       inferred == "list" || inferred == "counter");
  if (!log.named_model.empty()) return is_variant ? inferred : log.named_model;
  log.guessed_stack = inferred == "stack";
  if (log.guessed_stack) log.guess = "pass --model stack or --model queue";
  if (log.guessed_stack && log.mentions_queue) {
    log.guessed_stack = false;
    log.Note("the file names a queue, so pop returns the oldest element");
    return "queue";
  }
  return inferred;
}

}  // namespace harness
