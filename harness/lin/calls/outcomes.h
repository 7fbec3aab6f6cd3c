// The words with which files report how an operation ended.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/lin/formats/record.h"
#include "harness/lin/rules.h"

namespace harness {

enum class OutcomeWord : uint8_t {
  kInvoke,  // The event is a call.
  kOk,
  kFail,  // The operation had no effect.
  kUnknown,
  kAbsent,    // The key has no value.
  kMismatch,  // The expected value or version differed.
};

// `list` has a space before and after each word.
bool ListHas(std::string_view list, std::string_view folded);

// In small letters, without spaces and punctuation: `notfound` of `Not Found`.
std::string Folded(std::string_view word);

// The characters of a text or word, or the notation of a number or boolean.
std::string SpellingOf(const Datum& datum, const lin::Values& values);

// The built-in meaning of a word; case and punctuation do not matter.
std::optional<OutcomeWord> FindOutcome(std::string_view word);

// The same, and kUnknown for a message such as `connection refused`.
std::optional<OutcomeWord> FindOutcomeInMessage(std::string_view text);

// Whether an error message reports a missing key or an empty queue.
bool ReportsAbsence(std::string_view message);
// The same for a vague one, such as `user 7 does not exist`.
bool MayReportAbsence(std::string_view message);

// Whether the text of an error field means that there was no error.
bool ReportsNoError(std::string_view message);

// Whether a text may report a failure. It is too vague to give an outcome.
bool SuggestsFailure(std::string_view text);

// The meaning that --types or --absent gives to the datum.
std::optional<OutcomeWord> GivenOutcome(const Datum& datum,
                                        const lin::Values& values,
                                        const Rules& rules);

// The given meaning, or else the built-in one.
std::optional<OutcomeWord> OutcomeOf(const Datum& datum,
                                     const lin::Values& values,
                                     const Rules& rules);

// Of true, yes and 1, and of false, no and 0.
std::optional<bool> FlagOf(std::string_view spelling);
inline std::optional<bool> FlagOf(const Datum& datum,
                                  const lin::Values& values) {
  return FlagOf(SpellingOf(datum, values));
}

inline bool IsDigits(std::string_view text) {
  return text.find_first_not_of("-0123456789") == std::string_view::npos;
}

// Whether it is blank, or a language's word for nothing, such as `<nil>`.
bool IsNullWord(const Datum& datum);

// Whether a value looks like a word for "no value", such as `<empty>`.
bool IsAbsentWord(std::string_view word);

}  // namespace harness
