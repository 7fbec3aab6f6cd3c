// The calls that create and connect sockets. See also calls_transfers.cc.
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <set>

#include "harness/chaos/supervisor/calls.h"
#include "harness/chaos/supervisor/local_socket.h"

namespace harness::supervisor {
namespace {

// Argument 0. `socket` is null unless it is an internet socket.
struct SocketArgument {
  Fd file;
  Socket* socket = nullptr;
};

SocketArgument SocketOf(World& world, const Thread& thread) {
  Fd file = thread.Borrow(thread.Int(0));
  Socket* const socket = world.sockets.Find(SocketInode(file));
  if (socket != nullptr) {
    socket->pid = thread.pid();
    socket->fd = thread.Int(0);
  }
  return {std::move(file), socket};
}

void CopyTimeouts(const Fd& from, const Fd& to) {
  for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO}) {
    timeval limit{};
    socklen_t size = sizeof limit;
    getsockopt(from.get(), SOL_SOCKET, option, &limit, &size);
    setsockopt(to.get(), SOL_SOCKET, option, &limit, size);
  }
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
  const int type = thread.Int(1) & 0xf;
  const int protocol = type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  if ((type != SOCK_STREAM && type != SOCK_DGRAM) ||
      (thread.Int(2) != 0 && thread.Int(2) != protocol)) {
    return Decline(world, thread, "protocols other than TCP and UDP",
                   EPROTONOSUPPORT);
  }
  const auto fd = static_cast<int>(
      thread.Execute(SYS_socket, {AF_UNIX, thread.Argument(1)}));
  if (fd >= 0) {
    Socket& socket = world.sockets.Add(thread.machine(), type);
    socket.options[{SOL_SOCKET, SO_PROTOCOL}] = protocol;
    world.sockets.Attach(SocketInode(thread.Borrow(fd)), socket);
  }
  return Next::kResume;
}

Next BindSocket(World& world, Thread& thread, PendingCall& /*call*/) {
  const auto [file, socket] = SocketOf(world, thread);
  if (socket == nullptr) return Next::kResume;
  const auto address = thread.Read<sockaddr_in>(thread.Argument(1));
  return Return(thread, world.sockets.Bind(*socket, file,
                                           {ntohl(address.sin_addr.s_addr),
                                            ntohs(address.sin_port)}));
}

Next ListenOnSocket(World& world, Thread& thread, PendingCall& /*call*/) {
  const auto [file, socket] = SocketOf(world, thread);
  const int result = socket ? world.sockets.Listen(*socket, file) : 0;
  return result == 0 ? Next::kResume : Return(thread, result);
}

