#include "harness/backends/server/settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <string_view>

namespace harness::server_sim {
namespace {

constexpr auto kPhaseNames = std::to_array<std::string_view>(
    {"faults", "load", "load_on_disk", "soak", "soak_on_disk"});

// The kinds of phases that an option is drawn for.
constexpr unsigned kFaults = 1;
constexpr unsigned kLoad = 2;
constexpr unsigned kSoak = 4;
constexpr unsigned kAll = kFaults | kLoad | kSoak;

// The minimizer moves only towards the first value, so it keeps the premise.
struct OptionRow {
  std::string_view name;
  uint64_t Settings::* field = nullptr;
  unsigned use = kAll;
  std::vector<uint64_t> values;
  std::string_view help;
  std::vector<uint64_t> undrawn = {};
  uint64_t premise_max = UINT64_MAX;
  uint64_t one_in = 0;  // Unless it is 0, so few runs have the second value.
};

// NOLINTNEXTLINE(readability-function-size): a table.
const std::vector<OptionRow>& OptionRows() {
  using S = Settings;
  const auto rare = [](uint64_t one_in, OptionRow row) {
    row.one_in = one_in;
    return row;
  };
  static const std::vector<OptionRow> rows = {
      {"link_kb_per_s",
       &S::link_kb_per_s,
       kAll,
       {1000, 2000, 500, 250},
       "The rate of each link between members.",
       {20'000}},
      {"rtt_ms",
       &S::rtt_ms,
       kAll,
       {1, 10, 40, 100},
       "The round trip of each link between members.",
       {400},
       100},
      {"fsync_ms",
       &S::fsync_ms,
       kAll,
       {1, 5, 20, 50},
       "The longest fsync.",
       {200},
       50},
      {"snapshot_every",
       &S::snapshot_every,
       kFaults | kLoad,
       {0, 500, 20, 10},
       "Entries between snapshots. 0: by the size of the log, or 20 in a soak "
       "test."},
      {"requests_per_s",
       &S::requests_per_s,
       kFaults,
       {0, 10, 50},
       "Background requests.",
       {500}},
      {"buffer_bytes",
       &S::buffer_bytes,
       kFaults,
       {4 << 20, 65'536, 4096, 512, 64},
       "The size of socket buffers. A small one also shortens the round trip, "
       "so that the link keeps its rate."},
      {"fragments",
       &S::fragments,
       kFaults | kSoak,
       {0, 1},
       "1: a read of a socket may end at any byte."},
      {"leases",
       &S::leases,
       kFaults | kSoak,
       {0, 1},
       "1: members serve lease reads."},
      {"log_kept",
       &S::log_kept,
       kFaults | kSoak,
       {0, 10, 2},
       "The entries that stay before a snapshot (`NodeOptions`)."},
      {"chunk_bytes",
       &S::chunk_bytes,
       kFaults | kSoak,
       {0, 5000, 2000},
       "`DiskOptions::snapshot_chunk_bytes`."},
      {"outbox_messages",
       &S::outbox_messages,
       kFaults,
       {0, 4},
       "`OutboxLimits::messages_max`."},
      {"client_connections",
       &S::client_connections,
       kFaults,
       {0, 64, 8},
       "`ServerLimits::connections_max` for clients."},
      {"value_bytes_max",
       &S::value_bytes_max,
       kFaults,
       {0, 50'000},
       "The longest value."},
      {"quota_bytes",
       &S::quota_bytes,
       kFaults,
       {0, 70'000},
       "As `--quota-bytes`. 0: 1 GiB."},
      {"write_percent",
       &S::write_percent,
       kLoad,
       {5, 10, 25},
       "The share of a link's rate that writes take.",
       {60},
       25},
      {"writes_per_s",
       &S::writes_per_s,
       kLoad,
       {40, 100},
       "The rate of writes."},
      {"reads_per_s",
       &S::reads_per_s,
       kLoad,
       {0, 20, 50, 400},
       "The rate of reads."},
      {"state_kb",
       &S::state_kb,
       kLoad,
       {0, 1000, 3000},
       "The size of the state.",
       {30'000}},
      {"streamed",
       &S::streamed,
       kLoad,
       {1, 0},
       "1: a state on disk restores in pieces."},
      {"digests",
       &S::digests,
       kFaults,
       {1, 0},
       "0: members send no digests, as with a state machine that has none."},
      rare(6, {"outbox_bytes",
               &S::outbox_bytes,
               kFaults,
               {0, 3000},
               "`OutboxLimits::bytes_max`."}),
      rare(6, {"frame_bytes",
               &S::frame_bytes,
               kFaults,
               {0, 4096},
               "`PeerOptions::frame_bytes_max`."}),
      rare(6, {"snapshot_post_bytes",
               &S::snapshot_post_bytes,
               kFaults,
               {0, 3000},
               "`PeerOptions::snapshot_bytes_max`."}),
      rare(4, {"head_bytes",
               &S::head_bytes,
               kFaults,
               {0, 1024},
               "`ServerLimits::head_bytes_max`, for clients and peers."}),
      {"linger_ms",
       &S::linger_ms,
       kFaults,
       {0, 3000},
       "`ServerLimits::linger` for clients."},
      {"retransmits",
       &S::retransmits,
       kFaults,
       {0, 1},
       "1: a cut stops both directions of a connection, which then waits for "
       "its next [retransmission](server-simulation.md#faults)."},
      {"progress_ms",
       &S::progress_ms,
       kFaults,
       {0, 2400, 9000},
       "`PeerTimes::progress` and `introduced`, and 3 times `heartbeat`."},
      {"redial_ms",
       &S::redial_ms,
       kFaults,
       {0, 20, 1000},
       "`PeerTimes::redial`."},
      rare(4, {"probing_ms",
               &S::probing_ms,
               kFaults,
               {0, 700},
               "`PeerTimes::probing`."}),
      rare(3, {"snapshot_response_ms",
               &S::snapshot_response_ms,
               kFaults,
               {0, 12'000},
               "`PeerTimes::snapshot_answer`."}),
      {"sessions_kept",
       &S::sessions_kept,
       kFaults,
       {0, 2},
       "The clients whose sessions the store keeps at least."},
      {"redirects",
       &S::redirects,
       kFaults,
       {1, 0},
       "0: members announce no client URL, so a follower passes a membership "
       "change on to the leader."},
      {"value_bytes",
       &S::value_bytes,
       kSoak,
       {20, 300},
       "The size of each written value."},
      {"cache_bytes",
       &S::cache_bytes,
       kSoak,
       {20'000, 1000},
       "The bytes of the newest entries that stay in memory (`DiskOptions`)."},
      {"reconnections",
       &S::reconnections,
       kSoak,
       {0, 1},
       "1: each cycle resets all connections."},
      {"elections",
       &S::elections,
       kSoak,
       {0, 1},
       "1: each cycle has a leadership transfer or the loss of the leader."},
      {"refusals",
       &S::refusals,
       kSoak,
       {0, 1},
       "1: some requests are too long, fail their condition, or come in a "
       "burst past `calls_max`."},
      {"catch_ups",
       &S::catch_ups,
       kSoak,
       {0, 1},
       "1: in each cycle, a follower is cut off until it needs a snapshot."},
  };
  return rows;
}

std::string HelpOf(const OptionRow& row) {
  if (row.use == kAll) return std::string(row.help);
  std::vector<std::string_view> phases;
  if ((row.use & kFaults) != 0) phases.emplace_back("`faults`");
  if ((row.use & kLoad) != 0) phases.emplace_back("`load`");
  if ((row.use & kSoak) != 0) phases.emplace_back("`soak`");
  return fmt::format("{} Drawn for {}.", row.help, fmt::join(phases, " and "));
}

// Of 20 runs, 13 have faults, 6 a load and 1 a soak test.
std::string_view DrawPhase(Random& random) {
  const uint64_t draw = random.Below(20);
  if (draw == 19) return kPhaseNames[random.Below(4) == 0 ? 4 : 3];
  return kPhaseNames[draw < 13 ? 0 : draw < 15 ? 1 : 2];
}

}  // namespace

std::vector<Option> ServerOptions() {
  std::vector<Option> options = {
      {.name = "phase",
       .values = {},
       .help = "`faults` in 13 runs of 20, a [steady "
               "load](server-simulation.md#steady-load) in 6, and a [soak "
               "test](server-simulation.md#soak-tests) in 1."}};
  for (const std::string_view name : kPhaseNames)
    options[0].values.push_back({std::string(name)});
  for (const OptionRow& row : OptionRows()) {
    options.push_back(
        {std::string(row.name), {}, row.undrawn.size(), HelpOf(row)});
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
  if (!settings.is_soak()) return settings;
  if (settings.snapshot_every == 0) settings.snapshot_every = 20;
  if (settings.log_kept == 0) settings.log_kept = 5;
  if (settings.value_bytes_max == 0) settings.value_bytes_max = 10'000;
  return settings;
}

void DrawOptions(std::span<const std::string> pinned, Random& random,
                 SubjectSettings& settings) {
  constexpr std::string_view kPrefix = "phase=";
  std::string_view phase = DrawPhase(random);
  for (const std::string_view assignment : pinned) {
    if (assignment.starts_with(kPrefix))
      phase = assignment.substr(kPrefix.size());
  }
  settings.options.emplace_back("phase", phase);
  const bool has_faults = phase == kPhaseNames[0];
  const unsigned use = has_faults                  ? kFaults
                       : phase.starts_with("soak") ? kSoak
                                                   : kLoad;
  // Independent draws would rarely let one snapshot travel in chunks for long.
  std::map<std::string_view, uint64_t> fixed;
  if (has_faults && random.Below(4) == 0) {
    fixed = {{"snapshot_every", 10},    {"log_kept", 2},
             {"chunk_bytes", 2000},     {"requests_per_s", 0},
             {"client_connections", 0}, {"quota_bytes", 0},
             {"frame_bytes", 0}};
  }
  for (const OptionRow& row : OptionRows()) {
    if ((row.use & use) == 0) continue;
    // Frequent snapshots of a large state would take most of the CPU time.
    const bool is_costly =
        !has_faults && row.field == &Settings::snapshot_every;
    const uint64_t value =
        row.one_in != 0
            ? row.values[random.Below(row.one_in) == 0 ? 1 : 0]
            : row.values[random.Below(is_costly ? 2 : row.values.size())];
    settings.options.emplace_back(
        row.name,
        std::to_string(fixed.try_emplace(row.name, value).first->second));
  }
}

std::vector<std::string> OutsidePremise(const Settings& settings) {
  std::vector<std::string> outside;
  if (!settings.is_load()) return outside;
  for (const OptionRow& row : OptionRows()) {
    const uint64_t value = settings.*row.field;
    if (value > row.premise_max ||
        ((row.use & (kFaults | kLoad)) == kFaults && value != row.values[0])) {
      outside.push_back(fmt::format("{}={}", row.name, value));
    }
  }
  return outside;
}

}  // namespace harness::server_sim
