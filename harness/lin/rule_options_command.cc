#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/flags/assignments.h"
#include "harness/flags/units.h"
#include "harness/lin/calls/field_roles.h"
#include "harness/lin/calls/functions.h"
#include "harness/lin/rule_options.h"
#include "invariants/linearizability/model.h"

namespace harness {
namespace {

using WrongPair =
    std::function<std::string(const std::string&, const std::string&)>;

// Without `=`, the name is empty.
std::pair<std::string, std::string> SplitPair(const std::string& pair) {
  const size_t equals = pair.rfind('=');
  if (equals == std::string::npos) return {"", pair};
  return {pair.substr(0, equals), pair.substr(equals + 1)};
}

std::string WrongChoice(const std::string& word,
                        const std::vector<std::string_view>& choices) {
  if (std::ranges::find(choices, word) != choices.end()) return "";
  return fmt::format("'{}' is not one of {}", word, fmt::join(choices, ", "));
}

// Splits at commas, except inside a word such as `no such user, sorry`.
std::vector<std::string> SplitList(const std::string& list,
                                   const WrongPair& wrong) {
  std::vector<std::string> pairs = {""};
  for (size_t i = 0; i < list.size(); ++i) {
    if (list[i] == ',') {
      if (pairs.back().empty() || i + 1 == list.size()) continue;
      const auto [key, value] = SplitPair(pairs.back());
      if (wrong(key, value).empty() || (!key.empty() && list[i + 1] != ' ')) {
        pairs.emplace_back();
        continue;
      }
    }
    pairs.back() += list[i];
  }
  return pairs;
}

// An option that takes NAME=VALUE,... and may be repeated.
void AddMapOption(CLI::App& command, const std::string& name,
                  std::map<std::string, std::string>& map,
                  const std::string& help, const WrongPair& wrong) {
  command
      .add_option_function<std::vector<std::string>>(
          name,
          [&map, name, wrong](const std::vector<std::string>& lists) {
            for (const std::string& list : lists) {
              for (const std::string& pair : SplitList(list, wrong)) {
                auto [key, value] = SplitPair(pair);
                const std::string error = wrong(key, value);
                if (!error.empty()) throw CLI::ValidationError(name, error);
                map[key] = std::move(value);
              }
            }
          },
          help)
      ->allow_extra_args(false);
}

void AddWordOptions(CLI::App& command, Rules& rules) {
  command
      .add_option_function<std::vector<std::string>>(
          "--fields",
          [&rules](const std::vector<std::string>& pairs) {
            for (const std::string& pair : pairs) {
              const size_t equals = pair.find('=');
              rules.fields[pair.substr(0, equals)] = pair.substr(equals + 1);
            }
          },
          "map fields to the names in the file, such as process=who,value=val")
      ->delimiter(',')
      ->check([](const std::string& field) {
        return WrongNames({field}, FieldOptionNames());
      });
  command
      .add_option("--ignore-fields", rules.ignored_fields,
                  "fields that do not affect the verdict, such as node,latency")
      ->delimiter(',')
      ->allow_extra_args(false);
  command
      .add_option("--absent", rules.absent,
                  "a value that means \"no value\", such as NotFound; may be "
                  "repeated")
      ->allow_extra_args(false);
  AddMapOption(command, "--types", rules.types,
               "map event types, statuses and errors to invoke, ok, fail, "
               "unknown, absent or mismatch, such as 200=ok,503=unknown",
               [](const std::string& word, const std::string& outcome) {
                 if (word.empty()) return std::string("expected WORD=TYPE");
                 return WrongChoice(outcome, {"invoke", "ok", "fail", "unknown",
                                              "info", "absent", "mismatch"});
               });
  AddMapOption(command, "--functions", rules.functions,
               "map the file's functions to known ones, such as fetch=read",
               [](const std::string& word, const std::string& function) {
                 if (word.empty()) return std::string("expected WORD=FUNCTION");
                 return FindFunction(function)
                            ? std::string()
                            : "unknown function '" + function + "'";
               });
  AddMapOption(
      command, "--results", rules.results,
      "what updates return: new (the count), previous (the value) or "
      "ignore; nil-fails or nil-unknown gives a nil result an outcome; "
      "for all, or by function, such as put=ignore",
      [](const std::string& function, const std::string& mode) {
        if (!function.empty() && !FindFunction(function)) {
          return "unknown function '" + function + "'";
        }
        return WrongChoice(
            mode, {"new", "previous", "ignore", "nil-fails", "nil-unknown"});
      });
}

void AddLimitOptions(CLI::App& command, ReadLimits& limits) {
  command
      .add_option("--max-bytes", limits.file_bytes,
                  "maximum size of a file after decompression (default: 16G, "
                  "and past 256M at most 100 times a gzip file's size)")
      ->transform(Size());
  command
      .add_option("--max-line", limits.record_bytes,
                  "maximum size of a line or record")
      ->default_str("64M")
      ->transform(Size());
  command.add_option("--max-depth", limits.depth, "maximum nesting of values")
      ->capture_default_str()
      ->check(CLI::Range(4, kDepthOptionMax));
}

}  // namespace

void AddRuleOptions(CLI::App& command, Rules& rules) {
  std::vector<std::string> models;
  for (const lin::Model& model : lin::Models()) models.emplace_back(model.name);
  models.insert(models.end(), {"versioned-kv", "extended-kv"});
  command
      .add_option(
          "--model", rules.model,
          "the data type to check against; inferred from the file by default")
      ->check(CLI::IsMember(models));
  command.add_option(
      "--initial", rules.initial,
      "initial value of registers, in the file's notation (default: nil)");
  command.add_flag(
      "--nil-says-nothing", rules.nil_says_nothing,
      "treat a read of nil as a read with an unknown result, as Knossos does");
  command.add_flag("--failed-cas-differs", rules.failed_cas_differs,
                   "treat a failed compare-and-set as proof that the value "
                   "differed; by default it is ignored");
  CLI::Option* const keyed = command.add_flag_callback(
      "--independent", [&rules] { rules.independent = true; },
      "treat values as [key value] pairs, as in jepsen.independent; inferred "
      "from the file by default");
  command
      .add_flag_callback(
          "--no-independent", [&rules] { rules.independent = false; },
          "treat each pair as one value")
      ->excludes(keyed);
  command.add_flag("--by-time", rules.by_time,
                   "order events by timestamp instead of by line");
  command.add_flag("--strict", rules.strict,
                   "refuse a file that needs a guess, or has a field that is "
                   "neither read nor named in --ignore-fields");
  command
      .add_option("--ok-if",
                  "FIELD=VALUE: an operation with another value has an unknown "
                  "outcome, such as code=0; may be repeated")
      ->take_all()
      ->each([&rules](const std::string& pair) {
        const size_t equals = pair.find('=');
        if (equals == 0 || equals == std::string::npos) {
          throw CLI::ValidationError("expected FIELD=VALUE");
        }
        rules.ok_if[pair.substr(0, equals)].insert(pair.substr(equals + 1));
      });
  AddWordOptions(command, rules);
  AddLimitOptions(command, rules.limits);
}

}  // namespace harness
