#include "harness/chaos/supervisor/disk_io.h"

#include <algorithm>
#include <cerrno>

#include "harness/chaos/supervisor/calls.h"
#include "harness/chaos/supervisor/durable_data.h"

namespace harness::supervisor {
namespace {

Random ErrorStream(World& world, int machine) {
  return {world.seed, kDiskError, static_cast<uint64_t>(machine),
          world.clock.now()};
}

void ReportDiskError(World& world, int node, const std::string& count,
                     const std::string& what) {
  ++world.disk_counts[count];
  if (!std::exchange(world.disk_faults[node].reported, true)) {
    world.channel.Interrupt("io_error", node, what);
  }
}

}  // namespace

Nanos FlushDeadline(World& world, int machine) {
  Machine& flushing = world.processes.machines().at(machine);
  if (std::exchange(flushing.reports_sync, false)) {
    world.channel.Interrupt("syncing", machine);
  }
  Random random{world.seed, kSync, static_cast<uint64_t>(machine),
                world.clock.now() / (4 * kMillisecond)};
  const Nanos bound = (random.Below(16) == 0 ? 30 : 3) * kMillisecond;
  return world.clock.now() + 100 * kMicrosecond +
         random.Below(bound + flushing.stall);
}

bool EndFlush(World& world, const Disk::Flush& flush) {
  const bool needs_disk =
      std::ranges::any_of(flush.files,
                          [](const auto& file) { return !file->in_memory; }) ||
      std::ranges::any_of(flush.names, [](const auto& name) {
        return !name.directory->in_memory;
      });
  if (needs_disk && world.disk_faults[flush.machine].fails_flushes &&
      ErrorStream(world, flush.machine).Below(2) == 0) {
    Disk::Fail(flush);
    ReportDiskError(world, flush.machine, "flush_failed",
                    "an fsync fails with EIO");
    return false;
  }
  Disk::Commit(flush);
  return true;
}

long AdmitWrite(World& world, int machine, const struct stat& info,
                off_t offset, long size) {
  if (machine >= kFirstClient || size == 0) return size;
  DiskFaults& faults = world.disk_faults[machine];
  const DiskFile* const file = world.disk.Find(info.st_ino);
  if (!faults.fails_writes || file == nullptr || file->in_memory) return size;
  if (std::exchange(faults.is_full, false)) return -ENOSPC;
  Random random = ErrorStream(world, machine);
  if (random.Below(2) == 0) return size;
  if (size > 1 && random.Below(2) == 0) {
    long admitted = 1 + static_cast<long>(random.Below(size - 1));
    // A limit can stop a file's growth at any byte. Inside a file, Linux lacks
    // only whole blocks, and a log in a preallocated file may rely on that.
    if (offset >= 0 && offset < info.st_size - admitted) {
      admitted -= (offset + admitted) % kSectorBytes;
    }
    if (admitted > 0) {
      faults.is_full = true;
      ReportDiskError(world, machine, "write_failed",
                      "a write is short, and the next fails with ENOSPC");
      return admitted;
    }
  }
  const bool is_full = random.Below(2) == 0;
  ReportDiskError(
      world, machine, "write_failed",
      is_full ? "a write fails with ENOSPC" : "a write fails with EIO");
  return is_full ? -ENOSPC : -EIO;
}

}  // namespace harness::supervisor
