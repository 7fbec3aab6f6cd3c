#include "harness/lin/calls/outcomes.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <utility>

namespace harness {
namespace {

// Folded words, between spaces.
constexpr auto kOutcomeWords =
    std::to_array<std::pair<OutcomeWord, std::string_view>>({
        {OutcomeWord::kInvoke,
         " invoke call invocation invoked start begin request req inv "},
        {OutcomeWord::kOk,
         " ok return success succeeded successful done complete completed "
         "completion response end finish finished returned reply resp ret ack "
         "acked stored acquired released "},
        {OutcomeWord::kFail, " fail failed "},
        {OutcomeWord::kUnknown,
         " info unknown timeout timedout error err maybe errmaybe errtimeout "
         "indeterminate ambiguous pending deadlineexceeded "
         "contextdeadlineexceeded "},
        {OutcomeWord::kAbsent,
         " absent notfound keynotfound errnotfound errkeynotfound nokey "
         "errnokey nosuchkey keydoesnotexist keynotexist redisnil "},
        {OutcomeWord::kMismatch,
         " mismatch errversion versionmismatch wrongversion badversion "},
    });

constexpr auto kIsPunctuation = [] {
  std::array<bool, 256> table = {};
  for (const unsigned char c : std::string_view(" _-:.<>()")) table[c] = true;
  return table;
}();

bool ContainsAny(std::string_view folded,
                 std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(
      parts, [&](std::string_view part) { return folded.contains(part); });
}

}  // namespace

bool ListHas(std::string_view list, std::string_view folded) {
  if (folded.empty() || folded.front() == ' ' || folded.back() == ' ') {
    return false;
  }
  for (size_t at = list.find(folded); at != std::string_view::npos;
       at = list.find(folded, at + 1)) {
    if (list[at - 1] == ' ' && list[at + folded.size()] == ' ') {
      return !folded.contains(' ');
    }
  }
  return false;
}

std::string Folded(std::string_view word) {
  std::string folded(word);
  // NOLINTNEXTLINE(misc-const-correctness): the loop writes through it.
  char* end = folded.data();
  for (const char c : word) {
    if (!kIsPunctuation[static_cast<unsigned char>(c)]) {
      *end++ = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
  }
  folded.resize(static_cast<size_t>(end - folded.data()));
  return folded;
}

std::string SpellingOf(const Datum& datum, const lin::Values& values) {
  return datum.kind == Datum::Kind::kValue ? values.Text(datum.value)
                                           : std::string(datum.Word());
}

std::optional<OutcomeWord> FindOutcome(std::string_view word) {
  if (word == "invoke") return OutcomeWord::kInvoke;
  if (word == "ok") return OutcomeWord::kOk;
  constexpr size_t kWordBytesMax = 32;
  if (word.empty() || word.size() > kWordBytesMax) return std::nullopt;
  const std::string folded = Folded(word);
  for (const auto& [outcome, words] : kOutcomeWords) {
    if (ListHas(words, folded)) return outcome;
  }
  return std::nullopt;
}

std::optional<OutcomeWord> FindOutcomeInMessage(std::string_view text) {
  constexpr size_t kMessageBytesMax = 400;
  if (const auto outcome = FindOutcome(text)) return outcome;
  constexpr size_t kMessageBytesMin = 6;
  if (text.size() < kMessageBytesMin || text.size() > kMessageBytesMax) {
    return std::nullopt;
  }
  const std::string folded = Folded(text);
  for (const std::string_view word :
       {"timeout", "timedout", "error", "exception", "failed", "refused",
        "deadline", "unavailable", "connectionreset", "brokenpipe"}) {
    if (folded.contains(word) && folded != "noerror")
      return OutcomeWord::kUnknown;
  }
  return std::nullopt;
}

bool ReportsAbsence(std::string_view message) {
  const std::string folded = Folded(message);
  if (ListHas(" 404 404notfound enoent nonode nonodeexception missing empty "
              "errempty queueempty emptyqueue queueisempty doesnotexist "
              "notexist errnotexist notfounderror notfoundexception "
              "recordnotfound itemnotfound entrynotfound valuenotfound ",
              folded)) {
    return true;
  }
  // A leader or a host may be "not found", too.
  const bool names_key =
      folded.starts_with("key") && !folded.starts_with("keyspace") &&
      (folded.ends_with("notfound") || folded.ends_with("notexist") ||
       folded.starts_with("keyerror"));
  return names_key ||
         ContainsAny(folded, {"keynotfound", "nosuchkey", "keydoesnotexist",
                              "norowsinresult"});
}

bool MayReportAbsence(std::string_view message) {
  const std::string folded = Folded(message);
  return ContainsAny(folded,
                     {"found", "notexist", "n'texist", "nonexist", "nosuch",
                      "miss", "absent", "norow", "nodoc", "norecord", "noentry",
                      "novalue", "nodata", "noresult", "notpresent", "notset",
                      "unknownkey", "empty"}) &&
         !ContainsAny(folded, {"leader", "host", "peer", "route", "session",
                               "quorum", "mission"});
}

bool ReportsNoError(std::string_view message) {
  // Go's `%s` of a nil error, the nulls of PostgreSQL and Excel, pandas's 0.
  return message == "0.0" ||
         ListHas(
             " noerror 200 200ok 201 204 [] '' %!snil \\n #n/a "
             "statuscodeok statusok ",
             Folded(message));
}

bool SuggestsFailure(std::string_view text) {
  constexpr size_t kMessageBytesMax = 400;
  if (text.empty() || text.size() > kMessageBytesMax) return false;
  const std::string folded = Folded(text);
  // A log level.
  if (folded == "info") return false;
  if (FindOutcomeInMessage(text) > OutcomeWord::kOk) return true;
  const bool is_error_code = text.starts_with("ERR ") ||
                             text.starts_with("ERR_") ||
                             (text.starts_with("Err") && text.size() > 3 &&
                              text[3] >= 'A' && text[3] <= 'Z');
  return is_error_code ||
         ListHas(
             " eof busy denied rejected conflict aborted canceled "
             "cancelled failure ",
             folded) ||
         ContainsAny(folded, {"notleader", "noleader", "wrongleader",
                              "noquorum", "contextcanceled"});
}

std::optional<OutcomeWord> GivenOutcome(const Datum& datum,
                                        const lin::Values& values,
                                        const Rules& rules) {
  if (rules.types.empty() && rules.absent.empty()) return std::nullopt;
  const std::string spelling = SpellingOf(datum, values);
  for (const std::string& word : {spelling, ":" + spelling}) {
    const auto given = rules.types.find(word);
    if (given != rules.types.end()) return FindOutcome(given->second);
    // A number or a null that means "absent" is a value, and never an error.
    if (std::ranges::find(rules.absent, word) != rules.absent.end() &&
        datum.kind != Datum::Kind::kValue && !IsNullWord(datum) &&
        word.find_first_not_of("-0123456789") != std::string::npos) {
      return OutcomeWord::kAbsent;
    }
  }
  return std::nullopt;
}

std::optional<OutcomeWord> OutcomeOf(const Datum& datum,
                                     const lin::Values& values,
                                     const Rules& rules) {
  const auto given = GivenOutcome(datum, values, rules);
  return given ? given : FindOutcome(datum.Word());
}

std::optional<bool> FlagOf(std::string_view spelling) {
  if (spelling.starts_with('-') || spelling.contains('.')) return std::nullopt;
  const std::string word = Folded(spelling);
  if (ListHas(" true yes y t 1 ", word)) return true;
  if (ListHas(" false no n f 0 ", word)) return false;
  return std::nullopt;
}

bool IsNullWord(const Datum& datum) {
  if (IsBlank(datum)) return true;
  constexpr size_t kWordBytesMax = 12;
  if (datum.kind == Datum::Kind::kValue || datum.text.size() > kWordBytesMax) {
    return false;
  }
  const std::string word = Folded(datum.text);
  return word.empty() || word == "undefined" ||
         (word[0] == 'n' &&
          ListHas(" nil null none nan na n/a nat nullptr ", word));
}

bool IsAbsentWord(std::string_view word) {
  return FindOutcome(word) == OutcomeWord::kAbsent ||
         ListHas(" nil null none missing empty undefined ", Folded(word));
}

}  // namespace harness