// A Unix socket may lead to another machine, such as from a client to a node.
Next ConnectLocally(World& world, Thread& thread, const Fd& file) {
  ucred peer{};
  socklen_t size = sizeof peer;
  if (thread.Execute() == 0 &&
      getsockopt(file.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0) {
    world.processes.Introduce(thread.machine(), peer.pid);
    ReportContact(world.channel, thread.machine());
  }
  return Next::kResume;
}

int ConnectDatagrams(World& world, const Thread& thread, const Fd& file,
                     Socket& socket) {
  if (thread.Read<sa_family_t>(thread.Argument(1)) == AF_UNSPEC) {
    socket.peer = {};
    return 0;
  }
  const Endpoint target = ReadTarget(thread, thread.Argument(1));
  if (!world.sockets.Route(socket.machine, SOCK_DGRAM, target)) {
    return -ENETUNREACH;
  }
  if (socket.local.port == 0) world.sockets.Bind(socket, file, {});
  socket.peer = target;
  return 0;
}

// A TCP socket can connect again after a failure, but a Unix socket cannot. So
// the thread gets a new one under the same number, and repeats its call.
Next RenewSocket(World& world, Thread& thread, const Fd& file, Socket& socket) {
  if (!IsInterrupted(thread)) {  // Inject would drop the signal.
    const uint64_t fd = thread.Argument(0);
    const long fresh = thread.Execute(SYS_socket, {AF_UNIX, SOCK_STREAM});
    if (fresh < 0) return Next::kResume;
    const Fd copy = thread.Borrow(static_cast<int>(fresh));
    fcntl(copy.get(), F_SETFL, fcntl(file.get(), F_GETFL));
    CopyTimeouts(file, copy);
    const bool closes = thread.Inject(SYS_fcntl, {fd, F_GETFD}) != 0;
    thread.Inject(SYS_dup3, {uint64_t(fresh), fd, closes ? O_CLOEXEC : 0UL});
    thread.Inject(SYS_close, {uint64_t(fresh)});
    world.sockets.Attach(SocketInode(copy), socket);
    socket.state = Socket::kNew;
  }
  thread.Repeat();
  return Next::kResume;
}

Next ConnectSocket(World& world, Thread& thread, PendingCall& call) {
  const auto [file, socket] = SocketOf(world, thread);
  if (socket == nullptr) return ConnectLocally(world, thread, file);
  if (socket->type == SOCK_DGRAM) {
    return Return(thread, ConnectDatagrams(world, thread, file, *socket));
  }
  const bool begins = !socket->owes_result;
  if (begins) {
    if (socket->state == Socket::kFailed) {
      return RenewSocket(world, thread, file, *socket);
    }
    if (socket->state != Socket::kNew) return Return(thread, -EISCONN);
    const int result = world.network.Connect(
        *socket, file, ReadTarget(thread, thread.Argument(1)));
    if (result != 0) return Return(thread, result);
    socket->owes_result = true;
  }
  if (socket->state == Socket::kConnecting) {
    NotePoll(world, thread, call);
    const auto next =
        AwaitFile(world, thread, call, file, POLLOUT, EINPROGRESS);
    return next ? *next : Return(thread, begins ? -EINPROGRESS : -EALREADY);
  }
  socket->owes_result = false;
  if (socket->state == Socket::kConnected) return Return(thread, 0);
  const int error = TakeError(*socket, file);
  return Return(thread, error != 0 ? -error : -ECONNABORTED);
}

Next Accept(World& world, Thread& thread, PendingCall& call) {
  const auto [file, listener] = SocketOf(world, thread);
  NotePoll(world, thread, call);
  if (const auto next = AwaitFile(world, thread, call, file, POLLIN)) {
    return *next;
  }
  if (listener == nullptr) return Next::kResume;
  const uint64_t flags = thread.number() == SYS_accept ? 0 : thread.Argument(3);
  const auto fd = static_cast<int>(
      thread.Execute(SYS_accept4, {thread.Argument(0), 0, 0, flags}));
  if (fd >= 0) {
    const Fd accepted = thread.Borrow(fd);
    CopyTimeouts(file, accepted);
    Socket& socket = world.network.Accepted(accepted);
    socket.pid = thread.pid();
    socket.fd = fd;
    WriteEndpoint(thread, thread.Argument(1), thread.Argument(2), socket.peer);
  }
  return Next::kResume;
}

Next GetAddress(World& world, Thread& thread, PendingCall& /*call*/) {
  const Socket* const socket = SocketOf(world, thread).socket;
  if (socket == nullptr) return Next::kResume;
  Endpoint endpoint = socket->peer;
  if (thread.number() == SYS_getsockname) {
    endpoint = socket->local;
    if (socket->peer.port != 0) {
      endpoint.address = socket->SourceFor(socket->peer.address);
    }
  } else if (endpoint.port == 0) {
    return Return(thread, -ENOTCONN);
  }
  WriteEndpoint(thread, thread.Argument(1), thread.Argument(2), endpoint);
  return Return(thread, 0);
}

using SocketOption = std::pair<int, int>;  // A level and a name.

// The Unix socket has the right value of these.
bool IsKernelOption(SocketOption option) {
  return option.first == SOL_SOCKET &&
         std::set{SO_RCVTIMEO, SO_SNDTIMEO, SO_TYPE, SO_ACCEPTCONN}.contains(
             option.second);
}

// These are simulated, or change only the speed.
bool IsKnownOption(SocketOption option) {
  static const std::map<int, std::set<int>> known = {
      {SOL_SOCKET,
       {SO_REUSEADDR, SO_REUSEPORT, SO_KEEPALIVE, SO_LINGER, SO_RCVBUF,
        SO_SNDBUF, SO_BROADCAST, SO_OOBINLINE, SO_PRIORITY}},
      {IPPROTO_IP, {IP_TOS, IP_TTL, IP_RECVERR, IP_MTU_DISCOVER}},
      {IPPROTO_TCP,
       {TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT, TCP_USER_TIMEOUT, TCP_NODELAY,
        TCP_CORK, TCP_QUICKACK, TCP_MAXSEG, TCP_FASTOPEN, TCP_NOTSENT_LOWAT}}};
  return known.contains(option.first) &&
         known.at(option.first).contains(option.second);
}

Next SetOption(World& world, Thread& thread, PendingCall& /*call*/) {
  Socket* const socket = SocketOf(world, thread).socket;
  const SocketOption option{thread.Int(1), thread.Int(2)};
  if (socket == nullptr || IsKernelOption(option)) return Next::kResume;
  const auto [level, name] = option;
  if (!IsKnownOption(option)) {
    NoteUnmodelled(world, thread,
                   "socket option " + std::to_string(name) + " of level " +
                       std::to_string(level));
  }
  uint64_t value = thread.Read<uint32_t>(thread.Argument(3));
  if (option == SocketOption{SOL_SOCKET, SO_LINGER}) {
    const uint64_t seconds = thread.Read<uint32_t>(thread.Argument(3) + 4);
    value = (value != 0) | seconds << 32;
  } else if (level == SOL_SOCKET && (name == SO_RCVBUF || name == SO_SNDBUF)) {
    value = 2 * std::clamp<uint64_t>(value, 2304, 212992);
  } else if (level == IPPROTO_TCP && name >= TCP_KEEPIDLE &&
             name <= TCP_KEEPCNT &&
             (value < 1 || value > (name == TCP_KEEPCNT ? 127 : 32767))) {
    return Return(thread, -EINVAL);
  }
  socket->options[option] = value;
  world.network.NoteOptions();
  return Return(thread, 0);
}

Next GetOption(World& world, Thread& thread, PendingCall& /*call*/) {
  const auto [file, socket] = SocketOf(world, thread);
  const SocketOption option{thread.Int(1), thread.Int(2)};
  if (socket == nullptr || IsKernelOption(option)) return Next::kResume;
  uint64_t value = socket->Option(option.first, option.second);
  size_t size = sizeof(int);
  const size_t room = thread.Read<socklen_t>(thread.Argument(4));
  if (option == SocketOption{SOL_SOCKET, SO_ERROR}) {
    value = TakeError(*socket, file);
  } else if (option == SocketOption{SOL_SOCKET, SO_LINGER}) {
    value = socket->options[option];
    size = sizeof(linger);
  } else if (option == SocketOption{IPPROTO_IP, IP_OPTIONS}) {
    size = 0;
  } else if (option == SocketOption{IPPROTO_TCP, TCP_INFO}) {
    NoteUnmodelled(world, thread, "TCP_INFO");
    value = socket->peer.port != 0 ? TCP_ESTABLISHED : TCP_CLOSE;
    size = sizeof(tcp_info);
  }
  std::string bytes(reinterpret_cast<const char*>(&value), sizeof value);
  bytes.resize(std::min(size, room));
  thread.WriteBytes(thread.Argument(3), bytes);
  thread.Write(thread.Argument(4), static_cast<socklen_t>(bytes.size()));
  return Return(thread, 0);
}

}  // namespace

