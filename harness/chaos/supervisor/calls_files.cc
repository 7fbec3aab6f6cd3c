// The calls that write files and make them durable, and those that return their
// times.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <sstream>

#include "harness/chaos/supervisor/calls.h"
#include "harness/chaos/supervisor/disk_io.h"
#include "harness/chaos/supervisor/sandbox.h"
#include "harness/chaos/supervisor/system_files.h"

namespace harness::supervisor {
namespace {

// The real device numbers differ between runs.
constexpr uint32_t kDiskMinor = 1;
constexpr uint32_t kSystemMinor = 2;

bool IsOpenForWriting(const Fd& file) {
  return (fcntl(file.get(), F_GETFL) & O_ACCMODE) != O_RDONLY;
}

// A flush takes time, in which other threads run and the power can fail.
Nanos FlushEnd(World& world, Thread& thread, PendingCall& call) {
  if (!call.flush_ends) {
    call.flush_ends = FlushDeadline(world, thread.machine());
  }
  return *call.flush_ends;
}

// The kernel has run the call, and its result stands unless the flush fails.
Next AwaitFlush(World& world, Thread& thread, PendingCall& call) {
  const Nanos end = FlushEnd(world, thread, call);
  if (world.clock.now() < end) return BlockUntil(thread, end);
  return !call.flush || EndFlush(world, *call.flush) ? Next::kResume
                                                     : Return(thread, -EIO);
}

Next SyncFile(World& world, Thread& thread, PendingCall& call) {
  if (call.flush) return AwaitFlush(world, thread, call);
  const Fd file = thread.Borrow(thread.Int(0));
  struct stat info{};
  if (fstat(file.get(), &info) != 0) return Next::kResume;
  if (!world.disk.Holds(info.st_dev)) {
    const bool is_the_host_s = S_ISREG(info.st_mode) || S_ISDIR(info.st_mode);
    return is_the_host_s ? Return(thread, 0) : Next::kResume;
  }
  if (thread.Execute() != 0) return Next::kResume;
  call.flush = world.disk.BeginFlush(thread.machine());
  world.disk.AddToFlush(*call.flush, file);
  return AwaitFlush(world, thread, call);
}

Next SyncMappings(World& world, Thread& thread, PendingCall& call) {
  if (call.flush) return AwaitFlush(world, thread, call);
  if ((thread.Int(2) & MS_SYNC) == 0 || thread.Execute() != 0) {
    return Next::kResume;
  }
  call.flush = world.disk.BeginFlush(thread.machine());
  std::istringstream maps(ReadInProc(std::to_string(thread.tid()) + "/maps"));
  for (std::string line; std::getline(maps, line);) {
    uint64_t low = 0, high = 0, offset = 0, inode = 0;
    unsigned major = 0, minor = 0;
    char separator = 0;
    std::string access;
    std::istringstream(line) >> std::hex >> low >> separator >> high >>
        access >> offset >> major >> separator >> minor >> std::dec >> inode;
    const uint64_t begin = std::max(low, thread.Argument(0));
    const uint64_t end =
        std::min(high, thread.Argument(0) + thread.Argument(1));
    if (begin < end && access.ends_with('s') &&
        world.disk.Holds(makedev(major, minor))) {
      world.disk.AddToFlush(*call.flush, inode,
                            {static_cast<off_t>(offset + begin - low),
                             static_cast<off_t>(offset + end - low)});
    }
  }
  return call.flush->files.empty() ? Next::kResume
                                   : AwaitFlush(world, thread, call);
}

// These calls do not fail, since sync could not report it.
Next SyncAll(World& world, Thread& thread, PendingCall& call) {
  if (!call.flush) {
    if (thread.number() == SYS_syncfs &&
        !thread.Borrow(thread.Int(0)).valid()) {
      return Return(thread, -EBADF);
    }
    call.flush = world.disk.BeginFlush(thread.machine());
    world.disk.AddAllToFlush(*call.flush);
  }
  const Nanos end = FlushEnd(world, thread, call);
  if (world.clock.now() < end) return BlockUntil(thread, end);
  Disk::Commit(*call.flush);
  return Return(thread, 0);
}

Next WriteAtOffset(World& world, Thread& thread, PendingCall& call) {
  return WriteToDisk(world, thread, call, thread.Borrow(thread.Int(0)));
}

// The source can be a pipe, for which the call waits.
Next CopyToFile(World& world, Thread& thread, PendingCall& call) {
  if (call.flush) return AwaitFlush(world, thread, call);
  const bool is_sendfile = thread.number() == SYS_sendfile;
  const Fd target = thread.Borrow(thread.Int(is_sendfile ? 0 : 2));
  struct stat info{};
  if (!IsRegularOnDisk(world, target, info)) return Next::kResume;
  if (thread.number() == SYS_splice &&
      (thread.Int(5) & SPLICE_F_NONBLOCK) == 0) {
    const auto next =
        AwaitFile(world, thread, call, thread.Borrow(thread.Int(0)), POLLIN);
    if (next) return *next;
  }
  return WriteToDisk(world, thread, call, target);
}

// The flags of pwritev2.
int WriteFlags(const Thread& thread) {
  return thread.number() == SYS_pwritev2 ? thread.Int(5) : 0;
}

// Returns the offset after the `size` bytes that the call has written.
off_t EndOfWrite(const Thread& thread, const Fd& file, long size) {
  struct stat info{};
  fstat(file.get(), &info);
  if ((fcntl(file.get(), F_GETFL) & O_APPEND) != 0 ||
      (WriteFlags(thread) & RWF_APPEND) != 0) {
    return info.st_size;
  }
  const long call = thread.number();
  const auto offset = static_cast<off_t>(thread.Argument(3));
  if ((call == SYS_pwrite64 || call == SYS_pwritev || call == SYS_pwritev2) &&
      offset >= 0) {
    return offset + size;
  }
  if ((call == SYS_splice || call == SYS_copy_file_range) && offset != 0) {
    return thread.Read<off_t>(offset);
  }
  return lseek(file.get(), 0, SEEK_CUR);
}

// Reserving memory for a preallocated log would take most of a trial's time,
// and the file system in memory cannot zero a range.
Next Allocate(World& world, Thread& thread, PendingCall& /*call*/) {
  const Fd file = thread.Borrow(thread.Int(0));
  const int mode = thread.Int(1) & ~FALLOC_FL_KEEP_SIZE;
  const auto begin = static_cast<off_t>(thread.Argument(2));
  const auto size = static_cast<off_t>(thread.Argument(3));
  struct stat info{};
  if (!IsRegularOnDisk(world, file, info) || !IsOpenForWriting(file) ||
      begin < 0 || size <= 0 || size >= kEndOfFile - begin) {
    return Next::kResume;
  }
  const bool allocates = mode == 0 || mode == FALLOC_FL_ZERO_RANGE;
  if (allocates) {
    const long result = AdmitWrite(world, thread.machine(), info, 0, 1);
    if (result < 0) return Return(thread, result);
  }
  DurableData& data =
      world.disk.NoteWrite(thread.machine(), info, RealTime(world, thread));
  if (mode != 0) data.NoteWrite({begin, begin + size});
  if (!allocates) return Next::kResume;
  const bool grows = mode == thread.Int(1) && begin + size > info.st_size;
  const bool succeeded =
      (mode == 0 ||
       fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, begin,
                 size) == 0) &&
      (!grows || ftruncate(file.get(), begin + size) == 0);
  return Return(thread, succeeded ? 0 : -errno);
}

// Files outside the sandbox keep their times, which cannot change.
std::optional<timespec> VirtualTime(World& world, dev_t device, ino_t inode,
                                    mode_t mode) {
  if (world.disk.Holds(device)) {
    const DiskFile* const file = world.disk.Find(inode);
    return ToTimespec(file != nullptr ? file->written_at : kEpoch);
  }
  if ((S_ISREG(mode) || S_ISDIR(mode)) && !HoldsSystemFiles(device)) {
    return std::nullopt;
  }
  return ToTimespec(kEpoch);
}

dev_t VirtualDevice(World& world, dev_t device) {
  if (world.disk.Holds(device)) return makedev(0, kDiskMinor);
  return HoldsSystemFiles(device) ? makedev(0, kSystemMinor) : device;
}

Next Stat(World& world, Thread& thread, PendingCall& /*call*/) {
  const bool is_at = thread.number() == SYS_newfstatat;
  if (thread.number() != SYS_fstat) {
    RefreshSystemFile(world, thread,
                      is_at ? AbsolutePath(thread, 0, 1)
                            : AbsolutePath(thread, kNoDirectory, 0));
  }
  const uint64_t at = thread.Argument(is_at ? 2 : 1);
  if (thread.Execute() != 0) return Next::kResume;
  auto info = thread.Read<struct stat>(at);
  if (const auto time =
          VirtualTime(world, info.st_dev, info.st_ino, info.st_mode)) {
    info.st_atim = info.st_mtim = info.st_ctim = *time;
    info.st_dev = VirtualDevice(world, info.st_dev);
    thread.Write(at, info);
  }
  return Next::kResume;
}

Next Statx(World& world, Thread& thread, PendingCall& /*call*/) {
  RefreshSystemFile(world, thread, AbsolutePath(thread, 0, 1));
  if (thread.Execute() != 0) return Next::kResume;
  auto info = thread.Read<struct statx>(thread.Argument(4));
  const dev_t device = makedev(info.stx_dev_major, info.stx_dev_minor);
  if (const auto time =
          VirtualTime(world, device, info.stx_ino, info.stx_mode)) {
    info.stx_mtime.tv_sec = time->tv_sec;
    info.stx_mtime.tv_nsec = time->tv_nsec;
    info.stx_atime = info.stx_btime = info.stx_ctime = info.stx_mtime;
    info.stx_dev_minor = minor(VirtualDevice(world, device));
    thread.Write(thread.Argument(4), info);
  }
  return Next::kResume;
}

}  // namespace

