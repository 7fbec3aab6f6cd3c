#include "harness/action/backend/seeded_cluster.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>
#include <utility>

namespace harness {
namespace {

// The options that a seed selects, in order, each among its first values.
constexpr auto kSeededOptions =
    std::to_array<std::pair<std::string_view, uint64_t>>(
        {{"identity", 3},
         {"round_tasks", 3},
         {"cold_start", 2},
         {"deadline_ticks", 4},
         {"callback_retries", 2},
         {"burst", 2},
         {"batch_delay", 2},
         {"idempotent", 2},
         {"delivers_at_most_once", 2},
         {"calls_max", 4},
         {"messages_max", 3},
         {"batches_max", 3},
         {"snapshot_every", 5},
         {"log_kept", 4},
         {"log_kept_max", 3},
         {"snapshots_kept", 2},
         {"segment_bytes", 3},
         {"preallocate", 2},
         {"cache_bytes", 2},
         {"reserve_bytes", 2},
         {"snapshot_chunk_bytes", 2},
         {"unequal_timeouts", 2},
         {"yields_when_sick", 2},
         {"result_bytes_max", 2},
         {"admit", 2},
         {"workload", 2}});
constexpr int kUnusedDraws = 6;

uint64_t DrawMask(Random& random) {
  const uint64_t draw = random.Below(4);
  const uint64_t mixed = random.Below(512);
  return std::array<uint64_t, 4>{0, 0, kAllNodes, mixed}[draw];
}

Drive DrawDrive(Random& random) {
  const uint64_t draw = random.Below(16);
  if (draw < 8) return draw == 0 ? Drive::kDisk : Drive::kAtomic;
  if (draw < 12) return Drive::kSync;
  return draw < 14 ? Drive::kAsync : Drive::kLate;
}

void DrawLimits(Random& random, Setup& setup) {
  if (random.Below(3) != 0) return;
  setup.max_size_per_message = random.Below(120);
  setup.max_committed_size = random.Below(120);
  if (random.Below(2) == 0) setup.max_uncommitted_size = 60;
  setup.max_inflight = 1 + random.Below(4);
  if (random.Below(2) == 0) setup.max_inflight_bytes = 150;
  if (random.Below(4) == 0) setup.unlimited = random.Below(512);
}

void DrawUnusual(Random& random, Setup& setup) {
  if (random.Below(8) == 0) setup.link_capacity = 1 + random.Below(8);
  if (setup.lease_reads != 0) return;
  if (random.Below(8) == 0) {
    setup.election_tick = 2 + random.Below(15);
    setup.heartbeat_tick = 1 + random.Below(setup.election_tick - 1);
  }
  if (random.Below(8) == 0) setup.max_skew = 1 + random.Below(12);
}

void DrawRareOptions(Setup& setup) {
  Random random(setup.jitter_seed);
  const bool on_files = setup.drive == static_cast<uint64_t>(Drive::kDisk);
  setup.extended_checks = random.Below(2);
  setup.slow_reads = random.Below(on_files ? 2 : 8) == 0 ? 1 : 0;
  if (random.Below(8) == 0) setup.merge_acknowledgements = DrawMask(random);
  if (random.Below(16) == 0) setup.sessions_kept = 1 + random.Below(3);
  if (on_files && setup.threads == 0) setup.direct_storage = random.Below(2);
  if (on_files) setup.synced_file = std::min<uint64_t>(random.Below(4), 1);
}

}  // namespace

Setup SeededSetup(Random& random) {
  Setup setup;
  constexpr auto kVoters =
      std::to_array<uint64_t>({3, 3, 3, 3, 3, 3, 3, 5, 5, 4, 1, 2});
  setup.nodes = kVoters[random.Below(kVoters.size())];
  if (random.Below(4) == 0) setup.learners = 1 + random.Below(2);
  if (setup.nodes == 1 && setup.learners == 0) setup.learners = random.Below(3);
  if (random.Below(2) == 0) setup.spares = 1 + random.Below(2);
  setup.drive = static_cast<uint64_t>(DrawDrive(random));
  setup.clients = 1 + random.Below(4);
  setup.keys = 1 + random.Below(3);
  setup.jitter_seed = random.Next();
  setup.pre_vote = DrawMask(random);
  setup.check_quorum = DrawMask(random);
  setup.step_down_on_removal = DrawMask(random);
  setup.no_proposal_forwarding = random.Below(4) == 0 ? DrawMask(random) : 0;
  DrawLimits(random, setup);
  setup.v1_changes = random.Below(4) == 0 ? DrawMask(random) : 0;
  if (random.Below(6) == 0) {
    setup.check_quorum = kAllNodes;
    setup.lease_reads = 1;
    setup.max_skew = 1 + random.Below(3);
    setup.lease_margin = 2 * setup.max_skew;
  }
  setup.disable_conf_change_validation =
      random.Below(6) == 0 ? DrawMask(random) : 0;
  setup.batch_appends = random.Below(4) == 0 ? DrawMask(random) : 0;
  DrawUnusual(random, setup);
  if (setup.drive >= static_cast<uint64_t>(Drive::kAsync)) {
    setup.threads = setup.jitter_seed & 1U;
  }
  DrawRareOptions(setup);
  return setup;
}

Cluster SeededCluster(std::span<const Option> options, Random& random) {
  for (int draw = 0; draw < kUnusedDraws; ++draw) random.Next();
  Cluster cluster;
  auto& named = cluster.settings.options;
  for (const Option& option : options)
    named.emplace_back(option.name, option.values.front().text);
  for (const auto& [name, count] : kSeededOptions) {
    const auto option = std::ranges::find(options, name, &Option::name);
    if (option == options.end()) continue;
    named[option - options.begin()].second =
        option->values[random.Below(count)].text;
  }
  cluster.setup = SeededSetup(random);
  return cluster;
}

}  // namespace harness
