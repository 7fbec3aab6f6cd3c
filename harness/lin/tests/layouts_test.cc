// Histories with known verdicts, written in many layouts, spellings and field
// names. Each must get its verdict, or a refusal that names the cause.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <initializer_list>
#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "harness/lin/check_history.h"

namespace harness {
namespace {

class Dice {
 public:
  explicit Dice(uint64_t seed) : random_(seed) {}
  size_t Below(size_t bound) { return random_() % bound; }
  std::string Pick(std::initializer_list<const char*> words) {
    return words.begin()[Below(words.size())];
  }

 private:
  std::mt19937_64 random_;
};

// Values are in JSON; an empty one is missing.
struct Step {
  std::string function;
  std::string argument = {};
  std::string result = {};
  bool reads = false;
  bool timed_out = false;
};

// One client after the other, so that one wrong result decides the verdict.
std::vector<Step> MakeSteps(Dice& dice, bool is_valid) {
  const size_t type = dice.Below(4);
  const size_t count = 3 + dice.Below(3);
  std::vector<Step> steps;
  const std::string write = dice.Pick({"put", "Write", "SET"});
  const std::string read = dice.Pick({"get", "Read", "GET"});
  const std::string success = dice.Pick({"", "\"ok\"", "\"OK\"", "true"});
  const size_t base =
      dice.Below(2);  // Whether increments return the new count.
  for (size_t i = 0; i < count; ++i) {
    const std::string value = fmt::to_string(10 + i);
    const bool is_wrong = !is_valid && i + 1 == count;
    if (type == 0) {
      steps.push_back({write, value, success});
      if (dice.Below(3) == 0) steps.push_back({write, "99", "", false, true});
      steps.push_back({read, "", is_wrong ? "10" : value, true});
    } else if (type == 1) {
      steps.push_back({"incr", "1", fmt::to_string(base + i - is_wrong)});
    } else if (type == 2) {
      steps.push_back({"lock", "", "true"});
      steps.push_back({"lock", "", is_wrong ? "true" : "false"});
      steps.push_back({"unlock", "", "true"});
    } else {
      steps.push_back({"enqueue", value, success});
      steps.push_back({"dequeue", "", is_wrong ? "10" : value, true});
    }
  }
  return steps;
}

using Row = std::vector<std::pair<std::string, std::string>>;

class LayoutWriter {
 public:
  // With `odd_name`, results stand under a name that the readers do not know.
  LayoutWriter(Dice& dice, bool odd_name)
      : dice_(dice),
        notation_(dice.Below(3)),
        as_events_(dice.Below(2) == 0),
        nests_(notation_ != kCsv && dice.Below(3) == 0),
        time_form_(dice.Below(6)),
        timeout_form_(dice.Below(3)),
        has_node_(dice.Below(2) == 0),
        process_(
            dice.Pick({"client", "process", "ClientId", "thread_id", "p"})),
        function_(dice.Pick({"op", "f", "Operation", "method", "cmd"})),
        value_(dice.Pick({"value", "Value", "arg", "val"})),
        result_(odd_name ? dice.Pick({"observed", "got", "x1"})
                         : dice.Pick({"output", "result", "Reply", "retval"})),
        error_(dice.Pick({"error", "Err"})),
        no_error_(dice.Pick({"null", "\"\"", "\"<nil>\"", "\"None\""})),
        call_(dice.Pick({"start", "call", "invoke_time", "beginAt"})),
        return_(dice.Pick({"end", "return", "response_time", "completed_at"})),
        type_(dice.Pick({"type", "event", "Phase"})),
        invoke_(dice.Pick({"\"invoke\"", "\"Invoke\"", "\"CALL\""})),
        ok_(dice.Pick({"\"ok\"", "\"Ok\"", "\"return\""})) {}

  const std::string& result_name() const { return result_; }

  std::string Write(const std::vector<Step>& steps) {
    std::vector<Row> rows;
    for (size_t i = 0; i < steps.size(); ++i) AddRows(steps[i], i, rows);
    if (!as_events_) std::ranges::reverse(rows);
    std::string text = notation_ == kCsv ? Table(rows) : Maps(rows);
    if (dice_.Below(4) != 0) return text;
    std::string windows = "\xef\xbb\xbf";
    for (const char c : text) windows += c == '\n' ? "\r\n" : std::string(1, c);
    return windows;
  }

 private:
  static constexpr size_t kCsv = 0;
  static constexpr size_t kEdn = 1;

  std::string Time(size_t tick) const {
    switch (time_form_) {
      case 0:
        return fmt::format("{}", 1'700'000'000'000'000'000 + tick);
      case 1:
        return fmt::format("{}", static_cast<double>(tick) / 2);
      case 2:
        return fmt::format("{}e-06", tick);
      case 3:
        return fmt::format("\"2026-01-31 10:00:{:02}.5 +0100 CET\"", tick);
      case 4:
        return fmt::format("\"Sat Jan 31 10:00:{:02} 2026\"", tick);
      default:
        return fmt::format("\"{}ms\"", tick);
    }
  }

