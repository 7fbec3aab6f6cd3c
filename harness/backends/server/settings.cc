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
  uint64_t one_in = 0;  // Unless it is 0, so few runs have another value.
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
      // They take most of the CPU time of a run that has them.
      rare(4, {"requests_per_s",
               &S::requests_per_s,
               kFaults,
               {0, 10, 50},
               "Background requests.",
               {500}}),
      {"buffer_bytes",
       &S::buffer_bytes,
       kFaults,
       {4 << 20, 65'536, 4096, 512, 64},
       "The size of socket buffers. A small one also shortens the round trip, "
       "so that the link keeps its rate."},
      {"fragments",
       &S::fragments,
       kAll,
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
       kFaults | kLoad,
       {1, 0},
       "0: members send no digests, as with a state machine that has none."},
      rare(4, {"outbox_bytes",
               &S::outbox_bytes,
               kFaults,
               {0, 3000},
               "`OutboxLimits::bytes_max`."}),
      rare(4, {"frame_bytes",
               &S::frame_bytes,
               kFaults,
               {0, 4096},
               "`PeerOptions::frame_bytes_max`."}),
      rare(4, {"snapshot_post_bytes",
               &S::snapshot_post_bytes,
               kFaults,
               {0, 3000},
               "`PeerOptions::snapshot_bytes_max`."}),
      {"head_bytes",
       &S::head_bytes,
       kFaults | kLoad,
       {0, 1024},
       "`ServerLimits::head_bytes_max`, for clients and peers."},
      {"linger_ms",
       &S::linger_ms,
       kFaults | kLoad,
       {0, 3000},
       "`ServerLimits::linger` for clients."},
      {"retransmits",
       &S::retransmits,
       kFaults | kLoad,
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
      {"probing_ms",
       &S::probing_ms,
       kFaults | kLoad,
       {0, 700},
       "`PeerTimes::probing`."},
      {"snapshot_response_ms",
       &S::snapshot_response_ms,
       kFaults,
       {0, 12'000},
       "`PeerTimes::snapshot_answer`."},
      {"sessions_kept",
       &S::sessions_kept,
       kFaults | kLoad,
       {0, 2},
       "The clients whose sessions the store keeps at least."},
      {"redirects",
       &S::redirects,
       kFaults | kLoad,
       {1, 0, 2, 3},
       "0: members announce no client URL, so a follower passes a membership "
       "change on to the leader. 2: `--listen 0.0.0.0`. 3: `--advertise`."},
      rare(8, {"compat",
               &S::compat,
               kFaults,
               {0, 1},
               "1: `--compat raftexample`. The requests that it lacks and "
               "`flip_bit` are no-ops."}),
      rare(4, {"pre_vote",
               &S::pre_vote,
               kFaults | kLoad,
               {1, 0},
               "0: members campaign without a pre-vote. Under load, `outage` "
               "is then ignored."}),
      {"tick_ms",
       &S::tick_ms,
       kFaults,
       {100, 200, 50},
       "As `--tick`. The election timeout stays 1 s."},
      {"timeout_ms", &S::timeout_ms, kFaults, {5000, 2000}, "As `--timeout`."},
      {"batch_delay_ms",
       &S::batch_delay_ms,
       kFaults | kLoad,
       {5, 0, 20},
       "As `--batch-delay`."},
      {"cluster_id",
       &S::cluster_id,
       kFaults | kLoad,
       {0, 4096},
       "As `--cluster-id`. 0: it is derived."},
      {"small_files",
       &S::small_files,
       kFaults,
       {0, 1},
       "1: log segments have 16 KiB, and 1,000 bytes of entries stay in "
       "memory."},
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

// The three kinds of runs take about 60%, 30% and 10% of the CPU time.
std::string_view DrawPhase(Random& random) {
  const uint64_t draw = random.Below(100);
  if (draw == 0) return kPhaseNames[random.Below(4) == 0 ? 4 : 3];
  return kPhaseNames[draw <= 4 ? 1 : draw <= 12 ? 2 : 0];
}

// The CPU time grows with the square of the number.
uint64_t DrawNodes(bool has_faults, Random& random) {
  constexpr auto kNodes =
      std::to_array<uint64_t>({3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5, 1, 1, 2, 2, 2});
  constexpr size_t kWithQuorumToSpare = 11;
  if (has_faults && random.Below(64) == 0) return 6 + random.Below(2);
  return kNodes[random.Below(has_faults ? kNodes.size() : kWithQuorumToSpare)];
}

}  // namespace

std::vector<Option> ServerOptions() {
  std::vector<Option> options = {
      {.name = "phase",
       .values = {},
       .help = "`faults` in 87 runs of 100, a [steady "
               "load](server-simulation.md#steady-load) in 12, and a [soak "
               "test](server-simulation.md#soak-tests) in 1. The last two need "
               "3 voters."}};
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

void DrawCluster(std::span<const std::string> pinned, Random& random,
                 Cluster& cluster) {
  constexpr std::string_view kPrefix = "phase=";
  std::string_view phase = DrawPhase(random);
  for (uint64_t nodes = 1; nodes < kUndisturbedNodesMin; ++nodes) {
    if (std::ranges::count(pinned, fmt::format("nodes={}", nodes)) != 0)
      phase = kPhaseNames[0];
  }
  for (const std::string_view assignment : pinned) {
    if (assignment.starts_with(kPrefix))
      phase = assignment.substr(kPrefix.size());
  }
  SubjectSettings& settings = cluster.settings;
  settings.options.emplace_back("phase", phase);
  const bool has_faults = phase == kPhaseNames[0];
  cluster.setup.nodes = DrawNodes(has_faults, random);
  cluster.setup.spares = random.Below(cluster.setup.nodes < 3 ? 4 : 2) != 0;
  cluster.setup.jitter_seed = random.Next();
  const unsigned use = has_faults                  ? kFaults
                       : phase.starts_with("soak") ? kSoak
                                                   : kLoad;
  // Independent draws would rarely let one snapshot travel in chunks for long.
  std::map<std::string_view, uint64_t> fixed;
  if (has_faults && random.Below(4) == 0) {
    fixed = {{"snapshot_every", 10},    {"log_kept", 2},
             {"chunk_bytes", 2000},     {"requests_per_s", 0},
             {"client_connections", 0}, {"quota_bytes", 0},
             {"frame_bytes", 0},        {"compat", 0}};
  }
  for (const OptionRow& row : OptionRows()) {
    if ((row.use & use) == 0) continue;
    // Frequent snapshots of a large state would take most of the CPU time.
    const bool is_costly =
        !has_faults && row.field == &Settings::snapshot_every;
    const size_t count = is_costly ? 2 : row.values.size();
    const uint64_t value =
        row.values[row.one_in == 0                 ? random.Below(count)
                   : random.Below(row.one_in) == 0 ? 1 + random.Below(count - 1)
                                                   : 0];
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
