#include "harness/lin/other_readings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "harness/lin/calls/outcomes.h"
#include "harness/lin/formats/unicode.h"
#include "invariants/linearizability/transaction.h"

namespace harness {
namespace {

// Calls `visit(value, wrote)` for each value that an operation saw or wrote.
template <typename Visit>
void ForEachValue(const Loaded& loaded, const lin::Operation& operation,
                  const Visit& visit) {
  const lin::Values& values = loaded.history.values;
  if (operation.verb == lin::Verb::kTransaction) {
    for (const lin::Deed& deed : lin::DeedsOf(values, operation.argument)) {
      visit(deed.value, deed.what != lin::Deed::What::kRead);
    }
    return;
  }
  const bool is_versioned = loaded.model.starts_with("versioned-");
  if (is_versioned && lin::Values::IsList(operation.result)) {
    visit(values.Parts(operation.result).second, false);
  } else if (!is_versioned) {
    visit(operation.result, false);
  }
  if (operation.status == lin::Status::kFailed) return;
  if (operation.verb == lin::Verb::kCompareAndSet) {
    visit(operation.expected, false);
  }
  visit(operation.argument, true);
}

// A value as an option takes it. A string that grows by appends is a list.
std::string WordOf(const Loaded& loaded, lin::Value value) {
  const lin::Values& values = loaded.history.values;
  if (values.IsText(value)) return std::string(values.NameOf(value));
  if (!lin::Values::IsList(value) ||
      (loaded.model != "list" && loaded.model != "set")) {
    return values.Notation(value);
  }
  std::string word;
  for (const lin::Value piece : values.Elements(value)) {
    if (!values.IsText(piece)) return values.Notation(value);
    word += values.NameOf(piece);
  }
  return word;
}

// The first values that were seen before anything wrote them, and 0.
std::vector<std::string> UnexplainedValues(const Loaded& loaded,
                                           const lin::PartReport& part) {
  const auto& operations = loaded.history.operations;
  std::map<lin::Value, lin::Time> seen;  // The first return of each.
  // The conflict may show only one of two such values.
  constexpr size_t kScannedMax = 100'000;
  std::vector<uint32_t> indexes(
      part.part.begin(),
      part.part.begin() +
          static_cast<ptrdiff_t>(std::min(part.part.size(), kScannedMax)));
  for (const lin::Witness& witness : part.finding.conflict) {
    indexes.push_back(part.part[witness.position]);
  }
  for (const uint32_t index : indexes) {
    const lin::Operation& operation = operations[index];
    ForEachValue(loaded, operation, [&](lin::Value value, bool wrote) {
      if (wrote || value == lin::kNil || value == lin::kUnseen) return;
      lin::Time& first = seen.try_emplace(value, lin::kNever).first->second;
      first = std::min(first, operation.returned_at);
    });
  }
  for (const uint32_t index : part.part) {
    ForEachValue(loaded, operations[index], [&](lin::Value value, bool wrote) {
      const auto found = wrote ? seen.find(value) : seen.end();
      if (found != seen.end() && operations[index].called_at < found->second &&
          WordOf(loaded, value) != "0") {
        seen.erase(found);
      }
    });
  }
  std::vector<std::pair<lin::Time, lin::Value>> by_time;
  by_time.reserve(seen.size());
  for (const auto& [value, time] : seen) by_time.emplace_back(time, value);
  std::ranges::sort(by_time);
  constexpr size_t kValuesMax = 2;
  constexpr size_t kWordBytesMax = 60;
  std::vector<std::string> words;
  for (const auto& [time, value] : by_time) {
    std::string word = WordOf(loaded, value);
    if (words.size() == kValuesMax) break;
    if (word.size() <= kWordBytesMax && Printable(word, kWholeText) == word) {
      words.push_back(std::move(word));
    }
  }
  return words;
}

bool IsWritten(const Loaded& loaded, const std::string& word) {
  bool found = false;
  for (const lin::Operation& operation : loaded.history.operations) {
    ForEachValue(loaded, operation, [&](lin::Value value, bool wrote) {
      found = found ||
              (wrote && value != lin::kNil && WordOf(loaded, value) == word);
    });
  }
  return found;
}

// Whether an unusual operation precedes the end of a conflict on its key. The
// conflict need not list it: two reads conflict because of a completed write.
bool MayExplain(const Suspect& suspect, const lin::History& history,
                const lin::PartReport& part) {
  lin::Time end = lin::kAlways;
  for (const lin::Witness& witness : part.finding.conflict) {
    end = std::max(end,
                   history.operations[part.part[witness.position]].returned_at);
  }
  return std::ranges::any_of(part.part, [&](uint32_t index) {
    const lin::Operation& operation = history.operations[index];
    const size_t id = history.IdOf(index);
    return operation.called_at <= end &&
           operation.status != lin::Status::kUnknown &&
           (id >= suspect.has_usual.size() || !suspect.has_usual[id]);
  });
}

bool BlamesNil(const Loaded& loaded, const lin::Report& report) {
  bool found = false;
  for (const lin::PartReport& part : report.parts) {
    for (const lin::Witness& witness : part.finding.conflict) {
      const lin::Operation& blamed =
          loaded.history.operations[part.part[witness.position]];
      found |= blamed.verb == lin::Verb::kContains && blamed.result == 0;
      ForEachValue(loaded, blamed, [&](lin::Value value, bool wrote) {
        found |=
            !wrote && ListHas(R"( nil "" )", loaded.history.values.Text(value));
      });
    }
  }
  return found;
}

// Whether the linearizations that were found by line also respect the times.
bool FitsTimes(const Loaded& loaded, const lin::Report& report) {
  const auto time_at = [&](lin::Time place) {
    const auto& times = loaded.positions.event_times;
    if (place != lin::kNever) place = loaded.history.ToldOf(place);
    return place < std::ssize(times) ? times[static_cast<size_t>(place)]
                                     : lin::kNever;
  };
  for (const lin::PartReport& part : report.parts) {
    lin::Time now = lin::kAlways;
    for (const uint32_t position : part.finding.order) {
      const auto& operation = loaded.history.operations[part.part[position]];
      const lin::Time called = time_at(operation.called_at);
      if (called != lin::kNever) now = std::max(now, called);
      if (time_at(operation.returned_at) < now) return false;
    }
  }
  return true;
}

OtherReading Joined(OtherReading reading, const std::string& options,
                    const std::string& meaning) {
  const bool is_first = reading.options.empty();
  reading.options += (is_first ? "" : " ") + options;
  reading.meaning += (is_first ? "" : " and ") + meaning;
  return reading;
}

OtherReading WithInitial(OtherReading reading, const std::string& word) {
  reading.rules.initial = word;
  return Joined(std::move(reading), OptionWith("--initial", word),
                fmt::format("the initial value is '{}'", word));
}

OtherReading WithAbsent(OtherReading reading, const std::string& word) {
  reading.rules.absent.push_back(word);
  return Joined(std::move(reading), OptionWith("--absent", word),
                fmt::format("'{}' means that there is no value", word));
}

OtherReading ByTime(const Loaded& loaded, const Rules& rules) {
  OtherReading reading{"--by-time", "the times order the events", rules};
  reading.rules.by_time = true;
  if (loaded.positions.event_times.empty()) {  // The field is unread.
    reading.rules.fields["time"] = loaded.contradicting_time;
    reading.options +=
        OptionWith(" --fields", "time=" + loaded.contradicting_time);
  }
  return reading;
}

OtherReading WithoutNil(OtherReading reading) {
  reading.rules.nil_says_nothing = true;
  return Joined(std::move(reading), "--nil-says-nothing",
                "a read of nil has an unknown result, as in Knossos");
}

void AddValueReadings(const Loaded& loaded, const lin::Report& report,
                      const OtherReading& given,
                      std::vector<OtherReading>& readings) {
  std::vector<std::string> words;
  for (const lin::PartReport& part : report.parts) {
    if (part.finding.verdict != lin::Verdict::kNot) continue;
    for (std::string& word : UnexplainedValues(loaded, part)) {
      if (std::ranges::find(words, word) != words.end()) continue;
      words.push_back(std::move(word));
    }
    if (words.size() > 2) return;  // No reading explains them all.
  }
  for (const std::string& word : words) {
    const bool is_number = IsDigits(word);
    if (!is_number) readings.push_back(WithAbsent(given, word));
    if (!given.rules.initial) readings.push_back(WithInitial(given, word));
    if (is_number) readings.push_back(WithAbsent(given, word));
    if (!loaded.saw_nil || given.rules.initial) continue;
    readings.push_back(WithoutNil(WithInitial(given, word)));
  }
  if (words.size() != 2) return;
  if (!given.rules.initial) {
    readings.push_back(WithAbsent(WithInitial(given, words[0]), words[1]));
    readings.push_back(WithAbsent(WithInitial(given, words[1]), words[0]));
  }
  readings.push_back(WithAbsent(WithAbsent(given, words[0]), words[1]));
}

}  // namespace

std::vector<OtherReading> OtherReadings(const Loaded& loaded,
                                        const lin::Report& report,
                                        const Rules& rules) {
  std::vector<OtherReading> readings;
  if (loaded.model == "etcd") return readings;
  const OtherReading given{"", "", rules};
  AddValueReadings(loaded, report, given, readings);
  std::erase_if(readings, [&](const OtherReading& reading) {
    const auto& words = reading.rules.absent;
    return std::any_of(words.begin() + std::ssize(rules.absent), words.end(),
                       [&](auto& word) { return IsWritten(loaded, word); });
  });
  const auto add = [&](const std::string& options,
                       const std::string& meaning) -> Rules& {
    return readings.emplace_back(Joined(given, options, meaning)).rules;
  };
  if (!loaded.contradicting_time.empty()) {
    readings.push_back(ByTime(loaded, rules));
  }
  if (loaded.guessed_stack) {
    add("--model queue", "pop returns the oldest element").model = "queue";
  }
  if (loaded.checks_results && rules.results.empty()) {
    add("--results ignore", "the results of updates mean nothing").results[""] =
        "ignore";
  }
  if (loaded.model == "counter" && !loaded.checks_results &&
      rules.fields.empty()) {
    add("--fields output=value", "an increment's value is its result")
        .fields["output"] = "value";
  }
  const bool has_pairs =
      std::ranges::any_of(loaded.notes, [](const std::string& note) {
        return note.contains("use --independent");
      });
  if (has_pairs) {
    add("--independent", "values are [key value] pairs").independent = true;
  }
  constexpr size_t kReadingsMax = 12;
  for (const std::string& name : loaded.possible_keys) {
    if (!loaded.history.keys.back().empty() ||
        readings.size() >= kReadingsMax || Excerpt(name) != name) {
      continue;
    }
    add(OptionWith("--fields", "key=" + name),
        fmt::format("the field '{}' is the key", name))
        .fields["key"] = name;
  }
  if (loaded.saw_nil && !rules.nil_says_nothing && BlamesNil(loaded, report)) {
    const auto longer = std::ranges::find_if(
        readings, [](auto& other) { return other.rules.nil_says_nothing; });
    readings.insert(longer, WithoutNil(given));
  }
  return readings;
}

std::vector<OtherReading> SuspectReadings(const Loaded& loaded,
                                          const lin::Report& report,
                                          const Rules& rules) {
  std::vector<OkValues> suspects;
  OkValues all;  // Reads and writes may each have a field of their own.
  for (const Suspect& suspect : loaded.suspects) {
    all.insert(*suspect.usual.begin());
    if (std::ranges::any_of(report.parts, [&](const lin::PartReport& part) {
          return MayExplain(suspect, loaded.history, part);
        })) {
      suspects.push_back(suspect.usual);
    }
  }
  if (all.size() > 1 && !suspects.empty()) suspects.push_back(all);
  std::vector<OtherReading> readings;
  for (const OkValues& suspect : suspects) {
    OtherReading& reading = readings.emplace_back(OtherReading{"", "", rules});
    std::string names;
    for (const auto& [name, values] : suspect) {
      reading.rules.ok_if[name] = values;
      names += (names.empty() ? "" : ",") + name;
      for (const std::string& value : values) {
        reading.options +=
            OptionWith(reading.options.empty() ? "--ok-if" : " --ok-if",
                       fmt::format("{}={}", name, value));
      }
    }
    reading.meaning = fmt::format(
        "the field '{}' is not read, and the history fails only because of "
        "operations with an unusual value in it; pass {} if their outcome is "
        "unknown, or else {}",
        names, reading.options, OptionWith("--ignore-fields", names));
  }
  return readings;
}

std::vector<OtherReading> StricterReadings(const Loaded& loaded,
                                           const lin::Report& report,
                                           const Rules& rules) {
  std::vector<OtherReading> readings;
  if (!loaded.contradicting_time.empty() &&
      (loaded.positions.event_times.empty() || !FitsTimes(loaded, report))) {
    OtherReading& reading = readings.emplace_back(ByTime(loaded, rules));
    reading.meaning =
        "passes in the order of its lines, but fails in the order of its "
        "times, if those are from one clock";
    reading.dismissal =
        OptionWith("--ignore-fields", loaded.contradicting_time);
  }
  if (loaded.drops_found) {
    readings.push_back(
        {"--results cas=previous",
         "fails if a refused cas returns the value that it found", rules,
         "--results cas=ignore"});
    readings.back().rules.trusts_refused_cas = true;
  }
  Rules absent = rules;
  std::string example;
  for (const std::string& error : loaded.absence_errors) {
    if (absent.types.try_emplace(error, "absent").second) example = error;
  }
  if (example.empty()) return readings;
  readings.push_back(
      {OptionWith("--types", example + "=absent"),
       fmt::format("fails if errors such as '{}' report a missing key",
                   example),
       absent, OptionWith("--types", example + "=unknown")});
  return readings;
}

}  // namespace harness
