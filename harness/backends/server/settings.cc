#include "harness/backends/server/settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <string_view>

namespace harness::server_sim {
namespace {

constexpr auto kPhaseNames =
    std::to_array<std::string_view>({"faults", "load", "load_on_disk"});

enum class DrawnFor : uint8_t { kAll, kFaults, kLoad };

// The minimizer moves only towards the first value, so it keeps the premise.
struct OptionRow {
  std::string_view name;
  uint64_t Settings::* field = nullptr;
  DrawnFor use = DrawnFor::kAll;
  std::vector<uint64_t> values;
  std::vector<uint64_t> undrawn = {};
  uint64_t premise_max = UINT64_MAX;
};

const std::vector<OptionRow>& OptionRows() {
  using enum DrawnFor;
  using S = Settings;
  static const std::vector<OptionRow> rows = {
      {"link_kb_per_s",
       &S::link_kb_per_s,
       kAll,
       {1000, 2000, 500, 250},
       {20'000}},
      {"rtt_ms", &S::rtt_ms, kAll, {1, 10, 40, 100}, {400}, 100},
      {"fsync_ms", &S::fsync_ms, kAll, {1, 5, 20, 50}, {200}, 50},
      {"snapshot_every", &S::snapshot_every, kAll, {0, 500, 20, 10}},
      {"requests_per_s", &S::requests_per_s, kFaults, {0, 10, 50}, {500}},
      {"buffer_bytes",
       &S::buffer_bytes,
       kFaults,
       {4 << 20, 65'536, 4096, 512, 64}},
      {"fragments", &S::fragments, kFaults, {0, 1}},
      {"leases", &S::leases, kFaults, {0, 1}},
      {"log_kept", &S::log_kept, kFaults, {0, 10, 2}},
      {"chunk_bytes", &S::chunk_bytes, kFaults, {0, 5000, 2000}},
      {"outbox_messages", &S::outbox_messages, kFaults, {0, 4}},
      {"client_connections", &S::client_connections, kFaults, {0, 64, 8}},
      {"value_bytes_max", &S::value_bytes_max, kFaults, {0, 50'000}},
      {"quota_bytes", &S::quota_bytes, kFaults, {0, 70'000}},
      {"write_percent", &S::write_percent, kLoad, {5, 10, 25}, {60}, 25},
      {"writes_per_s", &S::writes_per_s, kLoad, {40, 100}},
      {"reads_per_s", &S::reads_per_s, kLoad, {0, 20, 50, 400}},
      {"state_kb", &S::state_kb, kLoad, {0, 1000, 3000}, {30'000}},
      {"streamed", &S::streamed, kLoad, {1, 0}},
      {"digests", &S::digests, kFaults, {1, 0}},
  };
  return rows;
}

}  // namespace

std::vector<Option> ServerOptions() {
  std::vector<Option> options = {{.name = "phase", .values = {}}};
  for (const std::string_view name : kPhaseNames)
    options[0].values.push_back({std::string(name)});
  for (const OptionRow& row : OptionRows()) {
    options.push_back({std::string(row.name), {}, row.undrawn.size()});
    for (const auto* const values : {&row.values, &row.undrawn}) {
      for (const uint64_t value : *values)
        options.back().values.push_back({std::to_string(value)});
    }
  }
  return options;
}

Settings SettingsOf(const Cluster& cluster) {
  Settings settings = {.setup = cluster.setup};
  for (const OptionRow& row : OptionRows()) settings.*row.field = row.values[0];
  for (const auto& [name, value] : cluster.settings.options) {
    const auto row = std::ranges::find(OptionRows(), name, &OptionRow::name);
    if (row != OptionRows().end()) {
      std::from_chars(value.data(), value.data() + value.size(),
                      settings.*row->field);
    } else {
      settings.phase = static_cast<Phase>(
          std::ranges::find(kPhaseNames, value) - kPhaseNames.begin());
    }
  }
  return settings;
}

void DrawOptions(std::span<const std::string> pinned, Random& random,
                 SubjectSettings& settings) {
  constexpr std::string_view kPrefix = "phase=";
  constexpr auto kShares =
      std::to_array<size_t>({0, 0, 0, 0, 0, 0, 0, 1, 2, 2});
  std::string_view phase = kPhaseNames[kShares[random.Below(kShares.size())]];
  for (const std::string_view assignment : pinned) {
    if (assignment.starts_with(kPrefix))
      phase = assignment.substr(kPrefix.size());
  }
  settings.options.emplace_back("phase", phase);
  const bool has_faults = phase == kPhaseNames[0];
  // Independent draws would rarely let one snapshot travel in chunks for long.
  std::map<std::string_view, uint64_t> fixed;
  if (has_faults && random.Below(4) == 0) {
    fixed = {{"snapshot_every", 10},    {"log_kept", 2},
             {"chunk_bytes", 2000},     {"requests_per_s", 0},
             {"client_connections", 0}, {"quota_bytes", 0}};
  }
  for (const OptionRow& row : OptionRows()) {
    if (row.use == (has_faults ? DrawnFor::kLoad : DrawnFor::kFaults)) continue;
    // Frequent snapshots of a large state would take most of the CPU time.
    const bool is_costly =
        !has_faults && row.field == &Settings::snapshot_every;
    const uint64_t value =
        row.values[random.Below(is_costly ? 2 : row.values.size())];
    settings.options.emplace_back(
        row.name,
        std::to_string(fixed.try_emplace(row.name, value).first->second));
  }
}

std::vector<std::string> OutsidePremise(const Settings& settings) {
  std::vector<std::string> outside;
  if (settings.phase == Phase::kFaults) return outside;
  for (const OptionRow& row : OptionRows()) {
    const uint64_t value = settings.*row.field;
    if (value > row.premise_max ||
        (row.use == DrawnFor::kFaults && value != row.values[0])) {
      outside.push_back(fmt::format("{}={}", row.name, value));
    }
  }
  return outside;
}

}  // namespace harness::server_sim
