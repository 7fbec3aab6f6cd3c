#include "harness/wal/member/member_host.h"

#include <algorithm>

#include "raft/durable/file_system/paths.h"

namespace harness::member {
namespace {

using node_sim::DiskFault;
using raft::durable::Join;
using raft::durable::PathKind;

void Collect(SimFileSystem& files, const std::string& path, Listing& listing) {
  if (files.Kind(path) == PathKind::kFile) listing[path] = files.Bytes(path);
  for (const std::string_view name : files.NamesIn(path)) {
    if (name != raft::durable::kReserveFile)
      Collect(files, Join(path, name), listing);
  }
}

}  // namespace

raft::durable::DiskOptions MemberHost::NewHome(
    raft::durable::DiskOptions disk) {
  const std::string home = fmt::format("home{}", NewNumber());
  disk.log_directory = Join(home, "log");
  disk.snapshot_directory = Join(home, "snap");
  const bool has_volume = random_.Below(3) == 0;
  EditFiles([&](SimFileSystem& files) {
    files.MakeDirectory(home).value();
    if (!has_volume) return;
    files.MakeDirectory(disk.log_directory).value();
    files.MakeDirectory(Join(disk.log_directory, raft::durable::kLostAndFound))
        .value();
  });
  if (has_volume) disk_.MountVolumeAt(disk.log_directory);
  Note("{} is created{}", home,
       has_volume ? ", with a volume for the log" : "");
  return disk;
}

Listing MemberHost::List(const std::string& directory) const {
  SimFileSystem files = disk_.Backup();
  Listing listing;
  Collect(files, directory, listing);
  return listing;
}

std::optional<uint64_t> MemberHost::SizeOf(const std::string& path) const {
  SimFileSystem files = disk_.Backup();
  if (files.Kind(path) != PathKind::kFile) return std::nullopt;
  return files.Bytes(path).size();
}

void MemberHost::Arm(uint8_t parameter) {
  if (std::exchange(is_armed_, true)) return;
  constexpr uint64_t kCalls = std::to_underlying(FileCall::kSyncDirectory) + 1;
  const uint64_t kind = random_.Below(3);
  const uint64_t nth = 1 + (parameter >> random_.Below(4));
  if (kind == 0) {
    const auto call = static_cast<FileCall>(parameter % kCalls);
    const uint64_t number = 1 + random_.Below(1 + (parameter / kCalls));
    Note("an error awaits {} number {}", node_sim::FileCallName(call), number);
    disk_.faults().Aim(call, number);
  } else if (kind == 1) {
    Note("an error awaits file operation {}", nth);
    disk_.faults().Arm({DiskFault::Kind::kError, nth});
  } else {
    Note("a crash awaits changing file operation {}", nth);
    disk_.faults().Arm({DiskFault::Kind::kPowerCut, nth});
  }
}

void MemberHost::Fill(std::optional<uint64_t> bytes) {
  Note("the disk has {} bytes free", bytes ? std::to_string(*bytes) : "many");
  capacity_ = bytes ? std::optional(used() + *bytes) : std::nullopt;
  ApplyCapacity();
}

void MemberHost::ApplyCapacity() {
  if (!capacity_) return disk_.Free();
  // A power cut may have brought removed files back.
  capacity_ = std::max(*capacity_, used());
  disk_.Fill(*capacity_ - used());
}

void MemberHost::EndProgram(bool cuts_power) {
  disk_.EndProcess();
  disk_.faults().ClearAim();
  is_armed_ = false;
  if (cuts_power) {
    const uint64_t choice = random_.Below(node_sim::NodeDisk::kPowerCuts);
    Note("power cut {}", choice);
    disk_.CutPower(choice);
  }
  ApplyCapacity();
}

}  // namespace harness::member
