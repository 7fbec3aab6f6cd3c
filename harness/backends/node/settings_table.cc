// The values that each option of a simulated node may have, and their draw.
#include <algorithm>
#include <charconv>
#include <map>
#include <memory>
#include <numeric>
#include <string>
#include <string_view>

#include "harness/backends/node/scaled_limits.h"
#include "harness/backends/node/settings.h"
#include "harness/backends/node/settings_help.h"
#include "harness/world/random.h"

namespace harness::node_sim {
namespace {

struct Value {
  uint64_t number = 0;
  std::string_view name = {};  // Empty: the number is its name.

  std::string Text() const {
    return name.empty() ? std::to_string(number) : std::string(name);
  }
};

struct Row {
  std::string_view name;
  uint64_t Settings::* member;
  // A trace that does not name the option has the first value.
  std::vector<Value> values;
  // Unless it is empty, CombineOptions draws the value with these weights.
  // Stored fuzz inputs keep their meaning if a new option has weights.
  std::vector<uint64_t> weights = {};
  std::string standard = {};  // The library's default, if there is one.
  size_t undrawn = 0;         // As in Option.
};

// A default reserve or preallocated segment would take over 64 MB for each
// node.
void AddDefaults(std::vector<Row>& rows) {
  const raft::NodeOptions node = {.config = raft::Config::Recommended(1),
                                  .founders = {}};
  const raft::durable::DiskOptions disk;
  const std::map<std::string_view, uint64_t> defaults = {
      {"identity", static_cast<uint64_t>(node.identity)},
      {"batch_delay", node.batch_delay_max.count()},
      {"delivers_at_most_once", node.delivers_at_most_once},
      {"calls_max", node.calls_max},
      {"messages_max", node.messages_max},
      {"batches_max", node.batches_max},
      {"snapshot_every", node.snapshot_every},
      {"log_kept", node.log_kept},
      {"log_kept_max", node.log_kept_max},
      {"snapshots_kept", disk.snapshots_kept},
      {"segment_bytes", disk.log.segment_bytes},
      {"cache_bytes", disk.cache_bytes},
      {"snapshot_chunk_bytes", kWholeSnapshots},
      {"unequal_timeouts", 0},
      {"yields_when_sick", node.yields_when_sick},
      {"result_bytes_max", node.result_bytes_max},
      {"admit", node.admit != nullptr},
      {"empty_repeated_probes", node.config.empty_repeated_probes},
      {"command_bytes_max", node.command_bytes_max},
      {"message_bytes_max", node.message_bytes_max},
      {"snapshot_bytes_max", node.snapshot_bytes_max},
      {"snapshot_log_bytes_min", node.snapshot_log_bytes_min},
      {"log_kept_bytes", node.log_kept_bytes},
      {"log_kept_bytes_max", node.log_kept_bytes_max},
      {"open_segments_max", disk.log.open_segments_max},
      {"detects_lost_tail", disk.log.detects_lost_tail},
      {"term_bound_step", node.term_bound_step},
      {"old_changes", node.old_changes},
      {"waived_checks", 0},
  };
  for (const auto& [name, number] : defaults) {
    Row& row = *std::ranges::find(rows, name, &Row::name);
    auto value = std::ranges::find(row.values, number, &Value::number);
    if (value == row.values.end()) {
      value = row.values.insert(value, {number, "default"});
      row.undrawn = 1;
    }
    row.standard = value->Text();
  }
}

const Value& DrawWeighted(const Row& row, Random& random) {
  uint64_t draw =
      random.Below(std::reduce(row.weights.begin(), row.weights.end()));
  size_t at = 0;
  while (draw >= row.weights[at]) draw -= row.weights[at++];
  return row.values[at];
}

// The default, and in 1 run of `one_in` a value that short runs reach.
Row Limit(std::string_view name, uint64_t Settings::* member, uint64_t standard,
          uint64_t small, uint64_t one_in) {
  return {name, member, {{standard, "default"}, {small}}, {one_in - 1, 1}};
}

Value Mode(raft::IdentityMode mode, std::string_view name) {
  return {static_cast<uint64_t>(mode), name};
}

// The limits are small, so that short runs reach them.
// NOLINTNEXTLINE(readability-function-size): a table.
std::vector<Row> MakeRows() {
  using raft::IdentityMode;
  const raft::NodeOptions node;
  std::vector<Row> rows = {
      {"identity",
       &Settings::identity,
       {Mode(IdentityMode::kOff, "off"),
        Mode(IdentityMode::kChecked, "checked"),
        Mode(IdentityMode::kDerivedClusterId, "derived")}},
      {"round_tasks", &Settings::round_tasks, {{SIZE_MAX, "all"}, {1}, {3}}},
      {"cold_start", &Settings::cold_start, {{0}, {1}}},
      {"deadline_ticks", &Settings::deadline_ticks, {{100}, {1}, {3}, {15}}},
      {"callback_retries", &Settings::callback_retries, {{0}, {5}}},
      {"burst", &Settings::burst, {{0}, {20}}},
      {"batch_delay", &Settings::batch_delay, {{0}, {1}}},
      {"idempotent", &Settings::idempotent, {{0}, {1}}},
      {"delivers_at_most_once", &Settings::delivers_at_most_once, {{0}, {1}}},
      {"calls_max", &Settings::calls_max, {{8192}, {1}, {2}, {40}}},
      {"messages_max", &Settings::messages_max, {{4096}, {4}, {16}}},
      {"batches_max", &Settings::batches_max, {{64}, {1}, {2}}},
      {"snapshot_every",
       &Settings::snapshot_every,
       {{0}, {1}, {3}, {8}, {raft::kSnapshotAutomatically, "bytes"}}},
      {"log_kept", &Settings::log_kept, {{0}, {1}, {4}, {1000}}},
      {"log_kept_max", &Settings::log_kept_max, {{100'000}, {0}, {6}}},
      {"snapshots_kept", &Settings::snapshots_kept, {{2}, {1}}},
      {"segment_bytes", &Settings::segment_bytes, {{4096}, {700}, {1500}}},
      {"preallocate", &Settings::preallocate, {{0}, {1}}},
      {"cache_bytes", &Settings::cache_bytes, {{1'000'000}, {200}}},
      {"reserve_bytes", &Settings::reserve_bytes, {{0}, {1024}}},
      {"snapshot_chunk_bytes",
       &Settings::snapshot_chunk_bytes,
       {{kWholeSnapshots}, {40}}},
      {"unequal_timeouts", &Settings::unequal_timeouts, {{0}, {1}}},
      {"yields_when_sick", &Settings::yields_when_sick, {{0}, {1}}},
      {"result_bytes_max", &Settings::result_bytes_max, {{kAnyResults}, {2}}},
      {"admit", &Settings::admit, {{0}, {1}}},
      {"old_changes", &Settings::old_changes, {{0}, {1}}, {7, 1}},
      {"equal_bytes", &Settings::equal_bytes, {{0}, {1}}, {1, 1}},
      {"empty_repeated_probes",
       &Settings::empty_repeated_probes,
       {{0}, {1}},
       {1, 1}},
      {"clock_start",
       &Settings::clock_start,
       {{0}, {uint64_t{1} << 31U}, {uint64_t{1} << 32U}},
       {2, 1, 1}},
      // The short commands of the built-in workloads have 14 to 16 bytes.
      {"command_bytes_max",
       &Settings::command_bytes_max,
       {{node.command_bytes_max, "default"}, {300}, {16}, {15}},
       {17, 1, 1, 1}},
      Limit("message_bytes_max", &Settings::message_bytes_max,
            node.message_bytes_max, 100, 4),
      Limit("snapshot_bytes_max", &Settings::snapshot_bytes_max,
            node.snapshot_bytes_max, 40, 6),
      Limit("log_kept_bytes", &Settings::log_kept_bytes, node.log_kept_bytes,
            200, 3),
      Limit("log_kept_bytes_max", &Settings::log_kept_bytes_max,
            node.log_kept_bytes_max, 600, 3),
      {"snapshot_log_bytes_min",
       &Settings::snapshot_log_bytes_min,
       {{400}},
       {1}},
      {"open_segments_max", &Settings::open_segments_max, {{2}}, {1}},
      {"detects_lost_tail", &Settings::detects_lost_tail, {{0}, {1}}, {1, 7}},
      {"term_bound_step",
       &Settings::term_bound_step,
       {{UINT64_MAX, "unlimited"}, {0}, {1}, {2}},
       {2, 5, 5, 5}},
      {"digests", &Settings::digests, {{0}, {1}, {2}}, {3, 1, 1}},
      {"damage", &Settings::damage, {{0}, {1}}, {2, 1}},
      {"preemption", &Settings::preemption, {{0}, {1}}, {1, 1}},
      {"other_calls", &Settings::other_calls, {{0}, {1}}, {1, 3}},
      {"manual_ticks", &Settings::manual_ticks, {{0}, {1}}, {5, 1}},
      {"waived_checks",
       &Settings::waived_checks,
       {{3, "both"}, {0, "none"}, {1, "quorum"}, {2, "promotion"}},
       {2, 4, 1, 1}},
      {"absent_member", &Settings::absent_member, {{0}, {1}}, {15, 1}},
      {"volatile_logs", &Settings::volatile_logs, {{0}, {1}}, {15, 1}},
      {"disks_stay_full", &Settings::disks_stay_full, {{0}, {1}}, {2, 1}},
      {"short_write_bytes",
       &Settings::short_write_bytes,
       {{7}, {1}, {30}, {100}, {600}}},
      {"start_operations_spared",
       &Settings::start_operations_spared,
       {{0}, {16}, {32}, {48}},
       {3, 2, 1, 1}},
      {"snapshot_report_timeouts",
       &Settings::snapshot_report_timeouts,
       {{1}, {6}},
       {3, 1}},
  };
  AddDefaults(rows);
  return rows;
}

const std::vector<Row>& Rows() {
  static const std::vector<Row> rows = MakeRows();
  return rows;
}

// Options that have an effect only together, with the values that have it.
struct Combination {
  uint64_t one_in = 0;  // Of the runs.
  std::map<std::string_view, std::vector<std::string_view>> values;
};

const std::vector<Combination>& Combinations() {
  static const std::vector<Combination> combinations = {
      // A follower that lags soon needs a snapshot, and gets it in chunks.
      {4,
       {{"identity", {"checked", "derived"}},
        {"snapshot_chunk_bytes", {"40"}},
        {"snapshot_every", {"1", "3"}},
        {"log_kept", {"0", "1"}},
        {"log_kept_max", {"0", "0", "6"}}}},
      // A follower hears that its leader has no space for a proposal.
      {8,
       {{"delivers_at_most_once", {"1"}},
        {"admit", {"1"}},
        {"reserve_bytes", {"1024"}}}},
  };
  return combinations;
}

}  // namespace

std::vector<Option> SettingsOptions() {
  std::vector<Option> options;
  for (const Row& row : Rows()) {
    Option& option = options.emplace_back();
    option.name = row.name;
    option.help = HelpOf(row.name);
    option.standard = row.standard;
    AllowScaledValues(option);
    option.undrawn = row.weights.empty() ? row.undrawn : row.values.size();
    for (const Value& value : row.values) {
      option.values.push_back({.text = value.Text()});
    }
  }
  return options;
}

bool CombineOptions(Random random, Cluster& cluster) {
  for (const Combination& combination : Combinations()) {
    if (random.Below(combination.one_in) != 0) continue;
    for (auto& [name, text] : cluster.settings.options) {
      const auto found = combination.values.find(name);
      if (found == combination.values.end()) continue;
      text = found->second[random.Below(found->second.size())];
    }
  }
  constexpr uint64_t kDefaultsOneIn = 16;  // Of the runs; also for each option.
  const bool all_defaults = random.Below(kDefaultsOneIn) == 0;
  for (auto& [name, text] : cluster.settings.options) {
    const auto row = std::ranges::find(Rows(), name, &Row::name);
    if (row == Rows().end()) continue;
    if (!row->weights.empty()) text = DrawWeighted(*row, random).Text();
    const bool alone = row->undrawn > 0 && random.Below(kDefaultsOneIn) == 0;
    if ((all_defaults || alone) && !row->standard.empty()) text = row->standard;
  }
  return all_defaults;
}

Cluster DefaultNodeCluster() {
  Cluster cluster = {{.drive = static_cast<uint64_t>(Drive::kNode)}};
  auto& options = cluster.settings.options;
  for (const Row& row : Rows()) {
    if (!row.standard.empty()) options.emplace_back(row.name, row.standard);
  }
  return cluster;
}

Settings SettingsOf(const Cluster& cluster) {
  Settings settings = {.setup = cluster.setup};
  for (const Row& row : Rows()) {
    settings.*row.member = row.values.front().number;
    for (const auto& [name, text] : cluster.settings.options) {
      if (name != row.name) continue;
      const auto value = std::ranges::find(row.values, text, &Value::Text);
      if (value != row.values.end()) {
        settings.*row.member = value->number;
      } else {
        std::from_chars(text.data(), std::to_address(text.end()),
                        settings.*row.member);
      }
    }
  }
  if (settings.old_changes != 0) {
    settings.identity = static_cast<uint64_t>(raft::IdentityMode::kOff);
    settings.digests = 0;
  }
  return settings;
}

}  // namespace harness::node_sim
