#include "harness/chaos/supervisor/network.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <utility>
#include <vector>

#include "harness/chaos/supervisor/local_socket.h"
#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

// A sender blocks while this many of its bytes are in flight.
constexpr size_t kWindowBytes = 1 << 20;
constexpr Nanos kRetryDelay = 2 * kMillisecond;
// When Linux gives up by default: tcp_syn_retries and tcp_retries2.
constexpr Nanos kConnectTimeout = 127 * kSecond;
constexpr Nanos kSendTimeout = 925 * kSecond;
constexpr const char* kRelay = "relay";
std::array<char, 1 << 16> segment_buffer;

// Returns 0 if the socket has none.
Nanos UserTimeout(const Socket* socket) {
  return socket ? socket->Option(IPPROTO_TCP, TCP_USER_TIMEOUT) * kMillisecond
                : 0;
}

// SO_LINGER is on, with a time of 0.
bool ResetsOnClose(const Socket& socket) {
  const auto found = socket.options.find({SOL_SOCKET, SO_LINGER});
  return found != socket.options.end() && found->second == 1;
}

// A Unix socket shows POLLERR once its peer has closed with unread data.
void PrepareError(const Socket& socket) {
  const Fd process(syscall(SYS_pidfd_open, socket.pid, 0));
  const Fd file(syscall(SYS_pidfd_getfd, process.get(), socket.fd, 0));
  if (file.valid() && SocketInode(file) == socket.inode) {
    send(file.get(), "", 1, MSG_DONTWAIT);
  }
}

}  // namespace

Network::Network(const Clock& clock, Channel& channel, Links& links,
                 Sockets& sockets)
    : clock_(clock),
      channel_(channel),
      links_(links),
      sockets_(sockets),
      poller_(epoll_create1(EPOLL_CLOEXEC)),
      relay_(NewLocalSocket(SOCK_STREAM)) {
  BindToName(relay_, kRelay);
  listen(relay_.get(), 1);
}

