// The calls of kernel AIO.
#include <fcntl.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "harness/chaos/supervisor/aio.h"
#include "harness/chaos/supervisor/calls.h"
#include "harness/chaos/supervisor/disk_io.h"
#include "harness/chaos/supervisor/sandbox.h"

namespace harness::supervisor {
namespace {

constexpr uint64_t kAioRingBytes = 4096;
constexpr uint32_t kAioEventsMax = 1 << 20;
constexpr uint64_t kAioBufferBytesMax = 1 << 30;
constexpr Nanos kAioLatency = 50 * kMicrosecond;

struct AioBuffer {
  uint64_t address = 0;
  uint64_t size = 0;
};

AioContext* AioContextOf(World& world, const Thread& thread) {
  const auto found = world.aio.find({thread.pid(), thread.Argument(0)});
  return found == world.aio.end() ? nullptr : &found->second;
}

// A context is the address of a ring. Libraries find no magic number in this
// one, and so ask for their events with a call.
Next SetUpAio(World& world, Thread& thread, PendingCall& /*call*/) {
  const uint32_t events = thread.Int(0);
  const uint64_t result = thread.Argument(1);
  if (events == 0 || thread.Read<uint64_t>(result) != 0) {
    return Return(thread, -EINVAL);
  }
  if (events > kAioEventsMax) return Return(thread, -EAGAIN);
  const long ring = thread.Execute(
      SYS_mmap, {0, kAioRingBytes, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS});
  if (ring < 0) return Next::kResume;
  // The kernel also doubles the number, and fills at least a page.
  world.aio[{thread.pid(), ring}].capacity = std::max(2 * events, 127U);
  thread.Write(result, ring);
  return Return(thread, 0);
}

Next DestroyAio(World& world, Thread& thread, PendingCall& /*call*/) {
  const AioContext* const context = AioContextOf(world, thread);
  if (context == nullptr) return Return(thread, -EINVAL);
  if (!context->running.empty()) {
    return BlockUntil(thread, context->running.rbegin()->first);
  }
  world.aio.erase({thread.pid(), thread.Argument(0)});
  thread.Execute(SYS_munmap, {thread.Argument(0), kAioRingBytes});
  return Next::kResume;
}

std::vector<AioBuffer> AioBuffers(const Thread& thread, const iocb& block) {
  if (block.aio_lio_opcode == IOCB_CMD_PREAD ||
      block.aio_lio_opcode == IOCB_CMD_PWRITE) {
    return {{block.aio_buf, block.aio_nbytes}};
  }
  std::vector<AioBuffer> buffers(std::min<uint64_t>(block.aio_nbytes, IOV_MAX));
  for (size_t i = 0; i < buffers.size(); ++i) {
    buffers[i] = thread.Read<AioBuffer>(block.aio_buf + i * sizeof(AioBuffer));
  }
  return buffers;
}

long ReadForAio(const Thread& thread, const iocb& block, const Fd& file) {
  long total = 0;
  for (const auto& [address, size] : AioBuffers(thread, block)) {
    std::string bytes(std::min(size, kAioBufferBytesMax), 0);
    const ssize_t count =
        pread(file.get(), bytes.data(), bytes.size(), block.aio_offset + total);
    if (count < 0) return -errno;
    bytes.resize(count);
    thread.WriteBytes(address, bytes);
    total += count;
  }
  return total;
}

long WriteForAio(World& world, const Thread& thread, const iocb& block,
                 const Fd& file, AioRequest& request) {
  std::string bytes;
  for (const auto& [address, size] : AioBuffers(thread, block)) {
    bytes += thread.ReadBytes(address, std::min(size, kAioBufferBytesMax));
  }
  struct stat info{};
  const bool on_disk = IsRegularOnDisk(world, file, info);
  const int flags = fcntl(file.get(), F_GETFL);
  const bool appends =
      (flags & O_APPEND) != 0 || (block.aio_rw_flags & RWF_APPEND) != 0;
  const off_t begin = appends ? info.st_size : block.aio_offset;
  long size = std::ssize(bytes);
  if (on_disk) size = AdmitWrite(world, thread.machine(), info, begin, size);
  if (size <= 0) return size;
  size = pwrite(file.get(), bytes.data(), size, begin);
  if (size < 0) return -errno;
  if (!on_disk) return size;
  world.disk.NoteWrite(thread.machine(), info, RealTime(world, thread))
      .NoteWrite({begin, begin + size});
  if ((flags & O_DSYNC) != 0 ||
      (block.aio_rw_flags & (RWF_DSYNC | RWF_SYNC)) != 0) {
    request.flush = world.disk.BeginFlush(thread.machine());
    world.disk.AddToFlush(*request.flush, file, {begin, begin + size});
  }
  return size;
}

// Returns 0, or a negative errno if the request is not accepted.
int StartAio(World& world, const Thread& thread, uint64_t address,
             AioRequest& request) {
  const auto block = thread.Read<iocb>(address);
  const Fd file = thread.Borrow(static_cast<int>(block.aio_fildes));
  struct stat info{};
  if (fstat(file.get(), &info) != 0) return -EBADF;
  if ((block.aio_flags & IOCB_FLAG_RESFD) != 0) {
    request.notified = thread.Borrow(static_cast<int>(block.aio_resfd));
    if (!request.notified.valid()) return -EBADF;
  }
  if (block.aio_lio_opcode == IOCB_CMD_POLL ||
      !(S_ISREG(info.st_mode) || S_ISDIR(info.st_mode))) {
    world.channel.Report("declined", thread.machine(),
                         "io_submit for polling, or for other than a file");
    return -EINVAL;
  }
  if (block.aio_offset < 0) return -EINVAL;
  request.event = {block.aio_data, address, 0, 0};
  const int access = fcntl(file.get(), F_GETFL) & O_ACCMODE;
  switch (block.aio_lio_opcode) {
    case IOCB_CMD_PREAD:
    case IOCB_CMD_PREADV:
      if (access == O_WRONLY) return -EBADF;
      request.event.res = ReadForAio(thread, block, file);
      return 0;
    case IOCB_CMD_PWRITE:
    case IOCB_CMD_PWRITEV:
      if (access == O_RDONLY) return -EBADF;
      request.event.res = WriteForAio(world, thread, block, file, request);
      return 0;
    case IOCB_CMD_FSYNC:
    case IOCB_CMD_FDSYNC:
      request.flush = world.disk.BeginFlush(thread.machine());
      if (world.disk.Holds(info.st_dev)) {
        world.disk.AddToFlush(*request.flush, file);
      }
      return 0;
    default:
      return -EINVAL;
  }
}

Next SubmitAio(World& world, Thread& thread, PendingCall& /*call*/) {
  AioContext* const context = AioContextOf(world, thread);
  const auto count = static_cast<long>(thread.Argument(1));
  if (context == nullptr || count < 0) return Return(thread, -EINVAL);
  for (long i = 0; i < count; ++i) {
    AioRequest request;
    const bool is_full = context->running.size() + context->completed.size() >=
                         context->capacity;
    const auto address = thread.Read<uint64_t>(thread.Argument(2) + 8 * i);
    const int error =
        is_full ? -EAGAIN : StartAio(world, thread, address, request);
    if (error != 0) return Return(thread, i > 0 ? i : error);
    const Nanos due = request.flush ? FlushDeadline(world, thread.machine())
                                    : world.clock.now() + kAioLatency;
    context->running.emplace(due, std::move(request));
  }
  return Return(thread, count);
}

Next GetAioEvents(World& world, Thread& thread, PendingCall& call) {
  AioContext* const context = AioContextOf(world, thread);
  const auto least = static_cast<long>(thread.Argument(1));
  const auto most = static_cast<long>(thread.Argument(2));
  if (context == nullptr || least < 0 || least > most) {
    return Return(thread, -EINVAL);
  }
  if (!call.deadline) {
    call.deadline =
        thread.Argument(4) == 0
            ? kNever
            : world.clock.now() +
                  ToNanos(thread.Read<timespec>(thread.Argument(4)));
  }
  const long count = std::min(most, std::ssize(context->completed));
  if (count < least && world.clock.now() < *call.deadline) {
    if (!IsInterrupted(thread)) return BlockUntil(thread, *call.deadline);
    if (count == 0) return Return(thread, -EINTR);
  }
  for (long i = 0; i < count; ++i) {
    thread.Write(thread.Argument(3) + i * sizeof(io_event),
                 context->completed.front());
    context->completed.pop_front();
  }
  return Return(thread, count);
}

// Linux cannot cancel the I/O of a file either.
Next CancelAio(World& /*world*/, Thread& thread, PendingCall& /*call*/) {
  return Return(thread, -EINVAL);
}

Next GetAioEventsWithMask(World& world, Thread& thread, PendingCall& call) {
  // The argument points to the address of a mask.
  return thread.Read<uint64_t>(thread.Argument(5)) == 0
             ? GetAioEvents(world, thread, call)
             : Decline(world, thread, "io_pgetevents with a mask", ENOSYS);
}

void WakeAioWaiters(World& world, int pid) {
  const int machine = world.processes.all().at(pid).machine;
  world.processes.active().insert(machine);
  for (auto& [tid, thread] : world.processes.machines().at(machine).threads) {
    thread.ready |= thread.pid() == pid && thread.call &&
                    (thread.number() == SYS_io_getevents ||
                     thread.number() == SYS_io_pgetevents);
  }
}

}  // namespace

Nanos CompleteAio(World& world) {
  std::erase_if(world.aio, [&](const auto& entry) {
    return !world.processes.all().contains(entry.first.first);
  });
  Nanos next = kNever;
  for (auto& [key, context] : world.aio) {
    auto& running = context.running;
    while (!running.empty() && running.begin()->first <= world.clock.now()) {
      AioRequest& request = running.begin()->second;
      if (request.flush && !EndFlush(world, *request.flush)) {
        request.event.res = -EIO;
      }
      context.completed.push_back(request.event);
      if (request.notified.valid()) eventfd_write(request.notified.get(), 1);
      running.erase(running.begin());
      WakeAioWaiters(world, key.first);
    }
    if (!running.empty()) next = std::min(next, running.begin()->first);
  }
  return next;
}

CallTable AioCalls() {
  return {{SYS_io_setup, SetUpAio},
          {SYS_io_destroy, DestroyAio},
          {SYS_io_submit, SubmitAio},
          {SYS_io_cancel, CancelAio},
          {SYS_io_getevents, GetAioEvents},
          {SYS_io_pgetevents, GetAioEventsWithMask}};
}

}  // namespace harness::supervisor
