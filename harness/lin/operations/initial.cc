#include "harness/lin/operations/initial.h"

#include "harness/lin/calls/outcomes.h"
#include "harness/lin/formats/edn_parser.h"
#include "harness/lin/formats/json_records.h"

namespace harness {
namespace {

// Whether the file has a value that is neither nil nor a text.
bool HasOthersThanTexts(const CallLog& log) {
  const auto is_other = [&](lin::Value value) {
    return value != lin::kUnseen && value != lin::kNil &&
           !log.values.IsText(value);
  };
  for (const Call& call : log.calls) {
    const bool has_version = call.expects_version || call.tells_existence;
    if (is_other(call.argument) || (!has_version && is_other(call.second)) ||
        is_other(call.result)) {
      return true;
    }
  }
  return false;
}

// As the values of the file are: a word where all are texts is one, too.
lin::Value Read(CallLog& log, const std::string& text) {
  const auto read = log.notation == Notation::kEdn
                        ? ParseEdn(text, log.values)
                        : ParseJson(text, log.values);
  const bool is_text = log.notation == Notation::kTexts || !read ||
                       (*read != lin::kNil && !log.values.IsText(*read) &&
                        !log.calls.empty() && !HasOthersThanTexts(log));
  return is_text ? log.values.Name(text) : *read;
}

}  // namespace

Initial Initial::Choose(CallLog& log, const Rules& rules) {
  Initial initial;
  for (const std::string& word : rules.absent) {
    // A word such as `null` may stand for a text, too.
    const lin::Value value = Read(log, word);
    initial.absent_.push_back(value);
    if (!lin::Values::IsInteger(value)) {
      initial.absent_.push_back(log.values.Name(word));
    }
  }
  const std::optional<std::string>& option = rules.initial;
  if (option && IsAbsentWord(*option) && Read(log, *option) != lin::kNil) {
    // A delete brings this value back.
    initial.absent_.push_back(Read(log, *option));
    if (log.empty_text_is_initial) initial.also_initial_ = log.values.Name("");
  } else if (option) {
    initial.initial_ = Read(log, *option);
  } else if (log.initial) {
    initial.initial_ = *log.initial;
  } else if (log.empty_text_is_initial) {
    initial.also_initial_ = log.values.Name("");
  }
  if (initial.initial_ != lin::kNil) {
    initial.nil_ = log.values.Literal("nil");
    initial.also_initial_ = initial.initial_;
    log.values.CallNil(log.values.Notation(initial.initial_));
  }
  return initial;
}

}  // namespace harness
