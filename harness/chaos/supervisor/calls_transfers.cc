// Reads and writes, on any kind of descriptor.
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstddef>

#include "harness/chaos/supervisor/calls.h"

namespace harness::supervisor {
namespace {

bool IsSameFile(const struct stat& info, const Fd& file) {
  struct stat other{};
  fstat(file.get(), &other);
  return info.st_dev == other.st_dev && info.st_ino == other.st_ino;
}

bool IsStream(const Fd& file) {
  int type = 0;
  socklen_t size = sizeof type;
  getsockopt(file.get(), SOL_SOCKET, SO_TYPE, &type, &size);
  return type == SOCK_STREAM;
}

bool HasData(const Fd& file, const struct stat& info) {
  if (S_ISREG(info.st_mode)) {
    return lseek(file.get(), 0, SEEK_CUR) < info.st_size;
  }
  int size = 0;
  return ioctl(file.get(), FIONREAD, &size) == 0 && size > 0;
}

// With MSG_WAITALL, the kernel would block until it has read everything.
Next ReadInSteps(World& world, Thread& thread, PendingCall& call,
                 const Fd& file) {
  const size_t wanted = BufferSize(thread);
  while (call.transferred < wanted) {
    const auto next = AwaitFile(world, thread, call, file, POLLIN);
    if (next && (*next == Next::kBlock || call.transferred == 0)) return *next;
    if (next) break;
    std::string bytes(std::min<size_t>(wanted - call.transferred, 1 << 18), 0);
    const ssize_t size =
        recv(file.get(), bytes.data(), bytes.size(), MSG_DONTWAIT);
    if (size < 0 && call.transferred == 0) return Return(thread, -errno);
    if (size <= 0) break;
    bytes.resize(size);
    call.transferred += Scatter(thread, call.transferred, bytes);
  }
  return Return(thread, static_cast<long>(call.transferred));
}

Next ReadStream(World& world, Thread& thread, PendingCall& call, const Fd& file,
                Socket& socket, bool has_data) {
  if (socket.error != 0 && !has_data && call.transferred == 0) {
    return Return(thread, -TakeError(socket, file));
  }
  if (socket.state == Socket::kNew || socket.state == Socket::kListening) {
    return Return(thread, -ENOTCONN);
  }
  if ((MessageFlags(thread) & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL) {
    return ReadInSteps(world, thread, call, file);
  }
  if (const auto next = AwaitFile(world, thread, call, file, POLLIN)) {
    return *next;
  }
  // TCP returns no source, but a Unix socket does.
  uint64_t source_size = HeaderOf(thread, 0);
  if (source_size != 0) source_size += offsetof(msghdr, msg_namelen);
  if (thread.number() == SYS_recvfrom) source_size = thread.Argument(5);
  if (source_size != 0 && thread.Execute() >= 0) {
    thread.Write(source_size, socklen_t{0});
  }
  return Next::kResume;
}

Next Read(World& world, Thread& thread, PendingCall& call) {
  const Fd file = thread.Borrow(thread.Int(0));
  struct stat info{};
  if (fstat(file.get(), &info) != 0) return Next::kResume;
  const bool has_data = HasData(file, info);
  if (has_data) {
    NoteWork(world, thread, S_ISREG(info.st_mode));
  } else if (!S_ISREG(info.st_mode)) {
    NotePoll(world, thread, call);
  }
  const bool plain =
      thread.number() == SYS_read || thread.number() == SYS_readv;
  if (S_ISREG(info.st_mode) || (plain && BufferSize(thread) == 0)) {
    return Next::kResume;
  }
  // /dev/random and /dev/urandom.
  if (info.st_rdev == makedev(1, 8) || info.st_rdev == makedev(1, 9)) {
    NoteWork(world, thread, false);
    const size_t size = std::min<size_t>(BufferSize(thread), 1 << 25);
    Scatter(thread, 0, world.processes.Entropy(thread, size));
    return Return(thread, static_cast<long>(size));
  }
  if (S_ISSOCK(info.st_mode)) {
    if (Socket* const socket = world.sockets.Find(info.st_ino)) {
      return socket->type == SOCK_DGRAM
                 ? ReceiveDatagrams(world, thread, call, file, *socket)
                 : ReadStream(world, thread, call, file, *socket, has_data);
    }
    if (Timer* const timer = FindTimerFile(world, thread, info.st_ino)) {
      return ReadTimerFile(world, thread, call, file, *timer);
    }
    if (SignalFile* const signals =
            FindSignalFile(world, thread, info.st_ino)) {
      return ReadSignalFile(world, thread, call, file, *signals);
    }
    if (thread.number() == SYS_recvfrom &&
        MessageFlags(thread) == MSG_WAITALL && IsStream(file)) {
      return ReadInSteps(world, thread, call, file);
    }
  }
  return AwaitFile(world, thread, call, file, POLLIN).value_or(Next::kResume);
}

Next ReadAtOffset(World& world, Thread& thread, PendingCall& /*call*/) {
  NoteWork(world, thread, true);
  return Next::kResume;
}

// The kernel would block until it has written everything, so we write instead.
Next WriteInSteps(World& world, Thread& thread, PendingCall& call,
                  const Fd& file) {
  const int flags = fcntl(file.get(), F_GETFL);
  if ((flags & O_NONBLOCK) != 0 || (MessageFlags(thread) & MSG_DONTWAIT) != 0) {
    return Next::kResume;
  }
  std::string bytes;
  while (!(bytes = Gather(thread, call.transferred)).empty()) {
    const auto next = AwaitFile(world, thread, call, file, POLLOUT);
    if (next == Next::kBlock) return Next::kBlock;
    // A small write has room.
    if (next || (call.transferred == 0 && bytes.size() <= PIPE_BUF)) break;
    fcntl(file.get(), F_SETFL, flags | O_NONBLOCK);
    const ssize_t size = write(file.get(), bytes.data(), bytes.size());
    fcntl(file.get(), F_SETFL, flags);
    if (size <= 0) break;
    call.transferred += size;
  }
  // Otherwise the kernel gives the result, such as an error.
  if (call.transferred != 0) thread.Return(static_cast<long>(call.transferred));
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
      const std::string bytes = Gather(thread, 0);
      world.channel.Report(is_output ? "stdout" : "stderr", thread.machine(),
                           bytes);
      return Return(thread, std::ssize(bytes));
    }
  }
  if (Socket* const socket =
          S_ISSOCK(info.st_mode) ? world.sockets.Find(info.st_ino) : nullptr) {
    if (socket->type == SOCK_DGRAM) {
      return SendDatagrams(world, thread, file, *socket);
    }
    if (socket->error != 0 && call.transferred == 0) {
      return Return(thread, -TakeError(*socket, file));
    }
    if (socket->state == Socket::kConnecting) {
      const auto next = AwaitFile(world, thread, call, file, POLLOUT);
      return next ? *next : Return(thread, -EAGAIN);
    }
  }
  // Our own write would lose a batch's sizes, or the descriptors of a message.
  const uint64_t header = HeaderOf(thread, 0);
  if (thread.number() == SYS_sendmmsg ||
      (header != 0 && thread.Read<msghdr>(header).msg_controllen != 0)) {
    return AwaitFile(world, thread, call, file, POLLOUT)
        .value_or(Next::kResume);
  }
  return WriteInSteps(world, thread, call, file);
}

}  // namespace

CallTable TransferCalls() {
  return {{SYS_read, Read},
          {SYS_readv, Read},
          {SYS_recvfrom, Read},
          {SYS_recvmsg, Read},
          {SYS_recvmmsg, Read},
          {SYS_write, Write},
          {SYS_writev, Write},
          {SYS_sendto, Write},
          {SYS_sendmsg, Write},
          {SYS_sendmmsg, Write},
          {SYS_pread64, ReadAtOffset},
          {SYS_preadv, ReadAtOffset},
          {SYS_preadv2, ReadAtOffset}};
}

}  // namespace harness::supervisor