Endpoint ReadTarget(const Thread& thread, uint64_t at) {
  const auto address = thread.Read<sockaddr_in>(at);
  const uint32_t host = ntohl(address.sin_addr.s_addr);
  return {host == 0 ? INADDR_LOOPBACK : host, ntohs(address.sin_port)};
}

void WriteEndpoint(const Thread& thread, uint64_t at, uint64_t size_at,
                   Endpoint endpoint) {
  if (at == 0) return;
  const sockaddr_in address{
      AF_INET, htons(endpoint.port), {htonl(endpoint.address)}, {}};
  const size_t room = thread.Read<socklen_t>(size_at);
  thread.WriteBytes(at, {reinterpret_cast<const char*>(&address),
                         std::min(room, sizeof address)});
  thread.Write(size_at, socklen_t{sizeof address});
}

int TakeError(Socket& socket, const Fd& file) {
  // The Unix socket has an error too.
  int error = 0;
  socklen_t size = sizeof error;
  getsockopt(file.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  if (socket.type == SOCK_DGRAM && socket.received.empty()) Silence(file);
  return std::exchange(socket.error, 0);
}

CallTable SocketCalls() {
  return {{SYS_socket, CreateSocket},    {SYS_bind, BindSocket},
          {SYS_listen, ListenOnSocket},  {SYS_connect, ConnectSocket},
          {SYS_accept, Accept},          {SYS_accept4, Accept},
          {SYS_getsockname, GetAddress}, {SYS_getpeername, GetAddress},
          {SYS_setsockopt, SetOption},   {SYS_getsockopt, GetOption}};
}

}  // namespace harness::supervisor
