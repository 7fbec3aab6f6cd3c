#include "harness/wal/member/member_setup.h"

#include <cstdint>
#include <initializer_list>
#include <string_view>

namespace harness::member {

MemberSetup DrawMemberSetup(Random random) {
  const auto one_of = [&](std::initializer_list<uint64_t> values) {
    return values.begin()[random.Below(values.size())];
  };
  MemberSetup setup;
  raft::durable::DiskOptions& disk = setup.disk;
  disk.metadata = "member 1";
  disk.snapshots_kept = one_of({1, 2, 3});
  disk.cache_bytes = one_of({0, 1 << 20});
  disk.page_bytes = one_of({500, 1 << 20});
  disk.reserve_bytes = one_of({0, 40'000});
  disk.snapshot_chunk_bytes = one_of({100, 1 << 20});
  disk.log.segment_bytes = one_of({700, 3000, 20'000});
  disk.log.preallocate = random.Below(2) == 0;
  disk.log.write_bytes = one_of({0, 1 << 20});
  disk.log.open_segments_max = one_of({2, 64});
  raft::NodeOptions& node = setup.node;
  node.config = raft::Config::Recommended(kId);
  node.config.election_tick = 3;
  node.founders = {{.id = kId, .context = {}}};
  node.tick = {};
  node.command_bytes_max = 4000;
  node.snapshot_every = one_of({0, 3, 8, raft::kSnapshotAutomatically});
  node.snapshot_log_bytes_min = 2000;
  node.log_kept = one_of({0, 2, 1000});
  node.identity = static_cast<raft::IdentityMode>(random.Below(4));
  node.old_changes = random.Below(8) == 0;
  node.admit = [](std::string_view /*command*/,
                  const raft::LogLoad& load) -> raft::Result<void> {
    if (!load.low_on_space) return {};
    return raft::Fail(raft::ErrorCode::kIo, "space is low");
  };
  setup.form.on_disk = random.Below(3) == 0;
  setup.form.in_pieces = random.Below(2) == 0;
  return setup;
}

}  // namespace harness::member
