#include "harness/run/explain_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/flags/nearest.h"
#include "harness/flags/terminal.h"
#include "harness/flags/wrap.h"
#include "harness/strategy/strategies.h"
#include "harness/world/setup.h"
#include "invariants/all.h"
#include "invariants/milestones.h"

namespace harness {
namespace {

struct Term {
  std::string_view kind;
  std::string_view name;
  std::string meaning;
};

// What a report counts besides milestones.
constexpr std::pair<std::string_view, std::string_view> kCounts[] = {
    {"actions that could not happen",
     "A schedule asked for something that was not possible then, a message "
     "that was not there, say; nothing happened."},
    {"entries committed", "The highest commit index of each run, added up."},
    {"histories undecided",
     "What clients saw in a part of a run may or may not be linearizable: the "
     "check ran out of its budget."},
};

std::vector<Term> Terms() {
  std::vector<Term> terms;
  for (const invariants::Invariant& invariant : invariants::All()) {
    terms.push_back(
        {"invariant", invariant.name, std::string(invariant.claim)});
  }
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto milestone = static_cast<invariants::Milestone>(i);
    terms.push_back({"counter", invariants::Name(milestone),
                     std::string(invariants::Meaning(milestone))});
  }
  for (const auto& [name, meaning] : kCounts) {
    terms.push_back({"counter", name, std::string(meaning)});
  }
  for (const StrategyRow& row : Strategies()) {
    terms.push_back({"strategy", row.name, std::string(row.help)});
  }
  for (const SetupField& field : SetupFields()) {
    terms.push_back({"setup field", field.name,
                     fmt::format("{}; from {} to {}", field.help, field.least,
                                 field.most)});
  }
  return terms;
}

std::string TextOf(const Term& term) {
  constexpr size_t kIndent = 4;
  return fmt::format("{} ({})\n{}{}\n", term.name, term.kind,
                     std::string(kIndent, ' '),
                     Wrapped(term.meaning, TerminalWidth(), kIndent));
}

// False if nothing has this name.
bool Explained(const std::vector<Term>& terms, std::string_view name) {
  bool found = false;
  for (const Term& term : terms) {
    if (term.name != name) continue;
    fmt::print("{}", TextOf(term));
    found = true;
  }
  return found;
}

int Explain(const std::vector<std::string>& words) {
  const std::vector<Term> terms = Terms();
  if (words.empty()) {
    for (const Term& term : terms) fmt::print("{}", TextOf(term));
    return 0;
  }
  std::vector<std::string_view> names;
  for (const Term& term : terms) names.push_back(term.name);
  // They are one name of several words, unless one of them is a name itself.
  const bool several = std::ranges::any_of(words, [&](const auto& word) {
    return std::ranges::find(names, word) != names.end();
  });
  const std::vector<std::string> asked =
      several ? words
              : std::vector{fmt::format("{}", fmt::join(words, " "))};
  int exit_code = 0;
  for (const std::string& name : asked) {
    if (Explained(terms, name)) continue;
    const std::string meant = DidYouMean(name, names);
    fmt::print(stderr, "raftproof explain: there is no '{}'{}\n", name,
               meant.empty() ? "; without a name it explains all" : meant);
    exit_code = 2;
  }
  return exit_code;
}

}  // namespace

void AddExplainCommand(CLI::App& app, int& exit_code) {
  auto words = std::make_shared<std::vector<std::string>>();
  CLI::App* explain = app.add_subcommand(
      "explain",
      "say what a name in a report means: an invariant, a counter, a strategy "
      "or a field of --set");
  explain->add_option("name", *words, "all of them, if none is given");
  explain->callback([words, &exit_code] { exit_code = Explain(*words); });
}

}  // namespace harness
