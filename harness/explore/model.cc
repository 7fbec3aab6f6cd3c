#include "harness/explore/model.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <fstream>
#include <map>
#include <ranges>
#include <system_error>

#include "harness/action/named/storage_faults.h"
#include "harness/action/named/tables.h"

namespace harness {
namespace {

constexpr uint64_t kMostOfABudget = 255;

template <Budget budget>
uint64_t& Of(Model& model) {
  return model.budget[static_cast<size_t>(budget)];
}

template <uint64_t Model::* member>
uint64_t& Of(Model& model) {
  return model.*member;
}

template <Budget budget>
constexpr Bound Row(std::string_view name, std::string_view help) {
  return {name, Of<budget>, 0, kMostOfABudget, help};
}

// In the order of Transition (harness/action/action.h).
constexpr std::array<std::string_view, 3> kTransitionNames = {
    "auto", "implicit", "explicit"};
constexpr ValueNames kSwitchNames = {.choices = kOffOn};
// Without `all`: a later line of the file may still change the number of nodes.
constexpr ValueNames kNodeSetNames = {.is_node_set = true};

constexpr auto kBounds = std::to_array<Bound>({
    Row<Budget::kTimeouts>("timeouts", "election timeouts"),
    Row<Budget::kBeats>("beats", "leader heartbeats"),
    Row<Budget::kTicks>("ticks", "single clock ticks"),
    Row<Budget::kProposals>("proposals", "client writes"),
    Row<Budget::kReads>("reads", "client reads"),
    Row<Budget::kRetries>("retries", "retries of pending requests"),
    Row<Budget::kCrashes>("crashes", "node crashes; restarts are not counted"),
    Row<Budget::kDrops>("drops", "dropped messages"),
    Row<Budget::kDuplicates>("duplicates", "duplicated messages"),
    Row<Budget::kIsolations>("isolations",
                             "node isolations; healing is not counted"),
    Row<Budget::kChanges>("changes", "membership changes"),
    Row<Budget::kSnapshots>("snapshots", "snapshots taken"),
    Row<Budget::kTransfers>("transfers", "leadership transfers"),
    Row<Budget::kReports>(
        "reports", "reports of a failed snapshot or an unreachable peer"),
    Row<Budget::kFailures>("failures", "failed disk writes"),
    Row<Budget::kForgets>("forgets", "followers told to forget their leader"),
    {"terms", Of<&Model::terms>, 1, 1000, "new terms"},
    {"in_flight", Of<&Model::in_flight>, 1, 1000,
     "messages in flight at a time"},
    {"depth", Of<&Model::depth>, 0, 65000,
     "actions per schedule; 0 is unlimited"},
    {"propose_anywhere", Of<&Model::propose_anywhere>, 0, 1,
     "also send proposals to followers", kSwitchNames},
    {"failure_option", Of<&Model::failure_option>, 0, 255,
     "the fault that `failures` injects, such as 'cut_file file=7', or the option of the action fail"},
    {"change_voters", Of<&Model::change_voters>, 0, 255,
     "the voters after a membership change, like 2,3,4; none tries all "
     "single-node changes",
     kNodeSetNames},
    {"change_learners", Of<&Model::change_learners>, 0, 255,
     "the learners after a membership change, like 1,4 or node4",
     kNodeSetNames},
    {"change_how",
     Of<&Model::change_how>,
     0,
     2,
     "use joint consensus only if needed, always with an automatic exit, or "
     "always with an explicit exit",
     {.choices = kTransitionNames}},
    {"deviations", Of<&Model::deviations>, 0, 1000,
     "explore only schedules that deviate from the default schedule in fewer "
     "places than this; 0 is unlimited"},
    {"settle", Of<&Model::settle>, 0, 1000000000,
     "check liveness from one state in this many; 0 disables the check"},
    {"node_symmetry", Of<&Model::node_symmetry>, 0, 1,
     "merge states that differ only in node ids", kSwitchNames},
    {"value_symmetry", Of<&Model::value_symmetry>, 0, 1,
     "merge states that differ only in client ids", kSwitchNames},
    {"partial_order", Of<&Model::partial_order>, 0, 1,
     "skip equivalent orders of independent actions", kSwitchNames},
});

std::unexpected<raft::Error> Wrong(std::string text) {
  return raft::Fail(raft::ErrorCode::kBadConfig, std::move(text));
}

std::string_view Trimmed(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r";
  const size_t first = text.find_first_not_of(kSpace);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(kSpace) - first + 1);
}

std::optional<uint64_t> Number(std::string_view text) {
  uint64_t number = 0;
  const auto [end, error] =
      std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) {
    return std::nullopt;
  }
  return number;
}

