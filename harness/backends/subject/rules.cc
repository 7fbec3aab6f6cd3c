#include "harness/backends/subject/rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

#include "harness/backends/subject/protocol/codec.h"
#include "harness/backends/subject/protocol/names.h"
#include "harness/world/setup.h"
#include "invariants/node_invariants.h"
#include "invariants/subject_invariants.h"

namespace harness::subject {
namespace {

using invariants::Invariant;
using invariants::Level;

constexpr auto kSettingNames = std::to_array<std::string_view>(
    {"nodes", "spares", "drive", "clients", "keys", "jitter_seed",
     "election_tick", "heartbeat_tick", "max_skew", "link_capacity"});

template <typename Names>
bool Lists(const Names& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

std::unexpected<raft::Error> BadConfig(std::string why) {
  return raft::Fail(raft::ErrorCode::kBadConfig, std::move(why));
}

const Option* FindOption(const Hello& hello, std::string_view name) {
  const auto found = std::ranges::find(hello.options, name, &Option::name);
  return found == hello.options.end() ? nullptr : &*found;
}

std::vector<std::string_view> ValuesOf(const Option& option) {
  std::vector<std::string_view> values;
  values.reserve(option.values.size());
  for (const Option::Value& value : option.values) values.push_back(value.text);
  return values;
}

raft::Result<void> CheckIgnored(std::string_view ignored) {
  const std::string_view name = ignored.substr(0, ignored.find(':'));
  if (invariants::FindInvariant(name) == nullptr) {
    return BadConfig(fmt::format(
        "--ignore: unknown invariant '{}'; `raftproof explain` lists them",
        Printable(name)));
  }
  const std::string_view rest = ignored.substr(name.size());
  if (rest.empty()) return {};
  if (!rest.starts_with(": ") || rest == ": ") {
    return BadConfig(
        fmt::format("--ignore: '{}' is not a signature; expected '{}: KEY'",
                    Printable(ignored), name));
  }
  // Only the key of a panic is free text.
  if (name == "no_panic" || !rest.contains(',')) return {};
  return BadConfig(fmt::format(
      "--ignore: '{}' is not a signature; give each one its own --ignore",
      Printable(ignored)));
}

raft::Result<void> CheckNames(const Hello& hello,
                              const SubjectSettings& settings) {
  for (const std::string& name : settings.without) {
    if (Lists(kCapabilityNames, name)) continue;
    return BadConfig(fmt::format("--without: '{}' is not one of {}",
                                 Printable(name),
                                 fmt::join(kCapabilityNames, ", ")));
  }
  for (const std::string& ignored : settings.ignore) {
    if (auto valid = CheckIgnored(ignored); !valid) return valid;
  }
  std::vector<std::string_view> optional;
  for (const Invariant& invariant : invariants::All()) {
    if (invariant.level == Level::kOptional) optional.push_back(invariant.name);
  }
  for (const std::string& name : settings.with) {
    if (!Lists(optional, name)) {
      return BadConfig(fmt::format("--with: '{}' is not one of {}",
                                   Printable(name), fmt::join(optional, ", ")));
    }
    if (!hello.can.Has(Capability::kLog) || Lists(settings.without, "log")) {
      return BadConfig(fmt::format("--with {} needs the capability log", name));
    }
  }
  return {};
}

raft::Result<void> CheckSetup(const Hello& hello, const Setup& setup) {
  if (hello.can.Has(Capability::kLibrary)) return ValidateForSubject(setup);
  for (const SetupField& field : SetupFields()) {
    if (Lists(kSettingNames, field.name)) {
      if (FindOption(hello, field.name) == nullptr) continue;
      return BadConfig(fmt::format(
          "the subject's option {} has the name of a setting", field.name));
    }
    if (setup.*field.member == Setup().*field.member) continue;
    return BadConfig(
        fmt::format("the setting {} does not apply to a subject", field.name));
  }
  if (setup.drive > static_cast<uint64_t>(Drive::kSync)) {
    return BadConfig("drive must be atomic or sync for a subject");
  }
  return Validate(setup);
}

Setup DrawSubjectSetup(const Rules& rules, Random& random) {
  // Three voters reach most states, and reach them fastest.
  constexpr std::array<uint64_t, 12> kVoters = {3, 3, 3, 3, 3, 3,
                                                3, 5, 4, 2, 2, 1};
  Setup setup;
  setup.nodes = kVoters[random.Below(kVoters.size())];
  const uint64_t spares = random.Below(3);
  if (rules.Can(Capability::kChange)) setup.spares = spares;
  const bool holds_events = random.Below(3) != 0;
  if (holds_events && rules.Can(Capability::kDisk)) {
    setup.drive = static_cast<uint64_t>(Drive::kSync);
  }
  setup.clients = 1 + random.Below(4);
  setup.keys = 1 + random.Below(3);
  setup.jitter_seed = random.Next();
  if (rules.has_connections()) setup.link_capacity = kConnectionCapacity;
  return setup;
}

}  // namespace

Rules::Rules(const Hello& hello, const SubjectSettings& settings)
    : offered_(hello.can),
      has_connections_(hello.network == NetworkKind::kConnections),
      unchecked_(settings.ignore) {
  offered_.Add(Capability::kCrash);
  if (hello.network == NetworkKind::kDatagrams) {
    offered_.Add(Capability::kDuplicate);
  }
  can_ = offered_;
  for (size_t i = 0; i < kCapabilityNames.size(); ++i) {
    if (Lists(settings.without, kCapabilityNames[i])) {
      can_.Remove(static_cast<Capability>(i));
    }
  }
  for (const Invariant& invariant : invariants::SubjectInvariants()) {
    if (settings.black_box && invariant.level != Level::kBlackBox) {
      unchecked_.emplace_back(invariant.name);
    }
  }
  for (const Invariant& invariant : invariants::All()) {
    if (is_library() && !invariants::WhyNotForNode(invariant.name).empty()) {
      unchecked_.emplace_back(invariant.name);
    }
    if (invariant.level == Level::kBlackBox || is_library()) continue;
    const bool wanted =
        (invariant.level == Level::kProtocol && !settings.black_box) ||
        Lists(settings.with, invariant.name);
    if (wanted && Can(Capability::kLog) && Checks(invariant.name)) {
      step_invariants_.push_back(&invariant);
    } else {
      unchecked_.emplace_back(invariant.name);
    }
  }
}

bool Rules::Checks(std::string_view invariant) const {
  return !Lists(unchecked_, invariant);
}

std::vector<std::string> SplitIgnored(std::string_view value) {
  std::vector<std::string> parts;
  while (!value.empty()) {
    const size_t end = std::min(value.find_first_of(",:"), value.size());
    if (value.substr(end).starts_with(':')) {
      std::string_view key = value.substr(end + 1);
      if (key.starts_with(' ')) key.remove_prefix(1);
      parts.push_back(fmt::format("{}: {}", value.substr(0, end), key));
      break;
    }
    if (end != 0) parts.emplace_back(value.substr(0, end));
    value.remove_prefix(std::min(end + 1, value.size()));
  }
  return parts;
}

std::span<const std::string_view> SettingNames() { return kSettingNames; }

raft::Result<void> Set(const Hello& hello, std::string_view assignment,
                       Cluster& cluster) {
  const size_t equals = assignment.find('=');
  const std::string_view name = assignment.substr(0, equals);
  if (equals != std::string_view::npos && FindOption(hello, name) != nullptr) {
    auto& options = cluster.settings.options;
    std::erase_if(options, [&](const auto& one) { return one.first == name; });
    options.emplace_back(name, assignment.substr(equals + 1));
    return {};
  }
  if (equals == std::string_view::npos || Lists(kSettingNames, name) ||
      hello.can.Has(Capability::kLibrary)) {
    return harness::Set(cluster.setup, assignment);
  }
  std::vector<std::string_view> names(kSettingNames.begin(),
                                      kSettingNames.end());
  for (const Option& option : hello.options) names.push_back(option.name);
  return BadConfig(fmt::format("unknown setting '{}'; this subject has {}",
                               Printable(name), fmt::join(names, ", ")));
}

raft::Result<void> Normalize(const Hello& hello, Cluster& cluster) {
  if (auto valid = CheckNames(hello, cluster.settings); !valid) return valid;
  if (auto valid = CheckSetup(hello, cluster.setup); !valid) return valid;
  std::vector<std::pair<std::string, std::string>> options;
  options.reserve(hello.options.size());
  for (const Option& option : hello.options) {
    options.emplace_back(option.name, option.values.front().text);
  }
  for (const auto& [name, value] : cluster.settings.options) {
    const Option* option = FindOption(hello, name);
    if (option == nullptr) {
      return BadConfig(
          fmt::format("the subject has no option '{}'", Printable(name)));
    }
    if (const auto values = ValuesOf(*option); !Lists(values, value)) {
      return BadConfig(fmt::format("{} must be one of {}, not '{}'", name,
                                   fmt::join(values, ", "), Printable(value)));
    }
    options[static_cast<size_t>(option - hello.options.data())].second = value;
  }
  cluster.settings.options = std::move(options);
  cluster.settings.name = hello.name;
  return {};
}

raft::Result<Cluster> DrawCluster(const Session& session,
                                  const SubjectSettings& base,
                                  std::span<const std::string> pinned,
                                  Random& random) {
  const Hello& hello = session.hello();
  Cluster cluster = {DrawSubjectSetup(Rules(hello, base), random), base};
  const bool bounded_skew =
      std::ranges::any_of(pinned, [](const std::string& assignment) {
        return assignment.starts_with("max_skew=") &&
               assignment != "max_skew=0";
      });
  for (const Option& option : hello.options) {
    // An option that is wholly left to the session takes no draw, so adding one
    // does not change the meaning of stored fuzz inputs.
    const size_t choices = option.values.size() - option.undrawn;
    const uint64_t drawn = choices == 0 ? 0 : random.Below(choices);
    // A lease is unsafe by design if clocks drift without a bound.
    const bool unsafe = option.name == "lease_reads" && !bounded_skew;
    cluster.settings.options.emplace_back(
        option.name, option.values[unsafe ? 0 : drawn].text);
  }
  session.Draw(random, pinned, cluster);
  for (const std::string& assignment : pinned) {
    if (auto set = Set(hello, assignment, cluster); !set) {
      return std::unexpected(set.error());
    }
  }
  if (auto valid = Normalize(hello, cluster); !valid) {
    return std::unexpected(valid.error());
  }
  return cluster;
}

}  // namespace harness::subject
