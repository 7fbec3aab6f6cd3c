#include "harness/backends/node/storage_damage.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/world/random.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_file.h"

namespace harness::node_sim {

using invariants::Milestone;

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

void StorageDamage::Inject(NodeFault fault, uint64_t parameter) {
  Random random(run_.settings.setup.jitter_seed +
                (++injected_ * kNodeFaultParameters) + parameter);
  const std::string path = ChooseFile(parameter, random.Next());
  set_aside_ = CountSetAside();
  SimFileSystem files = intact_.emplace(disk_.Backup());
  std::string bytes = files.Bytes(path);
  const size_t used = bytes.find_last_not_of('\0') + 1;
  if (fault == NodeFault::kMissingFile || used == 0) {
    run_.events.Note("Node {} is killed, and loses the file {}.", id_, path);
    files.Discard(path);
  } else {
    // The last records are the hardest to tell from a torn write.
    const size_t at =
        used - 1 -
        random.Below(parameter == 1 ? std::min<size_t>(used, 100) : used);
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
    run_.events.Note("Node {} is killed, and {} {} at byte {} of {}.", id_,
                     path, what, at, used);
    raft::durable::ReplaceFile(files, path, bytes).value();
  }
  files.Crash(files.SeenChoices());
  disk_.Replace(std::move(files));
}

raft::Result<void> StorageDamage::Repair(const SimExecutor& executor,
                                         uint64_t seed) {
  if (!intact_) return {};
  const auto repair = raft::RepairMember(
      *disk_.Mount(executor), DiskOptionsOf(run_.settings), id_, seed);
  if (repair) return {};
  if (repair.error().code != raft::ErrorCode::kBadState)
    return std::unexpected(repair.error());
  run_.events.Note("{}. The simulator undoes the damage.",
                   repair.error().Text());
  run_.events.Reach(Milestone::kRepairRefused);
  disk_.Replace(*std::move(intact_));
  intact_.reset();
  return {};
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

void AddDamage(const World& world, Action& action) {
  if ((action.verb != Verb::kCrash && action.verb != Verb::kKill) ||
      !world.Knows(action.node) || !world.member(action.node).up())
    return;
  uint64_t one_in = 2;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    if (id != action.node && world.member(id).AwaitsRefill()) one_in = 12;
  }
  Random random(world.setup().jitter_seed ^ world.record.actions);
  if (random.Below(one_in) != 0) return;
  const auto fault = static_cast<NodeFault>(
      std::to_underlying(NodeFault::kFlippedBit) + random.Below(4));
  action = {.verb = Verb::kFail,
            .node = action.node,
            .option = FailOption(fault, random.Below(kNodeFaultParameters))};
}

}  // namespace harness::node_sim
