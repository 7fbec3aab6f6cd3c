// The row of each field of a Setup.
#include <cstdint>
#include <span>
#include <vector>

#include "harness/world/option_row.h"
#include "harness/world/setup.h"
#include "raft/base/jitter.h"
#include "raft/core/config.h"

namespace harness {
namespace {

using LibraryOptions = raft::Config;

constexpr Combination kTightLimits = {"tight limits", 3};
constexpr Combination kLeases = {"leases", 6};
constexpr Combination kOtherTicks = {"other ticks", 8};

constexpr unsigned kOfTheLibrary = runs::kCore | runs::kNode;
constexpr unsigned kOfAnyRaft = kOfTheLibrary | runs::kSubject;

// The weights of no node, all nodes, and any mixture.
std::vector<OptionValue> NodeSets(uint64_t none, uint64_t all, uint64_t any) {
  return {{0, none}, {kAllNodes, all}, OptionValue::Range(0, kAllNodes, any)};
}

Drive DriveOf(const Setup& setup) { return static_cast<Drive>(setup.drive); }

// An option of this library's core, in all backends that configure it.
SetupField Own(std::string_view name, SetupField::Member member,
               std::vector<OptionValue> values, std::string_view help) {
  return SetupField(name, member, std::move(values), help)
      .For(kOfTheLibrary)
      .Takes(0, 1);
}

// NOLINTNEXTLINE(readability-function-size): a table.
std::vector<SetupField> MakeSetupFields() {
  using Row = SetupField;
  using S = Setup;
  const auto range = [](uint64_t first, uint64_t last, uint64_t weight = 1) {
    return OptionValue::Range(first, last, weight);
  };
  return {
      // Three voters reach most states, and reach them fastest.
      Row("nodes", &S::nodes, {{3, 7}, {5, 2}, 4, 1, 2}, "initial voters")
          .Takes(1, 9),
      Own("learners", &S::learners, {{0, 6}, 1, 2}, "initial learners")
          .Takes(0, 4),
      Row("spares", &S::spares, {{0, 2}, 1, 2},
          "empty nodes that may join later")
          .Takes(0, 4)
          .Follows(&S::learners),
      Row("drive", &S::drive, {{0, 21}, {1, 12}, {2, 6}, {3, 6}, {4, 19}},
          "I/O mode")
          .Takes(0, 6)
          .Sets("Config::async_storage_writes",
                [](raft::Config& config, uint64_t drive) {
                  config.async_storage_writes =
                      static_cast<Drive>(drive) >= Drive::kAsync;
                }),
      Row("clients", &S::clients, {range(1, 4)},
          "clients, with one request at a time")
          .Takes(1, 16)
          .For(kOfAnyRaft),
      Row("keys", &S::keys, {range(1, 3)}, "keys that the clients use")
          .Takes(1, 16)
          .For(kOfAnyRaft),
      Row("jitter_seed", &S::jitter_seed, {range(0, UINT64_MAX)},
          "seed of the election timeouts")
          .Takes(0, UINT64_MAX)
          .Sets("Config::jitter_seed",
                [](raft::Config& config, uint64_t seed) {
                  config.jitter_seed = seed;
                }),
      Own("jitter", &S::jitter, {1}, "randomize election timeouts")
          .Sets("Config::jitter",
                [](raft::Config& config, uint64_t on) {
                  config.jitter = on != 0 ? raft::HashJitter : raft::NoJitter;
                }),
      Row("election_tick", &S::election_tick, {10}, "election timeout in ticks")
          .Takes(2, 1000)
          .For(kOfAnyRaft)
          .With(kOtherTicks, {range(2, 16)})
          .Follows(&S::lease_reads)
          .Sets(LIBRARY_FIELD(Config::election_tick)),
      Row("heartbeat_tick", &S::heartbeat_tick, {2},
          "heartbeat interval in ticks")
          .Takes(1, 999)
          .For(kOfAnyRaft)
          .With(kOtherTicks, {range(1, 15)})
          .Follows(&S::lease_reads)
          .Sets(LIBRARY_FIELD(Config::heartbeat_tick)),
      Row("max_skew", &S::max_skew, {{0, 7}, range(1, 12)},
          "maximum clock skew in ticks; 0 is unlimited")
          .Takes(0, 1'000'000)
          .For(kOfAnyRaft)
          .With(kLeases, {range(1, kLeaseSkewMost)})
          .Default(0)
          .Follows(&S::lease_reads),
      Row("link_capacity", &S::link_capacity, {{32, 7}, range(1, 8)},
          "messages in flight per link; further messages are dropped")
          .Takes(1, 1024)
          .For(kOfAnyRaft),
      Own("pre_vote", &S::pre_vote, NodeSets(6, 5, 5),
          "nodes that use pre-vote")
          .PerNode()
          .Sets(LIBRARY_FIELD(Config::pre_vote)),
      Own("check_quorum", &S::check_quorum, NodeSets(6, 5, 5),
          "nodes that step down as leader when they lose contact with a quorum")
          .PerNode()
          .With(kLeases, {kAllNodes})
          .Follows(&S::lease_reads)
          .Sets(LIBRARY_FIELD(Config::check_quorum)),
      // Without a default, so that leases also meet the other defaults.
      Own("lease_reads", &S::lease_reads, {0},
          "serve reads from the leader's lease")
          .With(kLeases, {1})
          .Sets("Config::read_only_option",
                [](raft::Config& config, uint64_t on) {
                  config.read_only_option =
                      static_cast<raft::ReadOnlyOption>(on);
                }),
      Own("lease_margin", &S::lease_margin, {0},
          "ticks by which a lease is shorter than the election timeout")
          .Takes(0, 1000)
          .Follows(&S::lease_reads)
          .Sets(LIBRARY_FIELD(Config::lease_margin)),
      Own("step_down_on_removal", &S::step_down_on_removal, NodeSets(2, 1, 1),
          "nodes that step down as leader when they are removed")
          .PerNode()
          .Sets(LIBRARY_FIELD(Config::step_down_on_removal)),
      Own("no_proposal_forwarding", &S::no_proposal_forwarding,
          NodeSets(14, 1, 1),
          "nodes that do not forward proposals to the leader")
          .PerNode()
          .Sets(LIBRARY_FIELD(Config::disable_proposal_forwarding)),
      Own("batch_appends", &S::batch_appends, NodeSets(4, 1, 1),
          "nodes that batch proposals into one append")
          .PerNode()
          .Sets(LIBRARY_FIELD(Config::batch_appends)),
      Own("merge_acknowledgements", &S::merge_acknowledgements,
          NodeSets(14, 3, 3), "nodes that merge consecutive append responses")
          .PerNode()
          .Sets(LIBRARY_FIELD(Config::merge_acknowledgements)),
      Own("v1_changes", &S::v1_changes, NodeSets(4, 1, 1),
          "nodes that propose simple membership changes in the V1 format")
          .PerNode()
          .For(runs::kCore),
      Own("disable_conf_change_validation", &S::disable_conf_change_validation,
          NodeSets(22, 1, 1),
          "nodes that accept membership changes without validation")
          .PerNode()
          .For(runs::kCore)
          .Sets(LIBRARY_FIELD(Config::disable_conf_change_validation)),
      Own("overlapping_changes", &S::overlapping_changes, {0},
          "propose overlapping membership changes even if validation is "
          "disabled"),
      Own("reuse_ids", &S::reuse_ids, {0},
          "let nodes lose their disks and removed nodes rejoin under the same "
          "id")
          .For(runs::kCore),
      Own("max_size_per_message", &S::max_size_per_message, {1U << 20U},
          "bytes of entries per append; 0 is one entry")
          .Takes(0, UINT64_MAX)
          .With(kTightLimits, {range(0, 119)})
          .Sets(LIBRARY_FIELD(Config::max_size_per_message)),
      Own("max_committed_size", &S::max_committed_size, {0},
          "bytes of entries being applied at a time; 0 is max_size_per_message")
          .Takes(0, UINT64_MAX)
          .With(kTightLimits, {range(0, 119)})
          .Sets(LIBRARY_FIELD(Config::max_committed_size_per_ready)),
      Own("max_uncommitted_size", &S::max_uncommitted_size, {0},
          "bytes of proposals that a leader has not applied yet; 0 is "
          "unlimited")
          .Takes(0, UINT64_MAX)
          .With(kTightLimits, {0, 60})
          .Sets(LIBRARY_FIELD(Config::max_uncommitted_entries_size)),
      Own("max_inflight", &S::max_inflight, {8},
          "unacknowledged appends per follower")
          .Takes(1, 1U << 20U)
          .With(kTightLimits, {range(1, 4)})
          .Sets(LIBRARY_FIELD(Config::max_inflight_messages)),
      Own("max_inflight_bytes", &S::max_inflight_bytes, {0},
          "unacknowledged bytes per follower; 0 is unlimited")
          .Takes(0, UINT64_MAX)
          .With(kTightLimits, {0, 150})
          .Follows(&S::max_size_per_message)
          .Sets(LIBRARY_FIELD(Config::max_inflight_bytes)),
      Own("unlimited", &S::unlimited, {0},
          "nodes that keep the defaults of the five size and in-flight limits")
          .PerNode()
          .With(kTightLimits, NodeSets(3, 0, 1))
          .Default(0),
      Own("threads", &S::threads, {0, 1},
          "model separate threads for writing and applying in the I/O modes "
          "async, late and disk; drive=node runs the real node")
          .For(runs::kCore)
          .Follows(&S::drive)
          .Needs(
              "drive=async, late or disk",
              [](const S& setup) { return DriveOf(setup) >= Drive::kAsync; }),
      Own("slow_reads", &S::slow_reads, {{0, 4}, {1, 3}},
          "delay reads of snapshots and old entries until later ticks")
          .For(runs::kCore),
      Own("direct_storage", &S::direct_storage, {0, 1},
          "use the single-threaded DiskStorage in the I/O mode disk without "
          "threads")
          .For(runs::kCore)
          .Follows(&S::drive)
          .Needs("drive=disk and threads=0",
                 [](const S& setup) {
                   return DriveOf(setup) == Drive::kDisk && setup.threads == 0;
                 }),
      Own("sessions_kept", &S::sessions_kept, {{0, 15}, range(1, 3)},
          "clients that an extra, bounded session table keeps; 0 is no such "
          "table")
          .Takes(0, 16)
          .For(runs::kCore),
      Own("extended_checks", &S::extended_checks, {0, {1, 3}},
          "the liveness phase also calls a follower, and transfers to a node "
          "that lags"),
      Own("synced_file", &S::synced_file, {0, {1, 3}},
          "with drive=disk, logs record how far they were synced")
          .For(runs::kCore)
          .Default(1)
          .Follows(&S::drive)
          .Needs("drive=disk",
                 [](const S& setup) { return DriveOf(setup) == Drive::kDisk; }),
      Own("empty_repeated_probes", &S::empty_repeated_probes, {0, 1},
          "a probe that a heartbeat response repeats carries no entries")
          .Sets(LIBRARY_FIELD(Config::empty_repeated_probes)),
  };
}

}  // namespace

std::span<const SetupField> SetupFields() {
  static const std::vector<SetupField> fields = MakeSetupFields();
  return fields;
}

raft::Config CoreConfigOf(const Setup& setup, raft::NodeId id) {
  raft::Config config = {.id = id};
  for (const SetupField& field : SetupFields()) {
    if (field.set == nullptr) continue;
    const uint64_t value = setup.*field.member;
    field.set(config, field.is_per_node ? value >> (id - 1) & 1U : value);
  }
  return config;
}

}  // namespace harness
