#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/named/tables.h"
#include "harness/explore/model.h"
#include "harness/flags/help.h"
#include "harness/flags/nearest.h"
#include "harness/flags/terminal.h"
#include "harness/flags/wrap.h"
#include "harness/run/commands.h"
#include "harness/strategy/strategies.h"
#include "harness/trace/backend_flags_command.h"
#include "harness/trace/verdict/record_json_command.h"
#include "harness/world/named_values.h"
#include "harness/world/setup.h"
#include "invariants/all.h"
#include "invariants/goal_needs_text.h"
#include "invariants/milestones.h"
#include "invariants/node_invariants.h"
#include "invariants/server_invariants.h"
#include "invariants/subject_invariants.h"

namespace harness {
namespace {

struct Term {
  std::string_view kind;
  std::string_view name;
  std::string meaning;
  // Of a setting or a bound: its values, as a sentence and for --json.
  std::string values = {};
  nlohmann::json range = nlohmann::json::object();
};

// Each kind of term, and the key of its list in the JSON output.
constexpr std::pair<std::string_view, const char*> kJsonKeys[] = {
    {"invariant", "invariants"}, {"counter", "counters"},
    {"strategy", "strategies"},  {"setting", "settings"},
    {"model bound", "bounds"},   {"concept", "concepts"},
    {"action", "actions"}};

constexpr std::pair<std::string_view, std::string_view> kConcepts[] = {
    {"action",
     "One simulated event, such as a message delivery, a clock tick, a client "
     "request or a crash. A trace is a cluster configuration and a list of "
     "actions."},
    {"fault model",
     "The faults that Raft must tolerate: lost, duplicated and reordered "
     "messages, partitions, crashes that lose unsynced writes, failed writes "
     "and bounded clock skew. A violation inside the fault model is a bug. The "
     "settings reuse_ids, jitter, lease_margin and overlapping_changes can "
     "take a run outside the fault model; its reports then state the reason."},
    {"guided search",
     "A search with `run --guided`. For each coverage goal it keeps the "
     "recipes (settings, strategy and weights) of the runs that reached the "
     "goal most often. Most later runs vary the recipe of a rare goal."},
    {"liveness phase",
     "The last part of a run, written `settle` in a trace. The simulator heals "
     "the faults, or enough of them to leave a quorum. The cluster must then "
     "elect a leader, commit a new entry, converge and respond to its "
     "clients."},
    {"atomic",
     "An I/O mode (drive=atomic). One action delivers an input to a node, and "
     "persists, sends and applies all that follows from it."},
    {"sync",
     "An I/O mode (drive=sync). Taking a Ready, syncing its writes and "
     "applying its entries are separate actions."},
    {"async",
     "An I/O mode (drive=async). Each node has queues for an append thread and "
     "an apply thread, which advance in separate actions."},
    {"late",
     "An I/O mode (drive=late). Like async, but a node learns of a completed "
     "write in a later action."},
    {"disk",
     "An I/O mode (drive=disk). Like async, but with the library's write-ahead "
     "log on a simulated file system."},
};

// What a report counts besides milestones.
constexpr std::pair<std::string_view, std::string_view> kCounts[] = {
    {"actions that could not happen",
     "Actions that were not applicable and had no effect, such as the delivery "
     "of a message that was not in flight."},
    {"entries committed", "The sum of the highest commit index of each run."},
    {"histories undecided",
     "Linearizability checks of a part of a run's client history that "
     "exhausted their budget without a result."},
};

void AddValues(const ValueNames& names, uint64_t least, uint64_t most,
               uint64_t standard, Term& term) {
  term.values = fmt::format("\nValues: {}. Default: {}.",
                            AllowedValues(names, least, most),
                            FormatValue(names, standard));
  term.range = {{"min", least}, {"max", most}, {"default", standard}};
  term.range["node_set"] = names.is_node_set;
  nlohmann::json& values = term.range["values"] = nlohmann::json::object();
  for (size_t i = 0; i < names.choices.size(); ++i) {
    values[std::string(names.choices[i])] = i;
  }
  if (names.is_node_set) values["none"] = 0;
  if (names.all_nodes != 0) values["all"] = names.all_nodes;
}

void AddActions(const ActionTable& table, std::vector<Term>& terms) {
  for (const NamedAction& row : table.rows) {
    terms.push_back(
        {"action",
         row.name,
         std::string(row.sentence),
         fmt::format("\n{}: {} {}", table.backend, row.name, Synopsis(row)),
         {{"backend", table.backend}, {"parameters", Synopsis(row)}}});
  }
}

// The backends whose clusters are checked for the invariant by default, as
// docs/invariants.md lists them.
std::vector<std::string> BackendsOf(const invariants::Invariant& invariant) {
  using invariants::Level;
  const auto is_in = [&](std::span<const invariants::Invariant> table) {
    return std::ranges::count(table, invariant.name,
                              &invariants::Invariant::name) != 0;
  };
  const bool of_core = is_in(invariants::All()) || invariant.name == "no_hang";
  std::vector<std::string> backends;
  if (of_core) backends.emplace_back("core");
  if ((of_core && invariants::WhyNotForNode(invariant.name).empty()) ||
      is_in(invariants::NodeInvariants())) {
    backends.emplace_back("node");
  }
  if (is_in(invariants::ServerInvariants()) ||
      std::ranges::count(invariants::kSharedWithServers, invariant.name) != 0) {
    backends.emplace_back("server");
  }
  if ((of_core || is_in(invariants::SubjectInvariants())) &&
      (invariant.level == Level::kBlackBox ||
       invariant.level == Level::kProtocol)) {
    backends.emplace_back("subject");
  }
  return backends;
}

std::vector<Term> Terms() {
  std::vector<Term> terms;
  for (const auto table :
       {invariants::All(), invariants::SubjectInvariants(),
        invariants::NodeInvariants(), invariants::ServerInvariants()}) {
    for (const invariants::Invariant& invariant : table) {
      terms.push_back(
          {"invariant", invariant.name, std::string(invariant.claim)});
      terms.back().range["level"] = invariants::Name(invariant.level);
      terms.back().range["backends"] = BackendsOf(invariant);
      const std::string_view why = invariants::WhyNotForNode(invariant.name);
      if (why.empty()) continue;
      terms.back().values = fmt::format("\nNot with drive=node: {}", why);
      terms.back().range["not_for_node"] = why;
    }
  }
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto milestone = static_cast<invariants::Milestone>(i);
    terms.push_back({"counter", invariants::Name(milestone),
                     std::string(invariants::Meaning(milestone))});
    const std::string needs = invariants::DescribeNeeds(milestone);
    if (needs.empty()) continue;
    terms.back().values = fmt::format("\nNeeds: {}.", needs);
    terms.back().range["needs"] = needs;
  }
  for (const auto& [name, meaning] : kCounts) {
    terms.push_back({"counter", name, std::string(meaning)});
  }
  for (const StrategyRow& row : Strategies()) {
    terms.push_back({"strategy", row.name, std::string(row.help)});
  }
  for (const SetupField& field : SetupFields()) {
    terms.push_back({"setting", field.name, std::string(field.help)});
    AddValues(NamesOf(field), field.least, field.most, Setup().*field.member,
              terms.back());
  }
  Model model = DefaultModel();
  for (const Bound& bound : Bounds()) {
    terms.push_back({"model bound", bound.name, std::string(bound.help)});
    AddValues(bound.names, bound.least, bound.most, bound.of(model),
              terms.back());
  }
  for (const auto& [name, meaning] : kConcepts) {
    terms.push_back({"concept", name, std::string(meaning)});
  }
  for (const ActionTable* table : ActionTables()) AddActions(*table, terms);
  return terms;
}

std::string TextOf(const Term& term) {
  constexpr size_t kIndent = 4;
  return fmt::format(
      "{} ({})\n{}{}\n", term.name, term.kind, std::string(kIndent, ' '),
      Wrapped(term.meaning + term.values, TerminalWidth(), kIndent));
}

// With `json`, `report` has the fields besides the terms.
void PrintTerms(const std::vector<Term>& terms, bool json,
                nlohmann::json report = {}) {
  if (!json) {
    for (const Term& term : terms) fmt::print("{}", TextOf(term));
    return;
  }
  for (const auto& [kind, key] : kJsonKeys) {
    report[key] = nlohmann::json::array();
    for (const Term& term : terms) {
      if (term.kind != kind) continue;
      nlohmann::json entry = term.range;
      entry["name"] = term.name;
      entry["description"] = term.meaning;
      report[key].push_back(std::move(entry));
    }
  }
  PrintJson(report);
}

// False if nothing has this name.
bool Explained(const std::vector<Term>& terms, std::string_view name,
               std::vector<Term>& chosen) {
  bool found = false;
  for (const Term& term : terms) {
    if (term.name != name) continue;
    chosen.push_back(term);
    found = true;
  }
  return found;
}

// What a campaign may use of this program (harness/campaign/program.py).
nlohmann::json ProgramFacts(const CLI::App& program,
                            const BackendTable& backends) {
  nlohmann::json facts = {{"stop_signal", "SIGUSR1"}};
  if (backends.by_drive.contains(Drive::kNode))
    facts["engines"] = {"strategies", "guided", "node"};
  if (backends.by_drive.contains(Drive::kServer))
    facts["engines"].push_back("server");
  for (const CLI::App* command : program.get_subcommands({})) {
    const std::string& name = command->get_name();
    if (name == "explore" || name == "rapidcheck") {
      facts["engines"].push_back(name);
    }
    auto& options = facts["options"][name] = nlohmann::json::array();
    for (const CLI::Option* option : command->get_options()) {
      if (option->get_group().empty()) continue;  // It is hidden.
      for (const std::string& long_name : option->get_lnames()) {
        options.push_back("--" + long_name);
      }
    }
  }
  return facts;
}

int Explain(const std::vector<std::string>& words, bool json,
            const nlohmann::json& program) {
  const std::vector<Term> terms = Terms();
  if (words.empty()) {
    PrintTerms(terms, json, {{"program", program}});
    return 0;
  }
  std::vector<std::string_view> names;
  for (const Term& term : terms) names.push_back(term.name);
  const auto is_name = [&](const std::string& word) {
    return std::ranges::find(names, word) != names.end();
  };
  // The words may be one name, as in `disk full`, or a name each.
  const std::string joined = fmt::format("{}", fmt::join(words, " "));
  const bool several = !is_name(joined) && std::ranges::any_of(words, is_name);
  const std::vector<std::string> asked = several ? words : std::vector{joined};
  std::vector<Term> chosen;
  int exit_code = 0;
  for (const std::string& name : asked) {
    if (Explained(terms, name, chosen)) continue;
    const std::string meant = DidYouMean(name, names);
    fmt::print(stderr, "raftproof explain: unknown name '{}'{}\n", name,
               meant.empty() ? "; omit the name to list all" : meant);
    exit_code = 2;
  }
  PrintTerms(chosen, json);
  return exit_code;
}

// Prints the backend's capabilities, and the invariants and settings that apply
// to it.
int ExplainSubject(BackendFlags& flags, bool json,
                   const nlohmann::json& program) {
  const auto fail = [](const raft::Error& error) {
    fmt::print(stderr, "raftproof explain: {}\n", error.Text());
    return 2;
  };
  const auto opened = flags.Select({})();
  if (!opened) return fail(opened.error());
  const Backend& backend = **opened;
  const Backend::Info& info = backend.info();
  Cluster cluster = backend.DefaultCluster();
  flags.ApplyTo(cluster.settings);
  if (auto valid = backend.Normalize(cluster); !valid)
    return fail(valid.error());
  const ViolationFilter filter(backend.Unchecked(cluster.settings));
  std::vector<std::string_view> can;
  for (size_t i = 0; i < kCapabilityNames.size(); ++i) {
    if (backend.capabilities(cluster.settings).Has(static_cast<Capability>(i)))
      can.push_back(kCapabilityNames[i]);
  }
  const std::string_view network = info.network;
  nlohmann::json report = {{"subject", info.name},
                           {"program", program},
                           {"can", can},
                           {"network", network},
                           {"options", nlohmann::json::object()}};
  if (!info.implementation.empty()) {
    report["implementation"] = info.implementation;
  }
  std::string text =
      fmt::format("subject: {}\ncapabilities and faults: {}\nnetwork: {}\n",
                  info.name, fmt::join(can, ", "), network);
  for (const Option& option : info.options) {
    std::vector<std::string> values;
    for (const auto& value : option.values) values.push_back(value.text);
    report["options"][option.name] = values;
    text +=
        fmt::format("option {}: {}\n", option.name, fmt::join(values, ", "));
  }
  std::vector<Term> terms = Terms();
  std::erase_if(terms, [&](const Term& term) {
    const bool of_server = backend.can(Capability::kVirtualTime);
    if (term.kind == "strategy") return of_server;
    if (term.kind == "invariant") {
      if (std::ranges::count(invariants::ServerInvariants(), term.name,
                             &invariants::Invariant::name) != 0) {
        return !of_server || filter.Ignores(term.name);
      }
      return filter.Ignores(term.name) ||
             (!backend.can(Capability::kWorkload) &&
              std::ranges::count(invariants::NodeInvariants(), term.name,
                                 &invariants::Invariant::name) != 0);
    }
    return term.kind != "setting" ||
           !backend.Takes(
               *std::ranges::find(SetupFields(), term.name, &SetupField::name));
  });
  if (backend.can(Capability::kOwnFaults) ||
      backend.can(Capability::kVirtualTime)) {
    AddActions(ActionsOf(cluster.setup, &cluster.settings), terms);
  }
  if (!json) fmt::print("{}\n", text);
  PrintTerms(terms, json, report);
  return 0;
}

}  // namespace

void AddExplainCommand(CLI::App& app, int& exit_code,
                       const BackendTable& backends) {
  auto words = std::make_shared<std::vector<std::string>>();
  CLI::App* explain =
      app.add_subcommand("explain",
                         "describe an invariant, counter, strategy, setting, "
                         "model bound or fault\n"
                         "election_safety\n"
                         "--subject ./adapter");
  explain->footer("Exit codes: 0 success, 2 bad usage or an unknown name.");
  explain->add_option("name", *words, "names to describe; default all");
  auto json = std::make_shared<bool>(false);
  explain->add_flag("--json", *json, "print the entries as one JSON object");
  auto flags = std::make_shared<BackendFlags>();
  flags->AddTo(*explain, backends)->excludes("name");
  explain->remove_option(explain->get_option("--isolate"));
  SetCommonOptions(*explain, {"--json", "--subject"});
  explain->callback([words, json, flags, backends, &app, &exit_code] {
    const nlohmann::json program = ProgramFacts(app, backends);
    exit_code = flags->tests_user_code() && words->empty()
                    ? ExplainSubject(*flags, *json, program)
                    : Explain(*words, *json, program);
  });
}

}  // namespace harness