bool IsRegularOnDisk(World& world, const Fd& file, struct stat& info) {
  return fstat(file.get(), &info) == 0 && S_ISREG(info.st_mode) &&
         world.disk.Holds(info.st_dev);
}

Next WriteToDisk(World& world, Thread& thread, PendingCall& call,
                 const Fd& file) {
  if (call.flush) return AwaitFlush(world, thread, call);
  struct stat info{};
  if (!IsRegularOnDisk(world, file, info) || !IsOpenForWriting(file)) {
    return Next::kResume;
  }
  NoteWork(world, thread, true);
  const bool can_be_short =
      thread.number() == SYS_write || thread.number() == SYS_pwrite64;
  const long asked =
      can_be_short
          ? static_cast<long>(std::min<uint64_t>(thread.Argument(2), INT_MAX))
          : 1;
  // Only a short write needs its offset, which costs three system calls.
  const off_t begin =
      can_be_short && world.disk_faults[thread.machine()].fails_writes
          ? EndOfWrite(thread, file, 0)
          : 0;
  const long admitted = AdmitWrite(world, thread.machine(), info, begin, asked);
  if (admitted < 0) return Return(thread, admitted);
  DurableData& data =
      world.disk.NoteWrite(thread.machine(), info, RealTime(world, thread));
  // O_SYNC includes the bit of O_DSYNC.
  const bool flushes = (fcntl(file.get(), F_GETFL) & O_DSYNC) != 0 ||
                       (WriteFlags(thread) & (RWF_DSYNC | RWF_SYNC)) != 0;
  if (!flushes && admitted == asked && !data.has_failed_pages()) {
    return Next::kResume;
  }
  const long size =
      admitted == asked
          ? thread.Execute()
          : thread.Execute(
                thread.number(),
                {thread.Argument(0), thread.Argument(1),
                 static_cast<uint64_t>(admitted), thread.Argument(3)});
  if (size <= 0) return Next::kResume;
  const off_t end = EndOfWrite(thread, file, size);
  data.NoteWrite({end - size, end});
  if (!flushes) return Next::kResume;
  call.flush = world.disk.BeginFlush(thread.machine());
  world.disk.AddToFlush(*call.flush, file, {end - size, end});
  return AwaitFlush(world, thread, call);
}

// sync_file_range is absent, because Linux does not make its range durable.
CallTable FileCalls() {
  return {{SYS_fsync, SyncFile},
          {SYS_fdatasync, SyncFile},
          {SYS_msync, SyncMappings},
          {SYS_sync, SyncAll},
          {SYS_syncfs, SyncAll},
          {SYS_pwrite64, WriteAtOffset},
          {SYS_pwritev, WriteAtOffset},
          {SYS_pwritev2, WriteAtOffset},
          {SYS_sendfile, CopyToFile},
          {SYS_splice, CopyToFile},
          {SYS_copy_file_range, CopyToFile},
          {SYS_fallocate, Allocate},
          {SYS_stat, Stat},
          {SYS_fstat, Stat},
          {SYS_lstat, Stat},
          {SYS_newfstatat, Stat},
          {SYS_statx, Statx}};
}

}  // namespace harness::supervisor
