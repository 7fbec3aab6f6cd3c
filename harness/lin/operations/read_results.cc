#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string>

#include "harness/lin/calls/outcomes.h"
#include "harness/lin/formats/collections.h"
#include "harness/lin/formats/unicode.h"
#include "harness/lin/operations/results.h"

namespace harness {
namespace {

// What the completed calls of one reading function have.
struct ReadSummary {
  const Call* first = nullptr;
  const Call* with_map = nullptr;
  bool has_result = false;  // Even nil.
  bool has_value = false;
  bool has_argument = false;
  bool has_nil = false;  // Or an empty string.
};

// Appends may spell a word.
void EraseAppended(const CallLog& log, std::set<lin::Value>& words) {
  std::erase_if(words, [&](lin::Value word) {
    return std::ranges::any_of(log.calls, [&](const Call& call) {
      return !Asks(log.MeaningOf(call)) && !log.IsEmpty(call.argument) &&
             log.values.IsText(call.argument) &&
             log.values.NameOf(word).starts_with(
                 log.values.NameOf(call.argument));
    });
  });
}

// A word such as `timeout` or `ok` where a value belongs, and that nobody
// wrote.
void ResolveOutcomeWords(CallLog& log, const Rules& rules,
                         const Initial& initial) {
  const bool appends = log.Mentions(Function::kAppend);
  const auto outcome_of = [&](lin::Value value) {
    const std::string_view text = Datum::From(log.values, value).Word();
    return appends ? FindOutcome(text) : FindOutcomeInMessage(text);
  };
  const auto is_read = [&](const Call& call) {
    return Asks(log.MeaningOf(call)) && call.ended == Ended::kOk;
  };
  std::set<lin::Value> words = log.cas_words;
  for (const Call& call : log.calls) {
    const bool is_refused = call.ended == Ended::kDiffered && !call.has_output;
    if ((!is_read(call) && !is_refused) || !outcome_of(call.result)) continue;
    words.insert(call.result);
    if (is_refused && log.ResultMode(call.function, rules).empty()) {
      log.cas_words.insert(call.result);
    }
  }
  words.erase(initial.value());
  for (const Call& call : log.calls) {
    if (words.empty()) break;
    if (!Asks(log.MeaningOf(call))) {
      EraseWritten(log.values, call.argument, words);
      words.erase(call.second);
      log.has_outcome_results |= call.result != call.argument &&
                                 call.result != call.second &&
                                 outcome_of(call.result);
    }
  }
  const auto given = [&](lin::Value word) {
    return GivenOutcome(Datum::From(log.values, word), log.values, rules);
  };
  for (const lin::Value word : log.cas_words) {
    if (words.contains(word) || given(word)) continue;
    log.doubt = fmt::format(
        "a cas returns '{}', which is both a value and an outcome; pass "
        "--results cas=previous or {}",
        log.Spelling(word),
        OptionWith("--types", log.Spelling(word) + "=TYPE"));
  }
  if (words.empty()) return;
  if (appends) EraseAppended(log, words);
  for (Call& call : log.calls) {
    if (!is_read(call) || !words.contains(call.result)) continue;
    const auto mapped = given(call.result);
    const auto outcome = mapped ? mapped : outcome_of(call.result);
    const bool has_value_column = call.has_output && !log.echoes &&
                                  call.argument != lin::kUnseen &&
                                  log.MeaningOf(call) != Function::kContains;
    if (mapped == OutcomeWord::kAbsent) {
      call.result = lin::kNil;
    } else if (outcome == OutcomeWord::kUnknown ||
               outcome == OutcomeWord::kFail) {
      // The results of updates may show that the field holds outcomes.
      if (!mapped &&
          (call.is_confirmed || rules.strict || !log.has_outcome_results)) {
        log.guess = log.doubt = fmt::format(
            "the completed read on line {} returns '{}', which no operation "
            "writes; pass {} if that is an error",
            call.line, log.Spelling(call.result),
            OptionWith("--types", log.Spelling(call.result) + "=unknown"));
      }
      log.CountError(std::string(log.values.NameOf(call.result)));
      call.ended = Ended::kUnknown;
    } else if (outcome == OutcomeWord::kOk && call.has_output) {
      call.result = has_value_column ? call.argument : lin::kUnseen;
      if (has_value_column) log.read_argument_field = nullptr;
    }
  }
}

raft::Result<void> CheckValuesWereFound(const CallLog& log, Function function,
                                        const ReadSummary& reads,
                                        bool writes_maps) {
  if (reads.first == nullptr) return {};
  const std::string& name = log.functions[reads.first->function];
  if (reads.with_map != nullptr && !writes_maps) {
    return log.BadCall(
        *reads.with_map,
        fmt::format("this {} returns the object {}, but no object is written; "
                    "name the member with the value in --fields output=NAME",
                    name, Excerpt(log.values.Text(reads.with_map->result))));
  }
  if (reads.has_value) return {};
  const FieldUse* suspect = nullptr;
  for (const FieldUse& use : log.fields.uses()) {
    if ((use.unread_on & BitOf(function)) == 0) continue;
    const bool is_order = use.meaning.role == Role::kId ||
                          use.name == "index" ||
                          use.name == log.contradicting_time;
    if (is_order || (reads.has_result && use.meaning.is_metadata)) continue;
    if (suspect == nullptr || suspect->meaning.is_metadata) suspect = &use;
  }
  if (suspect == nullptr) return {};
  return log.BadCall(
      *reads.first,
      fmt::format("no completed {} has a value, and the field '{}' is not "
                  "read; pass {} if it has the value, or else {}",
                  name, Excerpt(suspect->name),
                  OptionWith("--fields", "output=" + suspect->name),
                  OptionWith("--ignore-fields", suspect->name)));
}

using ReadSummaries = std::array<ReadSummary, kFunctions>;

// Go's `omitempty` and JSON.stringify leave out a missing value. To ignore such
// reads would hide lost writes.
void ResolveOmittedValues(CallLog& log, const ReadSummaries& summaries,
                          const Rules& rules) {
  if (log.format == kLinOps) return;
  for (Call& call : log.calls) {
    const Function function = log.MeaningOf(call);
    const ReadSummary& reads = summaries[static_cast<size_t>(function)];
    if (call.result != lin::kUnseen || call.ended != Ended::kOk ||
        !Asks(function))
      continue;
    if (rules.strict && !rules.nil_says_nothing) {
      log.guess =
          "a completed read has no value; write nil or null, or pass "
          "--nil-says-nothing";
    }
    if (log.notation == Notation::kJson && reads.has_value && !reads.has_nil) {
      call.result = lin::kNil;
      log.Note("a completed read without a value is treated as a read of nil");
    }
  }
}

// The element of a contains is not its result, even if it is 0 or 1. An event
// may return 0 or 1 in its place, if some other event shows that.
raft::Result<void> ResolveOmittedFlags(CallLog& log, const Rules& rules,
                                       bool has_values) {
  const bool has_flags = std::ranges::any_of(
      log.fields.uses(),
      [](const FieldUse& use) { return use.meaning.role == Role::kExists; });
  const auto is_contains = [&](const Call& call) {
    return log.MeaningOf(call) == Function::kContains &&
           call.ended == Ended::kOk;
  };
  const bool returns_in_place =
      log.echoes && !has_flags &&
      std::ranges::any_of(log.calls, [&](const Call& call) {
        return is_contains(call) && !call.has_output &&
               !log.IsEmpty(call.result) && call.result != call.argument;
      });
  for (Call& call : log.calls) {
    if (!is_contains(call)) continue;
    const bool is_element =
        !returns_in_place && !call.has_output && call.result == call.argument;
    const bool is_blank = has_values && log.values.IsText(call.result) &&
                          log.IsEmpty(call.result);
    if (!is_element && !is_blank) continue;
    call.result = lin::kNil;
    if (rules.nil_says_nothing) continue;
    if (!has_flags || log.notation != Notation::kJson) {
      return log.BadCall(call,
                         "the operation has no result; name its field with "
                         "--fields output=NAME, or pass --nil-says-nothing");
    }
    log.Guess("a contains without its flag is treated as false; write false");
  }
  return {};
}

}  // namespace

void EraseWritten(lin::Values& values, lin::Value written,
                  std::set<lin::Value>& words) {
  words.erase(written);
  if (lin::Values::IsList(written)) {
    for (const lin::Value element : values.Elements(written)) {
      EraseWritten(values, element, words);
    }
  } else if (values.IsText(written)) {
    if (const auto pair = PairInText(values, written))
      words.erase(pair->second);
  }
}

raft::Result<void> ResolveReads(CallLog& log, const Rules& rules,
                                const Initial& initial) {
  if (log.format != kLinOps) ResolveOutcomeWords(log, rules, initial);
  ReadSummaries summaries;
  bool writes_maps = false;
  for (const Call& call : log.calls) {
    const Function function = log.MeaningOf(call);
    if (!Asks(function)) {
      writes_maps = writes_maps || lin::Values::IsList(call.argument) ||
                    lin::Values::IsList(call.second);
    }
    // A read that never returned, or has a `fail` event, has no value to miss.
    log.lacks_reads |= Asks(function) && call.returned_at != lin::kNever &&
                       !(log.echoes && call.ended == Ended::kFailed);
    if (!Asks(function) || call.ended != Ended::kOk) continue;
    ReadSummary& reads = summaries[static_cast<size_t>(function)];
    if (reads.first == nullptr) reads.first = &call;
    reads.has_result |= call.result != lin::kUnseen;
    reads.has_value |= !log.IsEmpty(call.result);
    reads.has_nil |= call.result != lin::kUnseen && log.IsEmpty(call.result);
    reads.has_argument |= !log.echoes && function != Function::kContains &&
                          !log.IsEmpty(call.argument);
    if (reads.with_map == nullptr && call.has_output && log.format != kLinOps &&
        log.values.MarkOf(call.result) == "{") {
      reads.with_map = &call;
    }
  }
  for (Call& call : log.calls) {
    const Function function = log.MeaningOf(call);
    if (log.echoes || !Asks(function) || function == Function::kContains) {
      continue;
    }
    // The output column is only for updates.
    const ReadSummary& reads = summaries[static_cast<size_t>(function)];
    if (!reads.has_value && reads.has_argument) call.result = call.argument;
    if (call.result != call.argument && !log.IsEmpty(call.argument) &&
        call.ended == Ended::kOk && log.read_argument_field != nullptr) {
      log.ListUnused(log.read_argument_field->name);
    }
    call.argument = lin::kUnseen;
  }
  for (size_t i = 0; i < summaries.size(); ++i) {
    summaries[i].has_value |= summaries[i].has_argument;
    log.lacks_reads &= !summaries[i].has_result && !summaries[i].has_value;
    auto checked = CheckValuesWereFound(log, static_cast<Function>(i),
                                        summaries[i], writes_maps);
    if (!checked) return checked;
  }
  ResolveOmittedValues(log, summaries, rules);
  if (!log.Mentions(Function::kContains) || log.format == kLinOps) return {};
  return ResolveOmittedFlags(
      log, rules,
      summaries[static_cast<size_t>(Function::kContains)].has_value);
}

raft::Result<bool> ResolveVersions(CallLog& log) {
  const Call* bare = nullptr;
  bool has_versions = false;
  bool are_expected = false;
  for (Call& call : log.calls) {
    if (call.tells_version) call.result = NumberInText(log.values, call.result);
    if (call.expects_version || log.MeaningOf(call) == Function::kRead) {
      call.second = NumberInText(log.values, call.second);
    }
    has_versions |= call.expects_version || call.tells_version;
    if (!call.has_bare_version) continue;
    if (bare == nullptr) bare = &call;
    // No write creates version 0.
    are_expected |= call.ended == Ended::kDiffered ||
                    (call.ended == Ended::kOk && call.second == 0);
  }
  if (bare != nullptr) {
    const std::string& name = log.version_field->name;
    log.guess = "pass " + OptionWith("--fields", "expected-version=" + name);
    if (are_expected) return has_versions;
    return log.BadCall(
        *bare, fmt::format("the field '{}' may be the version that this write "
                           "expects or the one that it creates; {}, {} or {}",
                           name, log.guess,
                           OptionWith("--fields", "new-version=" + name),
                           OptionWith("--ignore-fields", name)));
  }
  if (!has_versions && log.version_field != nullptr) {
    log.ListUnused(log.version_field->name);
  }
  return has_versions;
}

}  // namespace harness
