#include "harness/bugs/bugs_command.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/flags/plural.h"
#include "harness/flags/terminal.h"
#include "harness/flags/wrap.h"
#include "harness/world/setup.h"

namespace harness {
namespace {

struct Options {
  std::string folder;
  std::vector<std::string> names;
  bool by_engine = false;
  bool json = false;
};

std::set<std::string> EnginesOf(const PlantedBugs& planted) {
  std::set<std::string> engines;
  for (const PlantedBug& bug : planted.bugs) {
    for (const HuntRow& row : bug.rows) engines.insert(row.engine);
  }
  return engines;
}

// 900, 12k, 1.4M: three digits are enough.
std::string Short(uint64_t count) {
  const auto value = static_cast<double>(count);
  for (const auto& [unit, sign] : {std::pair{1e9, "G"}, {1e6, "M"}}) {
    if (value < unit) continue;
    return fmt::format("{:.{}f}{}", value / unit, value < 10 * unit ? 1 : 0,
                       sign);
  }
  return value < 1e4 ? fmt::format("{}", count)
                     : fmt::format("{:.0f}k", value / 1e3);
}

// Seconds and actions of the median; what a miss took, if that is one.
std::string Effort(const HuntRow& row) {
  if (row.seconds) {
    return fmt::format("{:.2f}/{}", *row.seconds,
                       row.actions ? Short(*row.actions) : "?");
  }
  if (row.found != 0) return fmt::format("{} of {}", row.found, row.hunts);
  std::string text =
      fmt::format(">{:.0f}", row.missed_seconds.value_or(row.limit));
  if (row.missed_actions) text += "/" + Short(*row.missed_actions);
  return text;
}

size_t WidestName(const PlantedBugs& planted) {
  size_t widest = 0;
  for (const PlantedBug& bug : planted.bugs) {
    widest = std::max(widest, bug.name.size());
  }
  return widest;
}

// Who was fastest, and his effort.
std::string Fastest(const PlantedBug& bug) {
  if (bug.rows.empty()) return "not tested";
  const HuntRow* best = bug.Best();
  if (best == nullptr) return "not found";
  return fmt::format("{:<9} {}", best->engine, Effort(*best));
}

// Without engines, only the fastest.
std::string Line(const PlantedBug& bug, const std::set<std::string>& engines,
                 size_t width) {
  std::string line = fmt::format("{:<{}}  ", bug.name, width);
  if (engines.empty()) return line + Fastest(bug);
  line += fmt::format("{:<24}", bug.invariant);
  for (const std::string& engine : engines) {
    const auto row = std::ranges::find(bug.rows, engine, &HuntRow::engine);
    line += fmt::format(" {:>15}", row == bug.rows.end() ? "" : Effort(*row));
  }
  return line;
}

// As wide as the terminal at most.
std::string Paragraph(std::string_view text, size_t indent = 0) {
  return fmt::format("{:{}}{}\n", "", indent,
                     Wrapped(text, TerminalWidth(), indent));
}

// The same as a Line says, below the name: where there is no room for columns.
std::string Lines(const PlantedBug& bug, bool by_engine) {
  if (!by_engine) return bug.name + "\n" + Paragraph(Fastest(bug), 2);
  std::string text = bug.invariant + ":";
  for (const HuntRow& row : bug.rows) {
    text += fmt::format(" {}={}", row.engine, Effort(row));
  }
  return bug.name + "\n" + Paragraph(text, 2);
}

// The mutation score. All but the last two fields count scored mutants.
struct Score {
  size_t scored = 0;
  size_t tested = 0;
  size_t need_options = 0;
  size_t within_60_s = 0;
  size_t within_10_s = 0;
  size_t equivalent = 0;
  size_t unreachable = 0;
};

Score ScoreOf(const PlantedBugs& planted) {
  Score score;
  for (const PlantedBug& bug : planted.bugs) {
    if (!bug.scored()) {
      ++(bug.unreachable.empty() ? score.equivalent : score.unreachable);
      continue;
    }
    ++score.scored;
    score.tested += bug.rows.empty() ? 0 : 1;
    score.need_options += bug.run.empty() ? 0 : 1;
    const HuntRow* best = bug.Best();
    if (best == nullptr) continue;
    score.within_60_s += *best->seconds <= 60 ? 1 : 0;
    score.within_10_s += *best->seconds <= 10 ? 1 : 0;
  }
  return score;
}

// How many bugs that count were found within so many seconds.
std::string Found(const PlantedBugs& planted) {
  const Score score = ScoreOf(planted);
  return Paragraph(fmt::format(
      "Scored: {}, {} tested, {} found within 60 s, {} within 10 s.\n"
      "Scored mutants that need special options: {} (see `raftproof bugs "
      "NAME`).\n"
      "Not scored: {} equivalent, {} out of the simulator's reach.",
      Plural(score.scored, "mutant"), score.tested, score.within_60_s,
      score.within_10_s, score.need_options, score.equivalent,
      score.unreachable));
}

nlohmann::json JsonOf(const Score& score) {
  return {{"scored", score.scored},
          {"tested", score.tested},
          {"need_options", score.need_options},
          {"within_60_s", score.within_60_s},
          {"within_10_s", score.within_10_s},
          {"equivalent", score.equivalent},
          {"unreachable", score.unreachable}};
}

// Why the mutant is not scored; empty if it is.
const std::string& WhyUnscored(const PlantedBug& bug) {
  return bug.unreachable.empty() ? bug.equivalent : bug.unreachable;
}

// Options of `raftproof run`, with the names of values.
std::string NamedOptions(const std::string& options) {
  std::istringstream words(options);
  std::string named;
  for (std::string word; words >> word;) {
    named += (named.empty() ? "" : " ") + WithValueName(word);
  }
  return named;
}

nlohmann::json JsonOf(const HuntRow& row) {
  nlohmann::json json = {
      {"found", row.found}, {"hunts", row.hunts}, {"limit", row.limit}};
  const auto set = [&json](const char* key, const auto& value) {
    json[key] = nullptr;
    if (value) json[key] = *value;
  };
  json["invariant"] = row.invariant;
  set("runs", row.runs);
  set("actions", row.actions);
  set("seconds", row.seconds);
  set("trace", row.trace);
  set("minimized", row.minimized);
  set("missed_runs", row.missed_runs);
  set("missed_actions", row.missed_actions);
  set("missed_seconds", row.missed_seconds);
  return json;
}

nlohmann::json JsonOf(const PlantedBug& bug) {
  nlohmann::json json = {
      {"name", bug.name},     {"effect", bug.effect},
      {"source", bug.source}, {"invariant", bug.invariant},
      {"run", bug.run},       {"equivalent", WhyUnscored(bug)},
      {"test", bug.test}};
  // Programs read a non-empty "equivalent" as "not scored", so it covers both.
  json["category"] = bug.scored()              ? "scored"
                     : bug.unreachable.empty() ? "equivalent"
                                               : "unreachable";
  json["engines"] = nlohmann::json::object();
  for (const HuntRow& row : bug.rows) json["engines"][row.engine] = JsonOf(row);
  return json;
}

nlohmann::json JsonOf(const UnplantedBug& bug) {
  return {{"id", bug.id},
          {"effect", bug.effect},
          {"reason", bug.reason},
          {"test", bug.test}};
}

// Leaves the bugs that are named. Returns a name that there is none of.
std::string Choose(const std::vector<std::string>& names,
                   PlantedBugs& planted) {
  std::vector<PlantedBug> chosen;
  for (const std::string& name : names) {
    const auto bug = std::ranges::find(planted.bugs, name, &PlantedBug::name);
    if (bug == planted.bugs.end()) return name;
    chosen.push_back(*bug);
  }
  if (!names.empty()) planted.bugs = std::move(chosen);
  return {};
}

int Refuse(std::string_view why) {
  fmt::print(stderr, "raftproof bugs: {}\n", why);
  return 2;
}

int Show(const Options& options) {
  std::string folder = options.folder;
  if (folder.empty()) {
    const auto found = FindBugsFolder(".");
    if (!found) return Refuse(found.error().Text());
    folder = *found;
  }
  auto planted = ReadPlantedBugs(folder);
  if (!planted) return Refuse(planted.error().Text());
  if (const std::string name = Choose(options.names, *planted); !name.empty()) {
    return Refuse("unknown mutant '" + name + "'");
  }
  if (options.json) {
    nlohmann::json report = {{"seconds", planted->seconds}};
    report["score"] = JsonOf(ScoreOf(*planted));
    report["bugs"] = nlohmann::json::array();
    for (const PlantedBug& bug : planted->bugs) {
      report["bugs"].push_back(JsonOf(bug));
    }
    report["unplanted"] = nlohmann::json::array();
    for (const UnplantedBug& bug : planted->unplanted) {
      report["unplanted"].push_back(JsonOf(bug));
    }
    fmt::print("{}\n", report.dump(-1, ' ', false,
                                   nlohmann::json::error_handler_t::replace));
  } else if (options.names.empty()) {
    fmt::print("{}", Table(*planted, options.by_engine));
  } else {
    for (const PlantedBug& bug : planted->bugs) {
      fmt::print("{}", Details(bug));
    }
  }
  return 0;
}

}  // namespace

std::string Table(const PlantedBugs& planted, bool by_engine) {
  constexpr size_t kIndent = 2;
  std::set<std::string> engines;
  if (by_engine) engines = EnginesOf(planted);
  constexpr std::string_view kTitle = "mutant";
  const size_t width = std::max(WidestName(planted), kTitle.size());
  std::string text =
      fmt::format("{:<{}}  {}", kTitle, width,
                  by_engine ? fmt::format("{:<24}", "expected invariant")
                            : "fastest   seconds/actions");
  for (const std::string& engine : engines) {
    text += fmt::format(" {:>15}", engine);
  }
  const bool fits = text.size() <= TerminalWidth();
  text = fits ? text + "\n"
              : "mutants, with the seconds/actions that engines took\n";
  std::string equivalent;
  std::string unreachable;
  for (const PlantedBug& bug : planted.bugs) {
    const std::string line =
        fits ? Line(bug, engines, width) + "\n" : Lines(bug, by_engine);
    if (bug.scored()) {
      text += line;
      continue;
    }
    std::string& section = bug.unreachable.empty() ? equivalent : unreachable;
    section += line + Paragraph(WhyUnscored(bug), kIndent);
    if (!bug.test.empty()) section += "  test: " + bug.test + "\n";
  }
  if (!equivalent.empty()) {
    text += "\nEquivalent (no effect on safety or liveness), not scored:\n" +
            equivalent;
  }
  if (!unreachable.empty()) {
    text +=
        "\nReal bugs out of the simulator's reach, not scored:\n" + unreachable;
  }
  if (!planted.unplanted.empty()) text += "\nKnown bugs without a mutant:\n";
  for (const UnplantedBug& bug : planted.unplanted) {
    text += Paragraph(bug.effect) + Paragraph(bug.reason, kIndent) +
            "  test: " + bug.test + "\n";
  }
  return text + "\n" + Found(planted);
}

std::string Details(const PlantedBug& bug) {
  std::string text = fmt::format(
      "{}\n"
      "  effect: {}\n"
      "  source: {}\n"
      "  expected invariant: {}\n",
      bug.name, bug.effect, bug.source, bug.invariant);
  if (!bug.run.empty()) {
    text += fmt::format("  options for run: {}\n", NamedOptions(bug.run));
  }
  if (!bug.unreachable.empty()) {
    text +=
        fmt::format("  out of the simulator's reach: {}\n", bug.unreachable);
  }
  if (!bug.equivalent.empty()) {
    text += fmt::format("  equivalent: {}\n", bug.equivalent);
  }
  if (!bug.test.empty()) text += fmt::format("  test: {}\n", bug.test);
  for (const HuntRow& row : bug.rows) {
    text += fmt::format("  {}: found in {} of {} trials", row.engine, row.found,
                        row.hunts);
    if (!row.invariant.empty()) text += ", by " + row.invariant;
    if (row.seconds && row.runs && row.actions) {
      text += fmt::format(", {} runs, {} actions, {:.2f} s", *row.runs,
                          *row.actions, *row.seconds);
    }
    if (row.missed_runs && row.missed_actions && row.missed_seconds) {
      text += fmt::format(
          ", {} after {} runs, {} actions, {:.2f} s",
          row.found == 0 ? "not found" : "the shortest failed trial ended",
          *row.missed_runs, *row.missed_actions, *row.missed_seconds);
    }
    if (row.trace && row.minimized) {
      text += fmt::format(", trace minimized from {} to {} actions", *row.trace,
                          *row.minimized);
    }
    text += "\n";
  }
  return text;
}

void AddBugsCommand(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<Options>();
  CLI::App* bugs =
      app.add_subcommand("bugs",
                         "show the mutation score: the mutants (injected bugs) "
                         "and how fast each was found");
  bugs->footer(
      "In the table, 1.50/900k is the median of seconds and actions until a "
      "mutant was found. >3 means not found within 3 s.\n\nExit codes: 0 "
      "success, 2 bad usage or input.");
  bugs->add_option("name", options->names,
                   "mutants to show in detail; default a table of all");
  bugs->add_option("--folder", options->folder,
                   "directory of the patches; default corpus/bugs in this "
                   "directory or above");
  bugs->add_flag("--by-engine", options->by_engine,
                 "print a column for each engine (very wide)");
  bugs->add_flag("--json", options->json, "print all data as one JSON object");
  bugs->callback([options, &exit_code] { exit_code = Show(*options); });
}

}  // namespace harness
