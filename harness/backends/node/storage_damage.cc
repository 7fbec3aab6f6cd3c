#include "harness/backends/node/storage_damage.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/backends/node/checks/repair_checks.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/synced_file.h"

namespace harness::node_sim {

using invariants::Milestone;

namespace {

NodeFault DrawDamage(Random& random, NodeFault last) {
  constexpr auto kFirst = std::to_underlying(NodeFault::kFlippedBit);
  return static_cast<NodeFault>(
      kFirst + random.Below(std::to_underlying(last) + 1U - kFirst));
}

}  // namespace

std::string StorageDamage::ChooseFile(uint64_t parameter, uint64_t draw) {
  std::vector<std::string> all;
  std::vector<std::string> segments;
  std::string snapshot;
  for (const std::string& name : disk_.List(kLogDirectory)) {
    all.push_back(raft::durable::Join(kLogDirectory, name));
    if (raft::wal::ParseSegmentName(name)) segments.push_back(all.back());
  }
  for (const std::string& name : disk_.List(kSnapshotDirectory)) {
    if (!raft::durable::ParseSnapshotFileName(name)) continue;
    all.push_back(snapshot = raft::durable::Join(kSnapshotDirectory, name));
  }
  hit_old_segment_ = parameter == 5 && segments.size() > 1;
  if (parameter > 5) return all[draw % all.size()];
  if (parameter == 5) return segments.front();
  return parameter < 3 || snapshot.empty() ? segments.back() : snapshot;
}

size_t StorageDamage::CountSetAside() {
  return static_cast<size_t>(std::ranges::count_if(
      disk_.List(kSnapshotDirectory),
      [](const std::string& name) { return name.starts_with("damaged-"); }));
}

void StorageDamage::Damage(SimFileSystem& files, const std::string& path,
                           NodeFault fault, bool near_end, Random& random) {
  std::string bytes = files.Bytes(path);
  const size_t used = bytes.find_last_not_of('\0') + 1;
  if (fault == NodeFault::kMissingFile || used == 0) {
    run_.events.Note("Node {} is killed, and loses the file {}.", id_, path);
    return files.Discard(path);
  }
  // The last records are the hardest to tell from a torn write.
  const size_t at =
      used - 1 - random.Below(near_end ? std::min<size_t>(used, 100) : used);
  const size_t zeros = std::min(used - at, size_t{8} << random.Below(10));
  std::string what = "loses its end";
  if (fault == NodeFault::kFlippedBit) {
    bytes[at] = static_cast<char>(static_cast<uint8_t>(bytes[at]) ^
                                  (1U << random.Below(8)));
    what = "gets a flipped bit";
  } else if (fault == NodeFault::kZeroedRange) {
    bytes.replace(at, zeros, zeros, '\0');
    what = fmt::format("gets {} zeros", zeros);
  } else {
    bytes.resize(at);
  }
  run_.events.Note("Node {} is killed, and {} {} at byte {} of {}.", id_, path,
                   what, at, used);
  raft::durable::ReplaceFile(files, path, bytes).value();
}

// Damage to `synced` and to the log's end together is outside the fault model.
void StorageDamage::Inject(NodeFault fault, uint64_t parameter) {
  Random random(run_.settings.setup.jitter_seed +
                (++injected_ * kNodeFaultParameters) + parameter);
  std::vector<std::string> paths = {ChooseFile(parameter, random.Next())};
  const bool hits_two = fault == NodeFault::kTwoDamagedFiles;
  if (hits_two && !paths.front().ends_with(raft::wal::kSyncedFile)) {
    const uint64_t second = random.Below(kNodeFaultParameters);
    const std::string path = ChooseFile(second, random.Next());
    if (path != paths.front() && !path.ends_with(raft::wal::kSyncedFile))
      paths.push_back(path);
  }
  set_aside_ = CountSetAside();
  SimFileSystem files = intact_.emplace(disk_.Backup());
  for (const std::string& path : paths) {
    if (hits_two) fault = DrawDamage(random, NodeFault::kMissingFile);
    Damage(files, path, fault, /*near_end=*/parameter == 1, random);
  }
  files.Crash(files.SeenChoices());
  disk_.Replace(std::move(files));
}

raft::Result<bool> StorageDamage::Repair(const SimExecutor& executor,
                                         uint64_t seed) {
  if (!intact_) return false;
  const auto repair = raft::RepairMember(
      *disk_.Mount(executor), DiskOptionsOf(run_.settings), id_, seed);
  if (repair) return !repair->set_aside.empty();
  if (repair.error().code != raft::ErrorCode::kBadState)
    return std::unexpected(repair.error());
  SimFileSystem files = disk_.Backup();
  CheckRefusedRepair(
      run_, id_, raft::ReadIdentityRecord(files, kSnapshotDirectory).value(),
      repair.error().Text());
  run_.events.Note("{}. The simulator undoes the damage.",
                   repair.error().Text());
  run_.events.Reach(Milestone::kRepairRefused);
  disk_.Replace(*std::move(intact_));
  intact_.reset();
  return false;
}

bool StorageDamage::Started() {
  if (!intact_) return false;
  intact_.reset();
  if (CountSetAside() == set_aside_) {
    if (hit_old_segment_) run_.events.Reach(Milestone::kObsoleteDamageSurvived);
    return false;
  }
  run_.events.Note(
      "Node {} is repaired: it sets its files aside and starts with an empty "
      "log.",
      id_);
  run_.events.Reach(Milestone::kRepaired);
  return true;
}

void AddDamage(const World& world, bool has_repairs, Action& action) {
  if ((action.verb != Verb::kCrash && action.verb != Verb::kKill) ||
      !world.Knows(action.node) || !world.member(action.node).up())
    return;
  // The ids are published after the initial members and a leader's first entry.
  const bool may_have_ids =
      world.member(action.node).View().applied > world.setup().members() + 1;
  uint64_t one_in = has_repairs && may_have_ids ? 2 : 12;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    if (id != action.node && world.member(id).AwaitsRefill()) one_in = 12;
  }
  Random random(world.setup().jitter_seed ^ world.record.actions);
  if (random.Below(one_in) != 0) return;
  const NodeFault fault = DrawDamage(random, NodeFault::kTwoDamagedFiles);
  action = {.verb = Verb::kFail,
            .node = action.node,
            .option = FailOption(fault, random.Below(kNodeFaultParameters))};
}

}  // namespace harness::node_sim
