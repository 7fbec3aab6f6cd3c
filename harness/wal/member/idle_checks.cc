#include "harness/wal/member/idle_checks.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "raft/base/check.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"

namespace harness::member {
namespace {

using raft::durable::Join;

// More than an entry takes besides its command.
constexpr uint64_t kEntryOverheadBytes = 200;

void CheckStatus(const IdleMember& member, const raft::Glance& glance) {
  RAFT_CHECK(glance.complaint.empty(), "a healthy member reports: {}",
             glance.complaint);
  const raft::Problems& problems = glance.problems;
  RAFT_CHECK(!glance.stopped && !glance.removed && !problems.sick_disk &&
                 !problems.stalled_apply && !problems.snapshot_loop &&
                 !problems.stalled_replication && !problems.refilling,
             "a healthy member reports a problem");
  RAFT_CHECK(glance.soft_state.lead == kId && glance.applied == glance.last &&
                 glance.commit == glance.last &&
                 glance.load.unapplied_bytes == 0,
             "an idle member has not applied its log");
  RAFT_CHECK(glance.snapshot_counts.failed == 0, "a snapshot has failed");
  const raft::IdentityStatus ids = member.node.GetIdentity();
  RAFT_CHECK(ids.enabled == member.setup.has_ids(),
             "the member exchanges ids against its options, or the reverse");
  RAFT_CHECK(!ids.enabled || ids.registry.directories.contains(kId),
             "the member has not published its directory id");
}

void CheckSnapshots(const IdleMember& member, const raft::Glance& glance) {
  const MemberSetup& setup = member.setup;
  SimFileSystem files = member.host.disk().Backup();
  const auto names =
      raft::durable::ListSnapshots(files, setup.disk.snapshot_directory)
          .value();
  const raft::Index newest =
      names.snapshots.empty() ? 0 : names.snapshots.front().index;
  RAFT_CHECK(newest == glance.snapshot,
             "the newest snapshot file ends at {}, but the node reports {}",
             newest, glance.snapshot);
  RAFT_CHECK(names.left_overs.empty(), "the file {} is left over",
             names.left_overs.front());
  const raft::SnapshotCounts& made = glance.snapshot_counts;
  RAFT_CHECK(made.saved + made.checkpoints == 0 ||
                 names.snapshots.size() <= setup.disk.snapshots_kept,
             "{} snapshots are kept", names.snapshots.size());
  // A checkpoint lags behind by the entries that the machine has not seen.
  const uint64_t every = setup.node.snapshot_every;
  RAFT_CHECK(
      every == 0 || setup.form.on_disk || glance.applied - newest < every,
      "a snapshot is due at index {}", glance.applied);
  RAFT_CHECK(setup.form.on_disk || newest != glance.applied ||
                 glance.snapshot_bytes == member.state.size(),
             "a snapshot of {} bytes is reported with {}", member.state.size(),
             glance.snapshot_bytes);
}

// See "Full disks" in docs/operations.md.
void CheckReserve(const IdleMember& member, const raft::Glance& glance) {
  const MemberSetup& setup = member.setup;
  const MemberHost& host = member.host;
  const auto size_in = [&](const std::string& directory) {
    return host.SizeOf(Join(directory, raft::durable::kReserveFile));
  };
  const std::optional<uint64_t> of_log = size_in(setup.disk.log_directory);
  const uint64_t reserved = size_in(setup.disk.snapshot_directory).value_or(0);
  const uint64_t log_part = setup.disk.reserve_bytes.value_or(0);
  const bool is_low = glance.load.low_on_space;
  if (log_part == 0) {
    RAFT_CHECK(reserved == 0 && !of_log && !is_low,
               "a member without a reserve monitors its disk");
    return;
  }
  // The next snapshot has the whole state, unless the last is a checkpoint.
  const uint64_t least = setup.form.on_disk ? 0 : member.state.size();
  const uint64_t most =
      (2 * member.state.size()) + (glance.last * kEntryOverheadBytes);
  if (!host.is_limited()) {
    RAFT_CHECK(!is_low, "space is low on an empty disk");
    RAFT_CHECK(
        reserved >= log_part + least && reserved <= 2 * (log_part + most),
        "{} bytes are reserved for a state of {}", reserved,
        member.state.size());
    RAFT_CHECK(of_log.value_or(log_part) >= log_part,
               "the log's volume has a reserve of {} bytes",
               of_log.value_or(0));
    return;
  }
  const uint64_t total = host.capacity();
  const uint64_t available = total - std::min(total, host.used()) + reserved;
  const uint64_t fixed = std::min(log_part, total / 8) + (total / 16);
  RAFT_CHECK(is_low || available >= fixed + least,
             "space is not low with {} of {} bytes available", available,
             total);
  RAFT_CHECK(!is_low || of_log || available <= fixed + most,
             "space is low with {} of {} bytes available", available, total);
}

}  // namespace

void CheckIdleMember(const IdleMember& member) {
  const raft::Glance glance = member.node.GetGlance();
  CheckReserve(member, glance);
  if (!member.is_healthy) return;
  CheckStatus(member, glance);
  CheckSnapshots(member, glance);
}

}  // namespace harness::member
