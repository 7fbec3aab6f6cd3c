// Reads and writes on UDP sockets.
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>

#include "harness/chaos/supervisor/calls.h"
#include "harness/chaos/supervisor/local_socket.h"

namespace harness::supervisor {
namespace {

bool IsBatch(const Thread& thread) {
  return thread.number() == SYS_sendmmsg || thread.number() == SYS_recvmmsg;
}

size_t MessageCount(const Thread& thread) {
  return IsBatch(thread) ? std::clamp(thread.Int(2), 0, UIO_MAXIOV) : 1;
}

// A batch returns its number of messages, and stores the size of each.
void NoteMessage(const Thread& thread, size_t index, size_t size,
                 long& result) {
  result = static_cast<long>(IsBatch(thread) ? index + 1 : size);
  if (IsBatch(thread)) {
    thread.Write(HeaderOf(thread, index) + offsetof(mmsghdr, msg_len),
                 static_cast<unsigned>(size));
  }
}

// Where a message has the other side's address and its size, or 0.
std::pair<uint64_t, uint64_t> AddressOfMessage(const Thread& thread,
                                               size_t index) {
  if (const uint64_t header = HeaderOf(thread, index)) {
    return {thread.Read<uint64_t>(header),
            header + offsetof(msghdr, msg_namelen)};
  }
  if (thread.number() == SYS_sendto || thread.number() == SYS_recvfrom) {
    return {thread.Argument(4), thread.Argument(5)};
  }
  return {};
}

// Returns the result for one message.
size_t CopyDatagram(const Thread& thread, size_t index,
                    const Datagram& datagram) {
  const size_t size = datagram.bytes.size();
  const size_t copied = Scatter(thread, 0, datagram.bytes, index);
  const auto [address, address_size] = AddressOfMessage(thread, index);
  WriteEndpoint(thread, address, address_size, datagram.source);
  if (const uint64_t header = HeaderOf(thread, index)) {
    thread.Write(header + offsetof(msghdr, msg_controllen), size_t{0});
    thread.Write(header + offsetof(msghdr, msg_flags),
                 copied < size ? int{MSG_TRUNC} : 0);
  }
  return (MessageFlags(thread) & MSG_TRUNC) != 0 ? size : copied;
}

}  // namespace

Next SendDatagrams(World& world, Thread& thread, const Fd& file,
                   Socket& socket) {
  if (socket.local.port == 0) world.sockets.Bind(socket, file, {});
  if (socket.error != 0) return Return(thread, -TakeError(socket, file));
  long result = 0;
  for (size_t index = 0; index < MessageCount(thread); ++index) {
    const uint64_t address = AddressOfMessage(thread, index).first;
    const Endpoint target = address ? ReadTarget(thread, address) : socket.peer;
    const std::string bytes = Gather(thread, 0, index);
    const int error = target.port != 0
                          ? world.datagrams.Send(socket, target, bytes)
                          : -(address ? EINVAL : EDESTADDRREQ);
    if (error != 0) return Return(thread, index == 0 ? error : result);
    NoteMessage(thread, index, bytes.size(), result);
  }
  return Return(thread, result);
}

Next ReceiveDatagrams(World& world, Thread& thread, PendingCall& call,
                      const Fd& file, Socket& socket) {
  const int flags = MessageFlags(thread);
  if ((flags & MSG_ERRQUEUE) != 0) return Return(thread, -EAGAIN);
  if (socket.error != 0) return Return(thread, -TakeError(socket, file));
  // `transferred` counts the messages of a batch.
  long result = static_cast<long>(call.transferred);
  while (call.transferred < MessageCount(thread) && !socket.received.empty()) {
    const size_t index = call.transferred++;
    NoteMessage(thread, index,
                CopyDatagram(thread, index, socket.received.front()), result);
    if ((flags & MSG_PEEK) == 0) Datagrams::Consume(socket);
  }
  if (socket.received.empty()) Silence(file);
  const bool some = call.transferred != 0;
  if (call.transferred == MessageCount(thread) ||
      (some && (flags & MSG_WAITFORONE) != 0)) {
    return Return(thread, result);
  }
  NotePoll(world, thread, call);
  const auto next = AwaitFile(world, thread, call, file, POLLIN);
  if (next && (*next == Next::kBlock || !some)) return *next;
  // Only a shutdown makes a silent doorbell readable.
  return Return(thread, some || AnyReady(call) ? result : -EAGAIN);
}

}  // namespace harness::supervisor
