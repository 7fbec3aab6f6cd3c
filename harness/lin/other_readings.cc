#include "harness/lin/other_readings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "harness/lin/calls/field_roles.h"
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
    if (word.size() <= kWordBytesMax && Printable(word) == word) {
      words.push_back(std::move(word));
    }
  }
  return words;
}

// Quotes a word for a POSIX shell, and keeps it from looking like an option.
std::string OptionWith(std::string_view option, std::string_view word) {
  const bool is_plain = !word.empty() && std::ranges::all_of(word, [](char c) {
    return (c >= '0' && c <= '9') || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') ||
           std::string_view("-_.:=/").contains(c);
  });
  std::string quoted;
  for (const char c : word) quoted += c == '\'' ? "'\\''" : std::string(1, c);
  return fmt::format("{}{}{}", option, word.starts_with('-') ? '=' : ' ',
                     is_plain ? quoted : "'" + quoted + "'");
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
    const bool is_number =
        word.find_first_not_of("-0123456789") == std::string::npos;
    if (!is_number) readings.push_back(WithAbsent(given, word));
    if (!given.rules.initial) readings.push_back(WithInitial(given, word));
    if (is_number) readings.push_back(WithAbsent(given, word));
    if (!loaded.saw_nil || given.rules.initial) continue;
    OtherReading knossos = WithInitial(given, word);
    knossos.rules.nil_says_nothing = true;
    readings.push_back(Joined(std::move(knossos), "--nil-says-nothing",
                              "a read of nil has an unknown result"));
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
  const auto add = [&](const std::string& options,
                       const std::string& meaning) -> Rules& {
    return readings.emplace_back(Joined(given, options, meaning)).rules;
  };
  if (loaded.times_contradict_lines) {
    add("--by-time", "the times order the events").by_time = true;
  }
  if (loaded.omits_nil && !rules.nil_says_nothing) {
    add("--nil-says-nothing", "a read without a value has an unknown result")
        .nil_says_nothing = true;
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
  for (const std::string& name : loaded.unused_fields) {
    const FieldName field = DescribeField(name, rules);
    if (!loaded.history.keys.back().empty() ||
        readings.size() >= kReadingsMax || field.role != Role::kNone ||
        field.is_metadata || field.is_ignored || Excerpt(name) != name) {
      continue;
    }
    add(OptionWith("--fields", "key=" + name),
        fmt::format("the field '{}' is the key", name))
        .fields["key"] = name;
  }
  return readings;
}

}  // namespace harness
