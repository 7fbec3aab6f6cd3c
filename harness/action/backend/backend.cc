#include "harness/action/backend/backend.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <memory>

#include "harness/action/backend/draw_setup.h"
#include "harness/action/check_properties.h"
#include "harness/world/printable.h"
#include "invariants/node_invariants.h"
#include "invariants/server_invariants.h"
#include "invariants/subject_invariants.h"

namespace harness {
namespace {

std::unexpected<raft::Error> BadConfig(std::string why) {
  return raft::Fail(raft::ErrorCode::kBadConfig, std::move(why));
}

std::vector<std::string_view> ValuesOf(const Option& option) {
  std::vector<std::string_view> values;
  values.reserve(option.values.size());
  for (const Option::Value& value : option.values) values.push_back(value.text);
  return values;
}

raft::Result<void> CheckIgnored(std::string_view ignored) {
  const std::string_view name = ignored.substr(0, ignored.find(':'));
  if (invariants::FindInvariant(name) == nullptr &&
      std::ranges::count(invariants::NodeInvariants(), name,
                         &invariants::Invariant::name) == 0 &&
      std::ranges::count(invariants::ServerInvariants(), name,
                         &invariants::Invariant::name) == 0) {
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
  // Only the key of a panic, an exception or a property is free text.
  if (name == "no_panic" || name == "no_machine_failure" ||
      name == kUserProperty || !rest.contains(','))
    return {};
  return BadConfig(fmt::format(
      "--ignore: '{}' is not a signature; give each one its own --ignore",
      Printable(ignored)));
}

Setup DrawSmallSetup(Setup setup, Capabilities can, Random& random) {
  // Three voters reach most states, and reach them fastest.
  constexpr std::array<uint64_t, 12> kVoters = {3, 3, 3, 3, 3, 3,
                                                3, 5, 4, 2, 2, 1};
  setup.nodes = kVoters[random.Below(kVoters.size())];
  const uint64_t spares = random.Below(3);
  if (can.Has(Capability::kChange)) setup.spares = spares;
  const bool holds_events = random.Below(3) != 0;
  if (holds_events && can.Has(Capability::kDisk)) {
    setup.drive = static_cast<uint64_t>(Drive::kSync);
  }
  setup.clients = 1 + random.Below(4);
  setup.keys = 1 + random.Below(3);
  setup.jitter_seed = random.Next();
  return setup;
}

class ValueBackend final : public Backend {
 public:
  ValueBackend() : Backend({}) {}

  Capabilities capabilities(
      const SubjectSettings& /*settings*/) const override {
    return kCoreCapabilities;
  }
  World Start(const Cluster& cluster) override {
    World world(logger, cluster.setup);
    SetProperties(world, properties);
    world.filter = ViolationFilter(cluster.settings.ignore);
    return world;
  }
  World WithoutStart(const Cluster& cluster) override {
    std::vector<std::shared_ptr<Member>> members;
    for (raft::NodeId id = 1; id <= cluster.setup.total(); ++id) {
      members.push_back(std::make_shared<Replica>(cluster.setup, id,
                                                  std::string("not started")));
    }
    World world(cluster.setup, std::move(members));
    world.filter = ViolationFilter(cluster.settings.ignore);
    return world;
  }
  NoEffect IneffectiveSettings(const Cluster& cluster) const override {
    NoEffect found;
    for (const SetupField& field : SetupFields()) {
      if (cluster.setup.*field.member != 0 && !field.has_effect(cluster.setup))
        found.emplace(field.name, fmt::format("it needs {}", field.needs));
    }
    return found;
  }

 private:
  raft::Result<void> Check(const Cluster& cluster) const override {
    return Validate(cluster.setup);
  }
  raft::Result<Cluster> DrawFreely(const SubjectSettings& base,
                                   std::span<const std::string> pinned,
                                   Random& random) const override {
    const raft::Result<Setup> setup = DrawSetup(random, pinned);
    if (!setup) return std::unexpected(setup.error());
    return Cluster{*setup, base};
  }
};

}  // namespace

Option Option::Of(const OptionSpec& row) {
  Option option = {.name = std::string(row.name),
                   .values = {},
                   .help = std::string(row.help),
                   .number_min = row.least,
                   .number_max = row.most,
                   .standard = row.standard ? row.TextOf(*row.standard) : "",
                   .library_field = std::string(row.library_field)};
  for (const OptionValue& value : row.values)
    option.values.push_back({value.Text()});
  return option;
}

bool Option::Lists(std::string_view text) const {
  return std::ranges::count(values, text, &Value::text) != 0;
}

bool Option::Takes(std::string_view text) const {
  uint64_t number = 0;
  std::from_chars(std::to_address(text.begin()), std::to_address(text.end()),
                  number);
  return Lists(text) ||
         (number_max != 0 && number >= number_min && number <= number_max &&
          text == std::to_string(number));
}

std::shared_ptr<Backend> OpenCore() { return std::make_shared<ValueBackend>(); }

raft::Result<void> Backend::Set(std::string_view assignment,
                                Cluster& cluster) const {
  const size_t equals = assignment.find('=');
  const bool has_value = equals != std::string_view::npos;
  const std::string_view name = assignment.substr(0, equals);
  if (has_value && std::ranges::count(info_.options, name, &Option::name) > 0) {
    auto& options = cluster.settings.options;
    std::erase_if(options, [&](const auto& one) { return one.first == name; });
    options.emplace_back(name, assignment.substr(equals + 1));
    return {};
  }
  std::vector<std::string_view> names;
  for (const SetupField& field : SetupFields()) {
    if (Takes(field)) names.push_back(field.name);
  }
  if (!has_value || can(Capability::kLibrary) ||
      std::ranges::count(names, name) > 0) {
    return harness::Set(cluster.setup, assignment);
  }
  for (const Option& option : info_.options) names.push_back(option.name);
  return BadConfig(fmt::format("unknown setting '{}'; this subject has {}",
                               Printable(name), fmt::join(names, ", ")));
}

raft::Result<void> Backend::Normalize(Cluster& cluster) const {
  for (const std::string& ignored : Unreported(cluster.settings)) {
    if (auto valid = CheckIgnored(ignored); !valid) return valid;
  }
  if (cluster.settings.calls_only && !TestsAStateMachine())
    return BadConfig("calls_only needs the program of a state machine");
  if (auto valid = Check(cluster); !valid) return valid;
  std::vector<std::pair<std::string, std::string>> options;
  options.reserve(info_.options.size());
  for (const Option& option : info_.options) {
    options.emplace_back(option.name, option.values.front().text);
  }
  for (const auto& [name, value] : cluster.settings.options) {
    const auto option = std::ranges::find(info_.options, name, &Option::name);
    if (option == info_.options.end()) {
      return BadConfig(
          fmt::format("the subject has no option '{}'", Printable(name)));
    }
    if (!option->Takes(value)) {
      return BadConfig(
          fmt::format("{} must be one of {}{}, not '{}'", name,
                      fmt::join(ValuesOf(*option), ", "),
                      option->number_max == 0
                          ? ""
                          : fmt::format(", or a number from {} to {}",
                                        option->number_min, option->number_max),
                      Printable(value)));
    }
    options[static_cast<size_t>(option - info_.options.begin())].second = value;
  }
  cluster.settings.options = std::move(options);
  cluster.settings.name = info_.name;
  return {};
}

raft::Result<Cluster> Backend::Draw(const SubjectSettings& base,
                                    std::span<const std::string> pinned,
                                    Random& random) const {
  raft::Result<Cluster> cluster = DrawFreely(base, pinned, random);
  if (!cluster) return cluster;
  for (const std::string& assignment : pinned) {
    if (auto set = Set(assignment, *cluster); !set) {
      return std::unexpected(set.error());
    }
  }
  if (auto valid = Normalize(*cluster); !valid) {
    return std::unexpected(valid.error());
  }
  return cluster;
}

bool Backend::Proceed() {
  if (const char* reason = reason_to_stop ? reason_to_stop() : nullptr) {
    Fail({raft::ErrorCode::kStopped, std::string(reason)});
  }
  return !error_;
}

Cluster DrawSmallCluster(const Backend& backend, const SubjectSettings& base,
                         std::span<const std::string> pinned, Random& random) {
  Cluster cluster = {DrawSmallSetup(backend.DefaultCluster().setup,
                                    backend.capabilities(base), random),
                     base};
  const bool bounded_skew =
      std::ranges::any_of(pinned, [](const std::string& assignment) {
        return assignment.starts_with("max_skew=") &&
               assignment != "max_skew=0";
      });
  for (const Option& option : backend.info().options) {
    const uint64_t drawn = random.Below(option.values.size());
    // A lease is unsafe by design if clocks drift without a bound.
    const bool unsafe = option.name == "lease_reads" && !bounded_skew;
    cluster.settings.options.emplace_back(
        option.name, option.values[unsafe ? 0 : drawn].text);
  }
  return cluster;
}

}  // namespace harness
