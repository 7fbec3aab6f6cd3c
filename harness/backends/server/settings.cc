#include "harness/backends/server/settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <string_view>

namespace harness::server_sim {
namespace {

// In the order of Phase. The three kinds of runs take about 60%, 30% and 10% of
// the CPU time.
const OptionSpec& PhaseRow() {
  static const OptionSpec row = {
      "phase",
      {{0, 348, "faults"},
       {1, 16, "load"},
       {2, 32, "load_on_disk"},
       {3, 3, "soak"},
       {4, 1, "soak_on_disk"}},
      "`faults` in 87 runs of 100, a [steady "
      "load](server-simulation.md#steady-load) in 12, and a [soak "
      "test](server-simulation.md#soak-tests) in 1. The last two need 3 "
      "voters."};
  return row;
}

std::string PhasesOf(const SettingsRow& row) {
  if (row.backends == runs::kAll) return "";
  std::vector<std::string_view> phases;
  if ((row.backends & runs::kFaults) != 0) phases.emplace_back("`faults`");
  if ((row.backends & runs::kLoad) != 0) phases.emplace_back("`load`");
  if ((row.backends & runs::kSoak) != 0) phases.emplace_back("`soak`");
  return fmt::format(" Drawn for {}.", fmt::join(phases, " and "));
}

unsigned KindOf(Phase phase) {
  if (phase == Phase::kFaults) return runs::kFaults;
  return phase >= Phase::kSoak ? runs::kSoak : runs::kLoad;
}

// The CPU time grows with the square of the number.
uint64_t DrawNodes(bool has_faults, Random random) {
  constexpr auto kNodes =
      std::to_array<uint64_t>({3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5, 1, 1, 2, 2, 2});
  constexpr size_t kWithQuorumToSpare = 11;
  if (has_faults && random.Below(64) == 0) return 6 + random.Below(2);
  return kNodes[random.Below(has_faults ? kNodes.size() : kWithQuorumToSpare)];
}

}  // namespace

std::vector<Option> ServerOptions() {
  std::vector<Option> options = {Option::Of(PhaseRow())};
  for (const SettingsRow& row : SettingsRows())
    options.emplace_back(Option::Of(row)).help += PhasesOf(row);
  return options;
}

Settings SettingsOf(const Cluster& cluster) {
  Settings settings = {.setup = cluster.setup};
  ReadOptions(SettingsRows(), cluster.settings.options, settings);
  for (const auto& [name, value] : cluster.settings.options) {
    if (name == PhaseRow().name)
      settings.phase = static_cast<Phase>(PhaseRow().NumberOf(value));
  }
  if (!settings.is_soak()) return settings;
  if (settings.snapshot_every == 0) settings.snapshot_every = 20;
  if (settings.log_kept == 0) settings.log_kept = 5;
  if (settings.value_bytes_max == 0) settings.value_bytes_max = 10'000;
  return settings;
}

void DrawCluster(std::span<const std::string> pinned, uint64_t seed,
                 Cluster& cluster) {
  constexpr std::string_view kPrefix = "phase=";
  uint64_t phase = PhaseRow().Draw(seed, runs::kServers);
  for (uint64_t nodes = 1; nodes < kUndisturbedNodesMin; ++nodes) {
    if (std::ranges::count(pinned, fmt::format("nodes={}", nodes)) != 0)
      phase = 0;
  }
  for (const std::string_view assignment : pinned) {
    if (assignment.starts_with(kPrefix))
      phase = PhaseRow().NumberOf(assignment.substr(kPrefix.size()));
  }
  auto& options = cluster.settings.options;
  options.emplace_back(PhaseRow().name, PhaseRow().TextOf(phase));
  const unsigned kind = KindOf(static_cast<Phase>(phase));
  Setup& setup = cluster.setup;
  setup.nodes = DrawNodes(kind == runs::kFaults, KeyedRandom(seed, "nodes"));
  setup.spares =
      KeyedRandom(seed, "spares").Below(setup.nodes < 3 ? 4 : 2) != 0;
  setup.jitter_seed = KeyedRandom(seed, "jitter_seed").Next();
  for (const SettingsRow& row : SettingsRows()) {
    if ((row.backends & kind) != 0)
      options.emplace_back(row.name, row.TextOf(row.Draw(seed, kind)));
  }
}

std::vector<std::string> OutsidePremise(const Settings& settings) {
  std::vector<std::string> outside;
  if (!settings.is_load()) return outside;
  const std::map<std::string_view, uint64_t> premise = {
      {"rtt_ms", 100}, {"fsync_ms", 50}, {"write_percent", 25}};
  for (const SettingsRow& row : SettingsRows()) {
    const uint64_t value = settings.*row.member;
    const bool is_of_faults =
        (row.backends & (runs::kFaults | runs::kLoad)) == runs::kFaults;
    if ((premise.contains(row.name) && value > premise.at(row.name)) ||
        (is_of_faults && value != row.values.front().number)) {
      outside.push_back(fmt::format("{}={}", row.name, value));
    }
  }
  return outside;
}

}  // namespace harness::server_sim