  void AddRows(const Step& step, size_t i, std::vector<Row>& rows) const {
    Row request = {{function_, '"' + step.function + '"'},
                   {"key", "\"k\""},
                   {value_, step.argument}};
    const bool has_error = step.timed_out && timeout_form_ == 0 &&
                           !(as_events_ && notation_ == kEdn);
    const bool in_result = step.timed_out && timeout_form_ == 1;
    const bool in_status = step.timed_out && !has_error && !in_result;
    Row response = {{result_, in_result ? "\"timeout\"" : step.result},
                    {error_, has_error ? "\"broken pipe\"" : no_error_}};
    if (nests_) {
      request = {{"Input", Map(request)}};
      response = {{"Output", Map(response)}};
    }
    response.emplace_back("status", in_status ? "\"unknown\"" : "\"ok\"");
    Row common = {{process_, fmt::to_string(i % 3)}};
    if (has_node_) common.emplace_back("node", "\"n1\"");
    const auto add = [&](std::initializer_list<Row> parts) {
      Row& row = rows.emplace_back(common);
      for (const Row& part : parts)
        row.insert(row.end(), part.begin(), part.end());
    };
    if (as_events_) {
      add({{{type_, invoke_}, {"time", Time(2 * i + 2)}}, request});
      add({{{type_, ok_}, {"time", Time(2 * i + 3)}}, response});
    } else {
      add({request,
           response,
           {{call_, Time(2 * i + 2)}, {return_, Time(2 * i + 3)}}});
    }
  }

  std::string Map(const Row& row) const {
    std::vector<std::string> members;
    for (const auto& [name, value] : row) {
      if (value.empty()) continue;
      members.push_back(
          notation_ == kEdn
              ? fmt::format(":{} {}", name, value == "null" ? "nil" : value)
              : fmt::format("\"{}\": {}", name, value));
    }
    return fmt::format("{{{}}}", fmt::join(members, ", "));
  }

  std::string Maps(const std::vector<Row>& rows) {
    std::vector<std::string> maps;
    maps.reserve(rows.size());
    for (const Row& row : rows) maps.push_back(Map(row));
    const std::string list = fmt::format("[{}]", fmt::join(maps, ",\n "));
    const size_t form = dice_.Below(3);
    if (form == 0) return fmt::format("# A run\n{}\n", fmt::join(maps, "\n"));
    return form == 1 ? list : Map({{"seed", "7"}, {"ops", list}, {"n", "[1]"}});
  }

  std::string Table(const std::vector<Row>& rows) {
    std::vector<std::string> names;
    for (const Row& row : rows) {
      for (const auto& [name, value] : row) {
        if (std::ranges::find(names, name) != names.end()) continue;
        names.insert(
            names.begin() + static_cast<int>(dice_.Below(names.size() + 1)),
            name);
      }
    }
    const std::string between = dice_.Pick({",", ";", "\t"});
    std::string text = dice_.Pick({"", "# A run\n", "Results of a run\n\n"});
    text += fmt::format("{}\n", fmt::join(names, between));
    for (const Row& row : rows) {
      std::map<std::string, std::string> by_name(row.begin(), row.end());
      std::vector<std::string> cells;
      cells.reserve(names.size());
      for (const std::string& name : names) cells.push_back(by_name[name]);
      text += fmt::format("{}\n", fmt::join(cells, between));
      text += dice_.Pick({"", "", "", "  \n", "# A comment\n"});
    }
    return text;
  }

  Dice& dice_;
  const size_t notation_;
  const bool as_events_;
  const bool nests_;
  const size_t time_form_;
  const size_t timeout_form_;
  const bool has_node_;
  const std::string process_, function_, value_, result_, error_, no_error_;
  const std::string call_, return_, type_, invoke_, ok_;
};

// The exit code, and the error if it is 2.
std::pair<int, std::string> CheckText(const std::string& text,
                                      const Rules& rules) {
  const std::string path = ::testing::TempDir() + "layout";
  std::ofstream(path) << text;
  const auto verdict = CheckHistory({&path, 1}, rules, {});
  if (!verdict) return {2, std::string(verdict.error().Text())};
  return {ExitCodeOf(*verdict), InText(*verdict)};
}

TEST(Layouts, EachGivesTheRightVerdictOrARefusalThatNamesTheField) {
  for (uint64_t seed = 0; seed < 600; ++seed) {
    Dice dice(seed);
    const int expected = static_cast<int>(seed % 2);
    const bool odd_name = seed % 6 >= 4;
    const std::vector<Step> steps = MakeSteps(dice, expected == 0);
    LayoutWriter writer(dice, odd_name);
    const std::string text = writer.Write(steps);
    SCOPED_TRACE(fmt::format("seed {}:\n{}", seed, text));
    Rules rules;
    // The end of the window then cuts records at all kinds of places.
    if (seed % 3 == 0) rules.limits.window_bytes = 300 + dice.Below(100);
    if (odd_name) {
      const auto [code, error] = CheckText(text, rules);
      ASSERT_EQ(code, 2) << error;
      ASSERT_TRUE(error.contains(writer.result_name()) &&
                  error.contains("--fields"))
          << error;
      rules.fields["output"] = writer.result_name();
    }
    const auto [code, output] = CheckText(text, rules);
    ASSERT_EQ(code, expected) << output;
  }
}

}  // namespace
}  // namespace harness