bool IsWord(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
  });
}

std::optional<invariants::Milestone> FindGoal(std::string_view name) {
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto goal = static_cast<invariants::Milestone>(i);
    if (invariants::Name(goal) == name) return goal;
  }
  return std::nullopt;
}

raft::Result<void> SetGoals(Model& model, std::string_view list) {
  if (list.empty()) return Wrong("goals must name at least one coverage goal");
  model.goals.clear();
  for (const auto item : std::views::split(list, ',')) {
    const std::string_view name = Trimmed({item.begin(), item.end()});
    const auto goal = FindGoal(name);
    if (!goal) {
      return Wrong(fmt::format(
          "unknown coverage goal '{}'; `raftproof explain` lists them", name));
    }
    if (std::ranges::count(model.goals, *goal) != 0) {
      return Wrong(fmt::format("goals has '{}' twice", name));
    }
    model.goals.push_back(*goal);
  }
  return {};
}

// The model does not know its backend yet, so a subject's faults count too.
raft::Result<void> SetFault(Model& model, std::string_view text) {
  auto fault = ParseAction(text, SubjectFaults());
  if (!fault) fault = ParseAction(text, ActionsOf(model.setup, nullptr));
  if (!fault) {
    return Wrong(fmt::format("failure_option: {} (set `drive` first)",
                             fault.error().detail));
  }
  if (*fault != Action{.verb = Verb::kFail, .option = fault->option} ||
      fault->option > kMostOfABudget) {
    return Wrong(fmt::format(
        "failure_option: the model checker cannot inject '{}'; name a fault "
        "without a node, and with smaller parameters",
        text));
  }
  model.failure_option = fault->option;
  return {};
}

// What is expected is no bound, and has no range.
raft::Result<bool> SetExpected(Model& model, std::string_view name,
                               std::string_view value) {
  if (name == "falls" || name == "bug") {
    if (!IsWord(value)) return Wrong(fmt::format("{} must be a name", name));
    (name == "bug" ? model.bug : model.falls) = value;
    return true;
  }
  std::optional<uint64_t>* const field = name == "states"      ? &model.states
                                         : name == "semantics" ? &model.semantics
                                         : name == "fall_depth"
                                             ? &model.fall_depth
                                             : nullptr;
  if (field == nullptr) return false;
  const auto number = Number(value);
  if (!number) {
    return Wrong(fmt::format("{} must be a number, not '{}'", name, value));
  }
  *field = *number;
  return true;
}

}  // namespace

std::span<const Bound> Bounds() { return kBounds; }

Model DefaultModel() {
  Model model;
  model.setup.jitter = 0;
  model.setup.clients = 1;
  model.setup.keys = 1;
  return model;
}

Model WithoutExpectations(Model model) {
  model.states.reset();
  model.semantics.reset();
  model.fall_depth.reset();
  model.falls.clear();
  model.bug.clear();
  model.goals.clear();
  return model;
}

raft::Result<void> Set(Model& model, std::string_view assignment) {
  const size_t equals = assignment.find('=');
  if (equals == std::string_view::npos) {
    return Wrong(fmt::format("'{}' is not name=value", assignment));
  }
  const std::string_view name = Trimmed(assignment.substr(0, equals));
  const std::string_view value = Trimmed(assignment.substr(equals + 1));
  if (name == "goals") return SetGoals(model, value);
  if (name == "failure_option" && IsWord(value.substr(0, 1)) && !Number(value.substr(0, 1)))
    return SetFault(model, value);
  const auto expected = SetExpected(model, name, value);
  if (!expected) return std::unexpected(expected.error());
  if (*expected) return {};
  for (const Bound& bound : kBounds) {
    if (bound.name != name) continue;
    auto number = Number(value);
    if (!number) number = ParseValueName(bound.names, value);
    if (!number || *number < bound.least || *number > bound.most) {
      return Wrong(fmt::format(
          "{} must be {}, not '{}'", name,
          AllowedValues(bound.names, bound.least, bound.most), value));
    }
    bound.of(model) = *number;
    return {};
  }
  const auto fields = SetupFields();
  if (std::none_of(fields.begin(), fields.end(),
                   [&](const SetupField& f) { return f.name == name; })) {
    return Wrong(fmt::format("unknown setting '{}'", name));
  }
  return Set(model.setup, fmt::format("{}={}", name, value));
}

