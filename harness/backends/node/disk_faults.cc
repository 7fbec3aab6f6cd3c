#include "harness/backends/node/disk_faults.h"

#include <array>

namespace harness::node_sim {

std::string_view FileCallName(FileCall call) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"Open", "Size", "Read", "Write", "Truncate", "Preallocate", "SyncData",
       "Lock", "Kind", "Rename", "Remove", "List", "MakeDirectory",
       "SyncDirectory"});
  static_assert(kNames.size() ==
                std::to_underlying(FileCall::kSyncDirectory) + 1);
  return kNames[std::to_underlying(call)];
}

bool IsSync(FileCall call) {
  return call == FileCall::kSyncData || call == FileCall::kSyncDirectory;
}

bool ChangesDisk(FileCall call) {
  return call != FileCall::kSize && call != FileCall::kRead &&
         call != FileCall::kLock && call != FileCall::kKind &&
         call != FileCall::kList;
}

DiskFaults::Strike DiskFaults::Count(FileCall call,
                                     std::optional<WorkerId> worker) {
  using Kind = DiskFault::Kind;
  if (aim_ && aim_->of == call && --aim_->nth == 0) {
    aim_.reset();
    return Strike::kError;
  }
  if (!fault_) return Strike::kNone;
  const Kind kind = fault_->kind;
  if ((kind == Kind::kSyncError && !IsSync(call)) ||
      (kind == Kind::kSnapshotError && worker != WorkerId::kSnapshot) ||
      (kind == Kind::kPowerCut && !ChangesDisk(call)) || --fault_->nth > 0) {
    return Strike::kNone;
  }
  fault_.reset();
  return kind == Kind::kPowerCut ? Strike::kPowerCut : Strike::kError;
}

bool DiskFaults::IsUnreadable(const std::string& file, uint64_t offset,
                              uint64_t bytes) const {
  const auto found = unreadable_.find(file);
  if (found == unreadable_.end()) return false;
  const uint64_t bad = found->second.value_or(offset);
  return bad >= offset && bad - offset < bytes;
}

bool DiskFaults::ApplyRot(std::string_view file, uint64_t offset,
                          std::span<char> bytes) const {
  if (!rot_ || rot_->file != file || rot_->offset < offset ||
      rot_->offset - offset >= bytes.size()) {
    return false;
  }
  bytes[rot_->offset - offset] ^= 1;
  return true;
}

}  // namespace harness::node_sim
