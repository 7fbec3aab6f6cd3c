// The calls that make files durable, and those that return their times.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>

#include <sstream>

#include "harness/chaos/supervisor/calls.h"
#include "harness/chaos/supervisor/sandbox.h"

namespace harness::supervisor {
namespace {

// The disk's real device number differs between runs.
constexpr uint32_t kDeviceMinor = 1;

bool IsOnDisk(World& world, const Fd& file) {
  struct stat info{};
  return fstat(file.get(), &info) == 0 && S_ISREG(info.st_mode) &&
         world.disk.Holds(info.st_dev);
}

// `file` may be open for writing only.
Disk::Contents ContentsOf(World& world, const Fd& file) {
  return world.disk.Read(OpenInProc("self/fd/" + std::to_string(file.get())));
}

// A flush takes time, in which other threads run and the power can fail.
Next AwaitFlush(World& world, Thread& thread, PendingCall& call) {
  if (!call.deadline) {
    Machine& machine = world.processes.MachineOf(thread);
    if (std::exchange(machine.reports_sync, false)) {
      world.channel.Interrupt("syncing", thread.machine());
    }
    Random random{world.seed, kSync, static_cast<uint64_t>(thread.machine()),
                  world.clock.now() / (4 * kMillisecond)};
    const Nanos bound = (random.Below(16) == 0 ? 30 : 3) * kMillisecond;
    call.deadline = world.clock.now() + 100 * kMicrosecond +
                    random.Below(bound + machine.stall);
  }
  return world.clock.now() < *call.deadline ? BlockUntil(thread, *call.deadline)
                                            : Next::kResume;
}

// Returns no descriptor unless a file of the disk is mapped at `address`.
Fd MappedFile(const Thread& thread, uint64_t address) {
  std::istringstream maps(ReadInProc(std::to_string(thread.tid()) + "/maps"));
  for (std::string line; std::getline(maps, line);) {
    const size_t path = line.find(kDataFolder);
    if (path != std::string::npos &&
        std::stoull(line, nullptr, 16) <= address &&
        address < std::stoull(line.substr(line.find('-') + 1), nullptr, 16)) {
      return Fd(open(line.substr(path).c_str(), O_RDONLY | O_CLOEXEC));
    }
  }
  return {};
}

Next SyncFile(World& world, Thread& thread, PendingCall& call) {
  if (!call.attempted) {
    const bool mapped = thread.number() == SYS_msync;
    if (mapped && (thread.Int(2) & MS_SYNC) == 0) return Next::kResume;
    const Fd file = mapped ? MappedFile(thread, thread.Argument(0))
                           : thread.Borrow(thread.Int(0));
    if (!file.valid()) return Next::kResume;
    if (IsOnDisk(world, file)) call.syncing = ContentsOf(world, file);
  }
  if (AwaitFlush(world, thread, call) == Next::kBlock) return Next::kBlock;
  if (call.syncing) world.disk.Commit(*std::move(call.syncing));
  return Return(thread, 0);
}

Next SyncAll(World& world, Thread& thread, PendingCall& call) {
  if (AwaitFlush(world, thread, call) == Next::kBlock) return Next::kBlock;
  world.disk.SyncAll(world.processes.MachineOf(thread).folder);
  return Return(thread, 0);
}

Next WriteAtOffset(World& world, Thread& thread, PendingCall& call) {
  return WriteToDisk(world, thread, call, thread.Borrow(thread.Int(0)));
}

// Reserving memory for a preallocated log would take most of a trial's time.
Next Allocate(World& world, Thread& thread, PendingCall& /*call*/) {
  const Fd file = thread.Borrow(thread.Int(0));
  if (!IsOnDisk(world, file) || (thread.Int(1) & ~FALLOC_FL_KEEP_SIZE) != 0) {
    return Next::kResume;
  }
  struct stat info{};
  fstat(file.get(), &info);
  const auto end = static_cast<off_t>(thread.Argument(2) + thread.Argument(3));
  const bool grows = thread.Int(1) == 0 && end > info.st_size;
  if (grows && ftruncate(file.get(), end) != 0) return Next::kResume;
  return Return(thread, 0);
}

// Files outside the sandbox keep their times, which cannot change.
std::optional<timespec> VirtualTime(World& world, dev_t device, ino_t inode,
                                    mode_t mode) {
  if (world.disk.Holds(device)) return ToTimespec(world.disk.LastWrite(inode));
  if (S_ISREG(mode) || S_ISDIR(mode)) return std::nullopt;
  return ToTimespec(kEpoch);
}

Next Stat(World& world, Thread& thread, PendingCall& /*call*/) {
  const uint64_t at =
      thread.Argument(thread.number() == SYS_newfstatat ? 2 : 1);
  if (thread.Execute() != 0) return Next::kResume;
  auto info = thread.Read<struct stat>(at);
  if (const auto time =
          VirtualTime(world, info.st_dev, info.st_ino, info.st_mode)) {
    info.st_atim = info.st_mtim = info.st_ctim = *time;
    if (world.disk.Holds(info.st_dev)) info.st_dev = kDeviceMinor;
    thread.Write(at, info);
  }
  return Next::kResume;
}

Next Statx(World& world, Thread& thread, PendingCall& /*call*/) {
  if (thread.Execute() != 0) return Next::kResume;
  auto info = thread.Read<struct statx>(thread.Argument(4));
  const dev_t device = makedev(info.stx_dev_major, info.stx_dev_minor);
  if (const auto time =
          VirtualTime(world, device, info.stx_ino, info.stx_mode)) {
    info.stx_mtime.tv_sec = time->tv_sec;
    info.stx_mtime.tv_nsec = time->tv_nsec;
    info.stx_atime = info.stx_btime = info.stx_ctime = info.stx_mtime;
    if (world.disk.Holds(device)) info.stx_dev_minor = kDeviceMinor;
    thread.Write(thread.Argument(4), info);
  }
  return Next::kResume;
}

}  // namespace

Next WriteToDisk(World& world, Thread& thread, PendingCall& call,
                 const Fd& file) {
  struct stat info{};
  if (fstat(file.get(), &info) != 0 || !world.disk.Holds(info.st_dev)) {
    return Next::kResume;
  }
  world.disk.NoteWrite(info.st_ino, world.clock.now());
  // O_SYNC includes the bit of O_DSYNC.
  if ((fcntl(file.get(), F_GETFL) & O_DSYNC) == 0 &&
      (thread.number() != SYS_pwritev2 ||
       (thread.Int(5) & (RWF_DSYNC | RWF_SYNC)) == 0)) {
    return Next::kResume;
  }
  if (AwaitFlush(world, thread, call) == Next::kBlock) return Next::kBlock;
  thread.Execute();
  world.disk.Commit(ContentsOf(world, file));
  return Next::kResume;
}

CallTable FileCalls() {
  return {{SYS_fsync, SyncFile},
          {SYS_fdatasync, SyncFile},
          {SYS_msync, SyncFile},
          {SYS_sync, SyncAll},
          {SYS_syncfs, SyncAll},
          {SYS_pwrite64, WriteAtOffset},
          {SYS_pwritev, WriteAtOffset},
          {SYS_pwritev2, WriteAtOffset},
          {SYS_fallocate, Allocate},
          {SYS_stat, Stat},
          {SYS_fstat, Stat},
          {SYS_lstat, Stat},
          {SYS_newfstatat, Stat},
          {SYS_statx, Statx}};
}

}  // namespace harness::supervisor
