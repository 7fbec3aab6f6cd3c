// Reads and writes, on any kind of descriptor.
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "harness/chaos/supervisor/calls.h"

namespace harness::supervisor {
namespace {

// The part of a buffer that one step of a transfer copies at most.
constexpr size_t kChunkBytes = 1 << 18;

struct Buffer {
  uint64_t address = 0;
  uint64_t size = 0;
};

std::vector<Buffer> BuffersOf(const Thread& thread) {
  Buffer given{thread.Argument(1), thread.Argument(2)};
  if (thread.number() == SYS_sendmsg) {
    given = thread.Read<Buffer>(given.address + offsetof(msghdr, msg_iov));
  } else if (thread.number() != SYS_writev && thread.number() != SYS_readv) {
    return {given};
  }
  std::vector<Buffer> buffers(std::min<uint64_t>(given.size, IOV_MAX));
  for (size_t i = 0; i < buffers.size(); ++i) {
    buffers[i] = thread.Read<Buffer>(given.address + i * sizeof(Buffer));
  }
  return buffers;
}

// Returns up to kChunkBytes of the data to write, after the first `skipped`.
std::string BytesToWrite(const Thread& thread, size_t skipped) {
  std::string bytes;
  for (const auto& [address, size] : BuffersOf(thread)) {
    const size_t done = std::min<size_t>(skipped, size);
    skipped -= done;
    bytes += thread.ReadBytes(
        address + done, std::min(size - done, kChunkBytes - bytes.size()));
  }
  return bytes;
}

int MessageFlags(const Thread& thread) {
  const long call = thread.number();
  if (call == SYS_recvfrom || call == SYS_sendto) return thread.Int(3);
  return call == SYS_recvmsg || call == SYS_sendmsg ? thread.Int(2) : 0;
}

bool IsSameFile(const struct stat& info, const Fd& file) {
  struct stat other{};
  fstat(file.get(), &other);
  return info.st_dev == other.st_dev && info.st_ino == other.st_ino;
}

Next Read(World& world, Thread& thread, PendingCall& call) {
  const Fd file = thread.Borrow(thread.Int(0));
  struct stat info{};
  if (fstat(file.get(), &info) != 0 || S_ISREG(info.st_mode)) {
    return Next::kResume;
  }
  // /dev/random and /dev/urandom.
  if (info.st_rdev == makedev(1, 8) || info.st_rdev == makedev(1, 9)) {
    long total = 0;
    for (const auto& [address, size] : BuffersOf(thread)) {
      world.processes.FillWithEntropy(thread, address, size);
      total += static_cast<long>(size);
    }
    return Return(thread, total);
  }
  Network::Socket* const socket =
      S_ISSOCK(info.st_mode) ? world.network.FindSocket(info.st_ino) : nullptr;
  if (socket != nullptr && world.network.TakeReset(*socket)) {
    return Return(thread, -ECONNRESET);
  }
  if ((MessageFlags(thread) & MSG_DONTWAIT) != 0) return Next::kResume;
  return AwaitFile(world, thread, call, file, POLLIN);
}

// The kernel would block until it has written everything, so we write instead.
Next WriteInSteps(World& world, Thread& thread, PendingCall& call,
                  const Fd& file) {
  const int flags = fcntl(file.get(), F_GETFL);
  if ((flags & O_NONBLOCK) != 0) return Next::kResume;
  std::string bytes;
  while (!(bytes = BytesToWrite(thread, call.written)).empty()) {
    const Next next = AwaitFile(world, thread, call, file, POLLOUT);
    if (next == Next::kBlock) return next;
    if (thread.number() < 0 || !AnyReady(call)) break;
    if (call.written == 0 && bytes.size() <= PIPE_BUF) break;  // It has room.
    fcntl(file.get(), F_SETFL, flags | O_NONBLOCK);
    const ssize_t size = write(file.get(), bytes.data(), bytes.size());
    fcntl(file.get(), F_SETFL, flags);
    if (size <= 0) break;
    call.written += size;
  }
  // Otherwise the kernel gives the result, such as an error or a signal.
  if (call.written != 0) thread.Return(static_cast<long>(call.written));
  return Next::kResume;
}

Next Write(World& world, Thread& thread, PendingCall& call) {
  const Fd file = thread.Borrow(thread.Int(0));
  struct stat info{};
  if (fstat(file.get(), &info) != 0) return Next::kResume;
  if (S_ISREG(info.st_mode)) return WriteToDisk(world, thread, call, file);
  if (S_ISFIFO(info.st_mode)) {
    const bool is_output = IsSameFile(info, world.standard_output);
    if (is_output || IsSameFile(info, world.standard_error)) {
      const std::string bytes = BytesToWrite(thread, 0);
      world.channel.Report(is_output ? "stdout" : "stderr", thread.machine(),
                           bytes);
      return Return(thread, std::ssize(bytes));
    }
  }
  if ((MessageFlags(thread) & MSG_DONTWAIT) != 0) return Next::kResume;
  return WriteInSteps(world, thread, call, file);
}

}  // namespace

CallTable TransferCalls() {
  return {{SYS_read, Read},    {SYS_readv, Read},   {SYS_recvfrom, Read},
          {SYS_recvmsg, Read}, {SYS_write, Write},  {SYS_writev, Write},
          {SYS_sendto, Write}, {SYS_sendmsg, Write}};
}

}  // namespace harness::supervisor
