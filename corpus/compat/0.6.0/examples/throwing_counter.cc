// The program of a state machine that throws at its third command. It uses the
// C++ calls that release 0.6.0 added, except those of scenarios.
#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "harness/node_sim/rapidcheck/simulation.h"
#include "harness/node_sim/simulation.h"
#include "raft/cluster/http/checked_blocks.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/network.h"
#include "raft/cluster/http/peer/http_transport.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/wal/synced_file.h"
#include "raft/raw_node.h"

namespace {

// These calls only have to compile.
static_assert(requires(raft::RawNode& core, raft::NodeOptions options,
                       raft::Executor& executor, raft::Glance status) {
  core.StepDown();
  core.ResumeReplication();
  options.config.empty_repeated_probes = true;
  options.config.term_floor = 1;
  options.config.lease_margin = raft::kLeaseMarginMin;
  options.term_bound_step = std::nullopt;
  executor.RunUntil(nullptr);
  status.problems = {.sick_disk = true,
                     .stalled_apply = true,
                     .snapshot_loop = true,
                     .stalled_replication = true,
                     .refilling = true};
  status.divergence = {
      .peers = {1}, .digests_compared = 1, .impossible_messages = 1};
});
static_assert(requires(raft::durable::FileSystem& files, raft::DiskLog& log,
                       raft::durable::DiskOptions disk, raft::LogStore& store) {
  disk.log.detects_lost_tail = false;
  disk.log.drops_obsolete_segments = true;
  raft::RepairMember(files, disk, 1, 1)->damage.size();
  raft::RepairMember(files, disk, 1, 1)->set_aside.size();
  raft::durable::DiskStorage::Verify(files, disk).has_value();
  raft::wal::ReadSynced(files, "log").has_value();
  log.torn_bytes() + store.store_problem().size();
});
static_assert(requires(raft::http::Network& network, raft::PeerTransport& peers,
                       raft::http::HttpTransport& transport,
                       raft::http::CheckedBlockReader blocks) {
  raft::http::Loop(network).Now();
  network.NewLoop()->NewTimer()->Cancel();
  peers.BulkBytesFrom(1).value_or(transport.checksum_mismatches());
  blocks.Put(raft::http::InCheckedBlocks("x"));
  blocks.Next().has_value();
});
static_assert(requires(harness::Workload workload) {
  harness::ReplayTrace(workload, "", {.fail_if_stale = true}).stale_actions;
});

class Counter final : public raft::StateMachine {
 public:
  raft::Result<std::string> Apply(const raft::Entry& /*entry*/) override {
    if (++count_ == 3) throw std::runtime_error("the counter is full");
    return "";
  }
  raft::Result<std::string> Changed(
      const raft::Entry& /*entry*/,
      const raft::MembershipChange& /*change*/) override {
    return "";
  }
  std::string Query(std::string_view /*query*/) override {
    return std::to_string(count_);
  }
  Picture TakePicture() override {
    return Bytes([count = count_] { return std::to_string(count); });
  }
  raft::Result<void> Restore(const raft::Snapshot& from) override {
    count_ = std::stoull("0" + std::string(from.data.view()));
    return {};
  }
  std::optional<raft::StateDigest> CurrentStateDigest() override {
    return raft::StateDigest{.scheme = 1, .value = count_};
  }

 private:
  uint64_t count_ = 0;
};

bool StartsAtOne(const harness::ClusterStatus& all) { return all[0].id == 1; }

}  // namespace

int main(int argc, char** argv) {
  return harness::SimulationMainWithRapidCheck(
      {.make = [] { return std::make_unique<Counter>(); },
       .command = [](harness::Draw&) { return "add"; },
       .properties = {harness::Always("ids start at 1", StartsAtOne),
                      harness::Sometimes("started", StartsAtOne)}},
      argc, argv);
}
