#include "harness/node_sim/backend/settings.h"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>

#include "harness/node_sim/backend/node_disk.h"
#include "harness/strategy/random.h"
#include "harness/world/driven_member.h"
#include "raft/base/payload.h"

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
  std::vector<Value> values;  // The plainest first.
};

Value Mode(raft::IdentityMode mode, std::string_view name) {
  return {static_cast<uint64_t>(mode), name};
}

// The limits are small, so that short runs reach them.
const std::vector<Row>& Rows() {
  using raft::IdentityMode;
  static const std::vector<Row> rows = {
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
  };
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

raft::Result<void> AdmitUnlessLow(std::string_view /*command*/,
                                  const raft::LogLoad& load) {
  if (!load.low_on_space) return {};
  return raft::Fail(raft::ErrorCode::kIo, "its disk is nearly full");
}

}  // namespace

std::vector<subject::Option> SettingsOptions() {
  std::vector<subject::Option> options;
  for (const Row& row : Rows()) {
    subject::Option& option = options.emplace_back();
    option.name = row.name;
    for (const Value& value : row.values) {
      option.values.push_back({.text = value.Text()});
    }
  }
  return options;
}

void CombineOptions(Random random, subject::Cluster& cluster) {
  for (const Combination& combination : Combinations()) {
    if (random.Below(combination.one_in) != 0) continue;
    for (auto& [name, text] : cluster.settings.options) {
      const auto found = combination.values.find(name);
      if (found == combination.values.end()) continue;
      text = found->second[random.Below(found->second.size())];
    }
  }
}

Settings SettingsOf(const subject::Cluster& cluster) {
  Settings settings = {.setup = cluster.setup};
  for (const Row& row : Rows()) {
    settings.*row.member = row.values.front().number;
    for (const auto& [name, text] : cluster.settings.options) {
      if (name != row.name) continue;
      const auto value = std::ranges::find(row.values, text, &Value::Text);
      if (value != row.values.end()) settings.*row.member = value->number;
    }
  }
  return settings;
}

invariants::Mechanisms MechanismsOf(const Settings& settings,
                                    const Workload& workload) {
  const bool retries = workload.retries;
  namespace has = invariants::has;
  invariants::Mechanisms mechanisms = has::kCauses | has::kUnsyncedWrites |
                                      has::kAsyncWrites | has::kFiles |
                                      has::kReadThread | has::kVoteFilter;
  const bool has_ids =
      settings.identity != static_cast<uint64_t>(raft::IdentityMode::kOff);
  if (has_ids) mechanisms |= has::kIds;
  if (settings.snapshot_every != 0) mechanisms |= has::kSnapshots;
  // Peers announce with their ids that they take chunks.
  if (settings.snapshot_chunk_bytes != kWholeSnapshots && has_ids) {
    mechanisms |= has::kChunks;
  }
  if (settings.batch_delay != 0 && settings.calls_max > 1) {
    mechanisms |= has::kBatching;
  }
  if (retries) mechanisms |= has::kSessions;
  if (retries && settings.idempotent != 0) mechanisms |= has::kIdempotentCalls;
  if (settings.unequal_timeouts != 0) mechanisms |= has::kUnequalTimeouts;
  if (settings.yields_when_sick != 0) mechanisms |= has::kYielding;
  if (settings.result_bytes_max != kAnyResults) mechanisms |= has::kResultLimit;
  if (settings.admit != 0 && settings.reserve_bytes != 0) {
    mechanisms |= has::kAdmission;
  }
  if (workload.open != nullptr) mechanisms |= has::kStateOnDisk;
  if (workload.open_log != nullptr) {
    mechanisms &=
        ~(has::kFiles | has::kReadThread | has::kChunks | has::kAdmission);
  }
  return mechanisms;
}

uint64_t DrawTimeout(const Settings& settings, uint64_t seed) {
  const uint64_t shortest = settings.setup.election_tick;
  if (settings.unequal_timeouts == 0) return shortest;
  // The two extremes are as likely as all values between them.
  const uint64_t draw = Random(seed).Below(6 * shortest);
  return std::clamp(draw, 2 * shortest, 4 * shortest) - shortest;
}

raft::NodeOptions NodeOptionsOf(const Settings& settings, raft::NodeId id) {
  raft::NodeOptions options;
  options.config = CoreConfigOf(settings.setup.Of(id), id);
  if (id <= settings.setup.members()) {
    for (raft::NodeId peer = 1; peer <= settings.setup.nodes; ++peer) {
      options.founders.push_back(
          {.id = peer, .context = raft::Payload(std::to_string(peer))});
    }
  }
  options.tick = kTickLength;
  options.identity = static_cast<raft::IdentityMode>(settings.identity);
  options.batch_delay_max = std::chrono::milliseconds(settings.batch_delay);
  options.delivers_at_most_once = settings.delivers_at_most_once != 0;
  options.calls_max = settings.calls_max;
  options.messages_max = settings.messages_max;
  options.batches_max = settings.batches_max;
  options.snapshot_every = settings.snapshot_every;
  options.snapshot_log_bytes_min = kSnapshotLogBytes;
  options.log_kept = settings.log_kept;
  options.log_kept_max = settings.log_kept_max;
  options.yields_when_sick = settings.yields_when_sick != 0;
  options.result_bytes_max = settings.result_bytes_max;
  if (settings.admit != 0) options.admit = AdmitUnlessLow;
  return options;
}

raft::durable::DiskOptions DiskOptionsOf(const Settings& settings) {
  raft::durable::DiskOptions options;
  options.log_directory = kLogDirectory;
  options.snapshot_directory = kSnapshotDirectory;
  options.snapshots_kept = settings.snapshots_kept;
  options.cache_bytes = settings.cache_bytes;
  options.page_bytes = settings.cache_bytes;
  options.log.segment_bytes = settings.segment_bytes;
  options.log.preallocate = settings.preallocate != 0;
  options.log.open_segments_max = kOpenSegmentsMax;
  options.reserve_bytes = settings.reserve_bytes;
  options.snapshot_chunk_bytes = settings.snapshot_chunk_bytes;
  return options;
}

}  // namespace harness::node_sim