raft::Result<void> Validate(const Model& model) {
  if (const auto valid = ValidateForSubject(model.setup); !valid) return valid;
  if (model.setup.total() > kMostNodes) {
    return Wrong(fmt::format("the model has {} nodes; the limit is {}",
                             model.setup.total(), kMostNodes));
  }
  // A start has no symmetry, so it can keep the timeouts of its trace.
  if (!model.start && model.setup.reuse_ids != 0) {
    return Wrong(
        "reuse_ids must be off: the model checker does not wipe disks");
  }
  if (!model.start && model.setup.jitter != 0) {
    return Wrong(
        "jitter must be off: each random timeout would be a new state");
  }
  if (((model.change_voters | model.change_learners) >> model.setup.total()) !=
      0) {
    return Wrong(
        "change_voters or change_learners names a node that does not exist");
  }
  if ((model.change_voters & model.change_learners) != 0) {
    return Wrong("a node is in both change_voters and change_learners");
  }
  return {};
}

raft::Result<Model> ParseModel(std::string_view text, std::string_view path) {
  Model model = DefaultModel();
  size_t line = 0;
  const auto wrong = [&](std::string_view why) {
    return Wrong(fmt::format("{}:{}: {}", path, line, why));
  };
  const size_t bytes = text.size();
  std::map<std::string_view, size_t> lines;  // By name.
  while (!text.empty()) {
    ++line;
    const size_t end = std::min(text.find('\n'), text.size());
    if (end > kModelLineBytesMax) {
      return wrong(
          fmt::format("the line is longer than {} bytes", kModelLineBytesMax));
    }
    std::string_view content = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (bytes - text.size() > kModelBytesMax) {
      return wrong(
          fmt::format("the file is longer than {} bytes", kModelBytesMax));
    }
    content = Trimmed(content.substr(0, content.find('#')));
    if (content.empty()) continue;
    if (const auto set = Set(model, content); !set) {
      return wrong(set.error().detail);
    }
    const std::string_view name = Trimmed(content.substr(0, content.find('=')));
    if (const auto [first, is_new] = lines.emplace(name, line); !is_new) {
      return wrong(
          fmt::format("{} is already set in line {}", name, first->second));
    }
  }
  if (const auto valid = Validate(model); !valid) {
    return wrong(valid.error().detail);
  }
  return model;
}

// Reads only enough to see that a file is too long: a pipe may never end.
raft::Result<Model> ReadModel(const std::string& path) {
  std::string text(kModelBytesMax + 1, '\0');
  std::ifstream file(path == "-" ? "/dev/stdin" : path, std::ios::binary);
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!file.is_open() || file.bad()) {
    return raft::Fail(
        raft::ErrorCode::kIo,
        fmt::format("{}: {}", path, std::generic_category().message(errno)));
  }
  text.resize(static_cast<size_t>(file.gcount()));
  return ParseModel(text, path);
}

std::string ToText(const Model& model) {
  const Model standard = DefaultModel();
  std::string text;
  for (const SetupField& field : SetupFields()) {
    const uint64_t value = model.setup.*(field.member);
    if (value == standard.setup.*(field.member)) continue;
    text += fmt::format("{}={}\n", field.name, value);
  }
  Model copy = model;
  Model plain = standard;
  for (const Bound& bound : kBounds) {
    if (bound.of(copy) == bound.of(plain)) continue;
    text += fmt::format("{}={}\n", bound.name, bound.of(copy));
  }
  if (model.states) text += fmt::format("states={}\n", *model.states);
  if (model.semantics) text += fmt::format("semantics={}\n", *model.semantics);
  if (model.fall_depth) {
    text += fmt::format("fall_depth={}\n", *model.fall_depth);
  }
  if (!model.falls.empty()) text += fmt::format("falls={}\n", model.falls);
  if (!model.bug.empty()) text += fmt::format("bug={}\n", model.bug);
  for (size_t i = 0; i < model.goals.size(); ++i) {
    text += fmt::format("{}{}{}", i == 0 ? "goals=" : "",
                        invariants::Name(model.goals[i]),
                        i + 1 == model.goals.size() ? "\n" : ", ");
  }
  return text;
}

std::string DescribeWithNames(const Model& model) {
  Model given = model;
  Model standard = DefaultModel();
  std::string text;
  const auto add = [&text](std::string_view name, const std::string& value) {
    text += fmt::format("{}{}={}", text.empty() ? "" : " ", name, value);
  };
  for (const SetupField& field : SetupFields()) {
    const uint64_t value = given.setup.*field.member;
    if (value == standard.setup.*field.member) continue;
    add(field.name, FormatValue(NamesOf(field), value));
  }
  for (const Bound& bound : kBounds) {
    if (bound.of(given) == bound.of(standard)) continue;
    add(bound.name, FormatValue(bound.names, bound.of(given)));
  }
  return text;
}

}  // namespace harness
