// The calls that create and connect sockets. See also calls_transfers.cc.
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>

#include "harness/chaos/supervisor/calls.h"

namespace harness::supervisor {
namespace {

ino_t InodeOf(const Fd& file) {
  struct stat info{};
  fstat(file.get(), &info);
  return S_ISSOCK(info.st_mode) ? info.st_ino : 0;
}

// Writes to the arguments 1 and 2. Every machine has the address 127.0.0.1.
void WriteAddress(Thread& thread, int port) {
  const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  const size_t room = thread.Read<socklen_t>(thread.Argument(2));
  thread.WriteBytes(thread.Argument(1),
                    {reinterpret_cast<const char*>(&address),
                     std::min(room, sizeof address)});
  thread.Write(thread.Argument(2), socklen_t{sizeof address});
}

Next CreateSocket(World& world, Thread& thread, PendingCall& /*call*/) {
  const int family = thread.Int(0);
  if (family == AF_UNIX || family == AF_NETLINK) return Next::kResume;
  if (family != AF_INET) {
    return Decline(world, thread,
                   family == AF_INET6
                       ? "IPv6"
                       : "address family " + std::to_string(family),
                   EAFNOSUPPORT);
  }
  // Resolvers open UDP sockets. The namespace has no interface for them.
  if ((thread.Int(1) & 0xf) != SOCK_STREAM) return Next::kResume;
  if (thread.Int(2) != 0 && thread.Int(2) != IPPROTO_TCP) {
    return Return(thread, -EPROTONOSUPPORT);
  }
  const auto fd = static_cast<int>(
      thread.Execute(SYS_socket, {AF_UNIX, thread.Argument(1)}));
  if (fd >= 0) world.network.AddSocket(InodeOf(thread.Borrow(fd)));
  return Next::kResume;
}

// An operation whose program connects to nothing is no success.
void ReportClient(World& world, const Thread& thread) {
  if (thread.machine() < kFirstClient) return;
  world.channel.Report("connects", thread.machine());
}

Next BindOrConnect(World& world, Thread& thread, PendingCall& /*call*/) {
  const Fd file = thread.Borrow(thread.Int(0));
  Network::Socket* const socket = world.network.FindSocket(InodeOf(file));
  const auto address = thread.Read<sockaddr_in>(thread.Argument(1));
  const int port = ntohs(address.sin_port);
  const bool binds = thread.number() == SYS_bind;
  if (socket == nullptr) {
    if (binds && address.sin_family == AF_INET && port != 0) {
      thread.Unsupported("bind for UDP");
    }
    if (!binds) ReportClient(world, thread);
    return Next::kResume;
  }
  const auto call = binds ? &Network::Bind : &Network::Connect;
  const int result =
      (world.network.*call)(thread.machine(), file, *socket, port);
  if (!binds && result == 0) ReportClient(world, thread);
  return Return(thread, result);
}

Next Accept(World& world, Thread& thread, PendingCall& call) {
  const Fd file = thread.Borrow(thread.Int(0));
  const Network::Socket* listener = world.network.FindSocket(InodeOf(file));
  const Next next = AwaitFile(world, thread, call, file, POLLIN);
  if (next == Next::kBlock || thread.number() < 0 || listener == nullptr ||
      (call.deadline && !AnyReady(call))) {
    return next;
  }
  const uint64_t flags = thread.number() == SYS_accept ? 0 : thread.Argument(3);
  const auto fd = static_cast<int>(
      thread.Execute(SYS_accept4, {thread.Argument(0), 0, 0, flags}));
  if (fd >= 0) {
    const Fd accepted = thread.Borrow(fd);
    WriteAddress(thread,
                 world.network.Accepted(accepted, InodeOf(accepted), *listener)
                     .peer_port);
  }
  return Next::kResume;
}

// Null unless argument 0 is an internet socket.
const Network::Socket* SocketOf(World& world, const Thread& thread) {
  return world.network.FindSocket(InodeOf(thread.Borrow(thread.Int(0))));
}

Next GetAddress(World& world, Thread& thread, PendingCall& /*call*/) {
  const Network::Socket* const socket = SocketOf(world, thread);
  if (socket == nullptr) return Next::kResume;
  const bool own = thread.number() == SYS_getsockname;
  if (!own && socket->peer_port == 0) return Return(thread, -ENOTCONN);
  WriteAddress(thread, own ? socket->port : socket->peer_port);
  return Return(thread, 0);
}

// Only timeouts have an effect.
Next SetOption(World& world, Thread& thread, PendingCall& /*call*/) {
  const bool is_timeout =
      thread.Int(1) == SOL_SOCKET &&
      (thread.Int(2) == SO_RCVTIMEO || thread.Int(2) == SO_SNDTIMEO);
  if (is_timeout || SocketOf(world, thread) == nullptr) return Next::kResume;
  return Return(thread, 0);
}

Next GetOption(World& world, Thread& thread, PendingCall& /*call*/) {
  const bool general = thread.Int(1) == SOL_SOCKET;
  if ((general && thread.Int(2) != SO_DOMAIN) ||
      SocketOf(world, thread) == nullptr) {
    return Next::kResume;
  }
  const size_t size = thread.Read<socklen_t>(thread.Argument(4));
  thread.WriteBytes(thread.Argument(3),
                    std::string(std::min<size_t>(size, 4096), 0));
  if (general) thread.Write(thread.Argument(3), AF_INET);
  return Return(thread, 0);
}

}  // namespace

CallTable SocketCalls() {
  return {{SYS_socket, CreateSocket},    {SYS_bind, BindOrConnect},
          {SYS_connect, BindOrConnect},  {SYS_accept, Accept},
          {SYS_accept4, Accept},         {SYS_getsockname, GetAddress},
          {SYS_getpeername, GetAddress}, {SYS_setsockopt, SetOption},
          {SYS_getsockopt, GetOption}};
}

}  // namespace harness::supervisor