int Network::Connect(Socket& socket, const Fd& file, Endpoint target) {
  const auto to = sockets_.Route(socket.machine, SOCK_STREAM, target);
  if (!to) return -ENETUNREACH;
  socket.local.address = socket.SourceFor(target.address);
  if (socket.local.port == 0) socket.local.port = sockets_.NextPort();
  socket.state = Socket::kConnecting;
  const int id = ++last_stream_;
  Open(id, &socket, socket.local, *to, target);
  ConnectToName(file, kRelay);
  streams_[id][0].file =
      Fd(accept4(relay_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
  Watch(id, 0, EPOLL_CTL_ADD, 0);
  // Filler keeps the socket from being writable. The handshake removes it.
  for (pollfd room{file.get(), POLLOUT, 0}; poll(&room, 1, 0) > 0;) {
    if (send(file.get(), segment_buffer.data(), segment_buffer.size(),
             MSG_DONTWAIT) < 0) {
      break;
    }
  }
  return 0;
}

Socket& Network::Accepted(const Fd& file) {
  sockaddr_un peer{};
  socklen_t size = sizeof peer;
  getpeername(file.get(), reinterpret_cast<sockaddr*>(&peer), &size);
  Socket& socket = *backlog_.at(peer.sun_path + 1);
  backlog_.erase(socket.name);
  sockets_.Attach(SocketInode(file), socket);
  return socket;
}

void Network::Dial(int id, Endpoint target) {
  const auto to = sockets_.Route(kDriver, SOCK_STREAM, target);
  if (!to || *to == kDriver || !links_.HasPower(*to)) {
    channel_.Interrupt("refused", id);
    return;
  }
  Open(id, nullptr, {Socket().SourceFor(target.address), sockets_.NextPort()},
       *to, target);
}

void Network::Send(int id, std::string bytes) {
  if (streams_.contains(id) && !streams_[id][0].gone) {
    Transmit(id, 0, Segment::kData, std::move(bytes));
  }
}

void Network::Close(int id) {
  if (!streams_.contains(id) || streams_[id][0].gone) return;
  Transmit(id, 0, Segment::kFinish);
  Release(id, 0);
}

void Network::Reset(int one, int other) {
  for (const auto& [id, ends] : streams_) {
    if (ends[1].socket != nullptr &&
        std::minmax(ends[0].machine, ends[1].machine) ==
            std::minmax(one, other)) {
      ++links_.counts().reset;
      Abandon(id, 0, ECONNRESET);
      Abandon(id, 1, ECONNRESET);
    }
  }
}

void Network::CutPower(int machine) {
  links_.SetPower(machine, false);
  for (const auto& [id, ends] : streams_) {
    for (const int side : {0, 1}) {
      if (ends[side].machine != machine) continue;
      // A connection that is not accepted yet waits for the power.
      if (ends[side].socket != nullptr) Abandon(id, side, 0);
      if (id < 0) Abandon(id, 0, 0);
    }
  }
}

void Network::Open(int id, Socket* socket, Endpoint source, int to,
                   Endpoint target) {
  Stream& ends = streams_[id];
  ends[0].machine = socket ? socket->machine : kDriver;
  ends[0].socket = socket;
  ends[0].address = source;
  ends[1].machine = to;
  ends[1].address = target;
  Transmit(id, 0, Segment::kOpen);
}

// A closed socket is reported whatever the `events`.
void Network::Watch(int id, int side, int operation, uint32_t events) {
  epoll_event event{events, {.fd = 2 * id + side}};
  if (epoll_ctl(poller_.get(), operation, streams_[id][side].file.get(),
                &event) != 0) {
    Forbid("cannot watch a socket; raise ulimit -Hn");
  }
}

void Network::Transmit(int id, int from, Segment::Kind kind,
                       std::string bytes) {
  static constexpr std::array kNames = {"open", "accept", "data", "finish",
                                        "reset"};
  End& sender = streams_[id][from];
  End& receiver = streams_[id][1 - from];
  if (!receiver.incoming.empty() &&
      receiver.incoming.back().kind == Segment::kReset) {
    return;
  }
  channel_.Record(std::string(kNames[kind]) + ":" +
                      std::to_string(sender.machine) + ">" +
                      std::to_string(receiver.machine),
                  id, bytes);
  sender.sent_finish |= kind == Segment::kFinish;
  receiver.incoming_bytes += bytes.size();
  receiver.incoming.push_back({kind, clock_.now(),
                               links_.Arrival(sender.machine, receiver.machine),
                               std::move(bytes)});
  busy_.insert(id);
}

void Network::Collect() {
  std::vector<epoll_event> events(2 * streams_.size() + 1);
  const int count = epoll_wait(poller_.get(), events.data(),
                               static_cast<int>(events.size()), 0);
  // A dying process closes its sockets in any order.
  std::map<int, bool> closed;
  for (int i = 0; i < count; ++i) {
    const int key = events[i].data.fd;  // A packed field has no reference.
    closed[key] = (events[i].events & EPOLLHUP) != 0;
  }
  for (const auto& [key, is_closed] : closed) {
    CollectFrom(key >> 1, key & 1, is_closed);
  }
}

void Network::CollectFrom(int id, int side, bool closed) {
  const End& end = streams_[id][side];
  if (end.socket->state == Socket::kConnecting) {
    Abandon(id, side, ECONNRESET);
    return;
  }
  while (streams_[id][1 - side].incoming_bytes < kWindowBytes) {
    const ssize_t size =
        read(end.file.get(), segment_buffer.data(), segment_buffer.size());
    if (size < 0 && errno == EAGAIN) return;
    affected_.insert(end.machine);  // Its socket has room again.
    if (size > 0) {
      Transmit(id, side, Segment::kData, {segment_buffer.data(), size_t(size)});
      continue;
    }
    // The read fails if the program has closed its socket with unread data.
    if (size < 0 || (closed && ResetsOnClose(*end.socket))) {
      Transmit(id, side, Segment::kReset);
    } else if (!end.sent_finish) {
      Transmit(id, side, Segment::kFinish);
    }
    closed ? Release(id, side) : Watch(id, side, EPOLL_CTL_MOD, 0);
    return;
  }
}

Nanos Network::Advance(std::set<int>& affected) {
  Collect();
  if (next_probe_ <= clock_.now()) {
    next_probe_ = kNever;
    for (const auto& [id, ends] : streams_) {
      next_probe_ = std::min(next_probe_, KeepAlive(id, 0));
      next_probe_ = std::min(next_probe_, KeepAlive(id, 1));
    }
  }
  Nanos next = kNever;
  for (const int id : std::set(busy_)) {
    DeliverDue(id, 0);
    next = std::min(next, DeliverDue(id, 1));
    next = std::min(next, DeliverDue(id, 0));  // End 1 may have answered.
    const Stream& ends = streams_[id];
    const bool idle = ends[0].incoming.empty() && ends[1].incoming.empty();
    const bool over =
        ends[0].gone && (ends[1].gone || (idle && ends[1].socket == nullptr));
    if (idle || over) busy_.erase(id);
    if (over) streams_.erase(id);
  }
  affected.merge(std::exchange(affected_, {}));
  return std::min(next, next_probe_);
}

// Returns when something can happen next to the segments for this end.
Nanos Network::DeliverDue(int id, int side) {
  End& end = streams_[id][side];
  End& sender = streams_[id][1 - side];
  while (!end.incoming.empty()) {
    Segment& first = end.incoming.front();
    if (!links_.IsOpen(sender.machine, end.machine)) {
      Nanos limit = UserTimeout(sender.socket);
      if (limit == 0) {
        limit = first.kind == Segment::kOpen ? kConnectTimeout : kSendTimeout;
      }
      if (clock_.now() < first.sent + limit) return first.sent + limit;
      Abandon(id, 1 - side, ETIMEDOUT);
      break;
    }
    if (clock_.now() < first.due) return first.due;
    Segment segment = std::move(first);
    end.incoming.pop_front();
    end.incoming_bytes -= segment.bytes.size();
    for (End* const one : {&end, &sender}) {
      one->heard_at = clock_.now();
      one->probes = 0;
      affected_.insert(one->machine);
    }
    Deliver(id, side, std::move(segment));
  }
  return kNever;
}

void Network::Deliver(int id, int side, Segment segment) {
  End& end = streams_[id][side];
  if (segment.kind == Segment::kReset) {
    Abandon(id, side, ECONNRESET);
  } else if (end.gone) {
    if (segment.kind != Segment::kFinish || !end.sent_finish) {
      Transmit(id, side, Segment::kReset);
    }
  } else if (segment.kind == Segment::kOpen) {
    Accept(id, std::move(segment));
  } else if (segment.kind == Segment::kAccept) {
    while (read(end.file.get(), segment_buffer.data(), segment_buffer.size()) >
           0) {
    }
    Watch(id, side, EPOLL_CTL_MOD, EPOLLIN);
    end.socket->state = Socket::kConnected;
    end.socket->peer = streams_[id][1].address;
    next_probe_ = std::min(next_probe_, KeepAlive(id, side));
  } else if (segment.kind == Segment::kFinish && end.machine == kDriver) {
    channel_.Interrupt("closed", id);
    Close(id);
  } else if (segment.kind == Segment::kFinish) {
    end.received_finish = true;
    shutdown(end.file.get(), SHUT_WR);
  } else if (end.machine == kDriver) {
    channel_.Interrupt("received", id, segment.bytes);
  } else {
    const ssize_t size = send(end.file.get(), segment.bytes.data(),
                              segment.bytes.size(), MSG_NOSIGNAL);
    if (size < 0 ? errno == EAGAIN : size < std::ssize(segment.bytes)) {
      segment.bytes.erase(0, std::max<ssize_t>(size, 0));
      Retry(end, std::move(segment));
    }
  }
}

void Network::Accept(int id, Segment segment) {
  auto& [client, server] = streams_[id];
  const Socket* const listener = sockets_.Receiver(
      server.machine, SOCK_STREAM, client.address, server.address);
  Fd file = NewLocalSocket(SOCK_STREAM);
  const std::string name = "stream" + std::to_string(id);
  BindToName(file, name);
  const int result =
      listener ? ConnectToName(file, listener->name) : -ECONNREFUSED;
  if (result == -EAGAIN) {  // The listener's backlog is full.
    Retry(server, std::move(segment));
  } else if (result != 0) {
    Transmit(id, 1, Segment::kReset);
    Release(id, 1);
  } else {
    Socket& socket = sockets_.Add(server.machine, SOCK_STREAM);
    socket.name = name;
    socket.state = Socket::kConnected;
    socket.local = server.address;
    socket.peer = client.address;
    socket.options = listener->options;
    server.socket = backlog_[name] = &socket;
    server.file = std::move(file);
    Watch(id, 1, EPOLL_CTL_ADD, EPOLLIN);
    ReportContact(channel_, client.machine);
    if (client.machine != kDriver) Transmit(id, 1, Segment::kAccept);
    next_probe_ = std::min(next_probe_, KeepAlive(id, 1));
  }
}

void Network::Retry(End& end, Segment segment) const {
  segment.sent = clock_.now();
  segment.due = clock_.now() + kRetryDelay;
  end.incoming_bytes += segment.bytes.size();
  end.incoming.push_front(std::move(segment));
}

// Sends a probe if one is due. Returns when the next one is.
Nanos Network::KeepAlive(int id, int side) {
  End& end = streams_[id][side];
  const End& peer = streams_[id][1 - side];
  if (end.gone || !end.socket || end.socket->state != Socket::kConnected ||
      end.socket->Option(SOL_SOCKET, SO_KEEPALIVE) == 0) {
    return kNever;
  }
  const Nanos now = clock_.now();
  const Nanos idle = end.socket->Option(IPPROTO_TCP, TCP_KEEPIDLE) * kSecond;
  const Nanos interval =
      end.socket->Option(IPPROTO_TCP, TCP_KEEPINTVL) * kSecond;
  // A segment may arrive before the next probe, and start the idle time again.
  const auto next = [&] {
    return std::min(end.heard_at + idle + end.probes * interval, now + idle);
  };
  if (now < next()) return next();
  const Nanos limit = UserTimeout(end.socket);
  if (!peer.incoming.empty()) {  // DeliverDue limits the wait for those.
    end.heard_at = now;
  } else if (limit != 0
                 ? end.probes > 0 && now >= end.heard_at + limit
                 : end.probes >= end.socket->Option(IPPROTO_TCP, TCP_KEEPCNT)) {
    Abandon(id, side, ETIMEDOUT);
    return kNever;
  } else if (links_.IsOpen(end.machine, peer.machine) &&
             links_.IsOpen(peer.machine, end.machine)) {
    if (peer.gone) Transmit(id, 1 - side, Segment::kReset);
    end.heard_at = now;
    end.probes = 0;
  } else {
    // The option may have been set long after the last segment.
    if (end.probes++ == 0) end.heard_at = now - idle;
  }
  return next();
}

void Network::Release(int id, int side) {
  End& end = streams_[id][side];
  // A process that has just been started still has copies of our descriptors.
  epoll_ctl(poller_.get(), EPOLL_CTL_DEL, end.file.get(), nullptr);
  end.file = {};
  end.gone = true;
  affected_.insert(end.machine);
  busy_.insert(id);
}

// Ends one side without telling the other. What it has sent is lost.
void Network::Abandon(int id, int side, int error) {
  End& end = streams_[id][side];
  End& peer = streams_[id][1 - side];
  peer.incoming.clear();
  peer.incoming_bytes = 0;
  end.sent_finish = false;
  busy_.insert(id);
  if (end.gone) return;
  if (end.machine == kDriver) {
    channel_.Interrupt(peer.socket ? "closed" : "refused", id);
  } else if (end.socket != nullptr) {
    Socket& socket = *end.socket;
    socket.peer = {};
    socket.error = end.received_finish ? 0 : error;
    if (socket.error != 0) PrepareError(socket);
    if (socket.state == Socket::kConnecting) {
      socket.state = Socket::kFailed;
      if (error == ECONNRESET) socket.error = ECONNREFUSED;
    }
  }
  Release(id, side);
}

}  // namespace harness::supervisor
