#include "harness/chaos/supervisor/network.h"

#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <vector>

#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

// A sender blocks while this many of its bytes are in flight.
constexpr size_t kWindowBytes = 1 << 20;
constexpr Nanos kRetryDelay = 2 * kMillisecond;
constexpr int kFirstConnectPort = 32768;
constexpr int kFirstBindPort = 61000;
constexpr const char* kRelay = "relay";

// Calls bind or connect with an abstract address. A listener's name is its
// port, and that of our end of an accepted connection is "#" and the stream.
int WithName(int (*call)(int, const sockaddr*, socklen_t), const Fd& file,
             const std::string& name) {
  sockaddr_un address{AF_UNIX, {}};
  name.copy(address.sun_path + 1, name.size());
  return call(file.get(), reinterpret_cast<sockaddr*>(&address),
              sizeof address.sun_family + 1 + name.size());
}

Fd NewSocket() {
  Fd file(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!file.valid()) Forbid("cannot create a socket; raise ulimit -Hn");
  return file;
}

int PortOfStream(int id) {
  return kFirstConnectPort +
         (2 * std::abs(id) + (id < 0)) % (kFirstBindPort - kFirstConnectPort);
}

}  // namespace

Network::Network(uint64_t seed, const Clock& clock, Channel& channel)
    : seed_(seed),
      clock_(clock),
      channel_(channel),
      poller_(epoll_create1(EPOLL_CLOEXEC)),
      relay_(NewSocket()) {
  WithName(bind, relay_, kRelay);
  listen(relay_.get(), 1);
}

Network::Socket* Network::FindSocket(ino_t inode) {
  const auto found = sockets_.find(inode);
  return found == sockets_.end() ? nullptr : &found->second;
}

int Network::Bind(int machine, const Fd& file, Socket& socket, int port) {
  if (port == 0) port = kFirstBindPort + last_port_++ % 4096;
  if (WithName(bind, file, std::to_string(port)) != 0) return -errno;
  socket.port = port;
  listeners_[port] = {machine, true};
  return 0;
}

int Network::Connect(int machine, const Fd& file, Socket& socket, int port) {
  if (socket.peer_port != 0) return -EISCONN;
  const int id = ++last_stream_;
  if (!Open(id, machine, port)) return -ECONNREFUSED;
  socket = {PortOfStream(id), port, id};
  WithName(connect, file, kRelay);
  Watch(id, 0,
        Fd(accept4(relay_.get(), nullptr, nullptr,
                   SOCK_CLOEXEC | SOCK_NONBLOCK)));
  return 0;
}

Network::Socket& Network::Accepted(const Fd& file, ino_t inode,
                                   const Socket& listener) {
  sockaddr_un peer{};
  socklen_t size = sizeof peer;
  getpeername(file.get(), reinterpret_cast<sockaddr*>(&peer), &size);
  const int id = std::stoi(peer.sun_path + 2);
  return sockets_[inode] = {listener.port, PortOfStream(id), id};
}

bool Network::TakeReset(Socket& socket) const {
  return reset_.contains(socket.stream) && std::exchange(socket.stream, 0) != 0;
}

void Network::Dial(int id, int port) {
  if (!Open(id, kDriver, port)) channel_.Interrupt("refused", id);
}

void Network::Send(int id, std::string bytes) {
  if (streams_.contains(id)) Transmit(id, 0, Segment::kData, std::move(bytes));
}

void Network::Close(int id) {
  if (streams_.contains(id)) Transmit(id, 0, Segment::kReset);
}

void Network::Reset(int one, int other) {
  for (const auto& [id, stream] : streams_) {
    if (std::minmax(stream.ends[0].machine, stream.ends[1].machine) ==
        std::minmax(one, other)) {
      ++counts_.reset;
      reset_.insert(id);
      busy_.insert(id);
    }
  }
}

void Network::CloseListeners(int machine) {
  for (auto& [port, listener] : listeners_) {
    if (listener.machine == machine) listener.open = false;
  }
}

// Across a cut, nobody learns that a port is closed.
bool Network::Open(int id, int machine, int port) {
  const auto found = listeners_.find(port);
  if (found == listeners_.end()) return false;
  const auto [owner, open] = found->second;
  if (!open && !links_[{machine, owner}].cut) return false;
  Stream& stream = streams_[id];
  stream.port = port;
  stream.ends[0].machine = machine;
  stream.ends[1].machine = owner;
  Transmit(id, 0, Segment::kOpen);
  return true;
}

void Network::Watch(int id, int side, Fd file) {
  epoll_event event{EPOLLIN, {.fd = 2 * id + side}};
  if (epoll_ctl(poller_.get(), EPOLL_CTL_ADD, file.get(), &event) != 0) {
    Forbid("cannot watch a socket; raise ulimit -Hn");
  }
  streams_[id].ends[side].file = std::move(file);
}

void Network::Transmit(int id, int from, Segment::Kind kind,
                       std::string bytes) {
  static constexpr std::array kNames = {"open", "data", "finish", "reset"};
  const int sender = streams_[id].ends[from].machine;
  End& receiver = streams_[id].ends[1 - from];
  channel_.Record(std::string(kNames[kind]) + ":" + std::to_string(sender) +
                      ">" + std::to_string(receiver.machine),
                  id, bytes);
  const auto place = [](int machine) -> uint64_t {
    return machine < kFirstClient ? machine : kDriver;
  };
  Random random{seed_, kLatency, place(sender), place(receiver.machine),
                clock_.now() / (4 * kMillisecond)};
  const Nanos bound = random.Below(16) == 0 ? 20 * kMillisecond : kMillisecond;
  const Link link = links_[{sender, receiver.machine}];
  counts_.held += link.cut;
  counts_.delayed += link.delay != 0;
  const Nanos latency = 100 * kMicrosecond + random.Below(bound) + link.delay;
  receiver.incoming_bytes += bytes.size();
  receiver.incoming.push_back({kind, clock_.now() + latency, std::move(bytes)});
  busy_.insert(id);
}

void Network::Collect(std::set<int>& affected) {
  std::vector<epoll_event> events(2 * streams_.size() + 1);
  const int count = epoll_wait(poller_.get(), events.data(),
                               static_cast<int>(events.size()), 0);
  // A dying process closes its sockets in any order.
  std::set<int> readable;
  for (int i = 0; i < count; ++i) {
    const int key = events[i].data.fd;  // A packed field has no reference.
    readable.insert(key);
  }
  for (const int key : readable) {
    const int id = key >> 1;
    const int side = key & 1;
    const End& end = streams_[id].ends[side];
    while (streams_[id].ends[1 - side].incoming_bytes < kWindowBytes) {
      static std::array<char, 1 << 16> buffer;
      const ssize_t size = read(end.file.get(), buffer.data(), buffer.size());
      if (size < 0 && errno == EAGAIN) break;
      if (size <= 0) {
        epoll_ctl(poller_.get(), EPOLL_CTL_DEL, end.file.get(), nullptr);
        Transmit(id, side, Segment::kFinish);
        break;
      }
      Transmit(id, side, Segment::kData, std::string(buffer.data(), size));
      affected.insert(end.machine);  // Its socket has room again.
    }
  }
}

Nanos Network::Advance(std::set<int>& affected) {
  Collect(affected);
  for (const int id : std::set(busy_)) {
    if (reset_.contains(id)) {
      for (const End& end : streams_[id].ends) affected.insert(end.machine);
      Remove(id);
    }
    DeliverDue(id, 0, affected);
    DeliverDue(id, 1, affected);
  }
  Nanos next = kNever;
  std::erase_if(busy_, [&](int id) {
    const std::array<End, 2>& ends = streams_[id].ends;
    for (const int side : {0, 1}) {
      const End& end = ends[side];
      if (!end.incoming.empty() &&
          !links_[{ends[1 - side].machine, end.machine}].cut) {
        next = std::min(next, end.incoming.front().due);
      }
    }
    return ends[0].incoming.empty() && ends[1].incoming.empty();
  });
  return next;
}

void Network::DeliverDue(int id, int side, std::set<int>& affected) {
  while (streams_.contains(id)) {
    End& end = streams_[id].ends[side];
    const int sender = streams_[id].ends[1 - side].machine;
    if (end.incoming.empty() || end.incoming.front().due > clock_.now() ||
        links_[{sender, end.machine}].cut) {
      return;
    }
    Segment segment = std::move(end.incoming.front());
    end.incoming.pop_front();
    end.incoming_bytes -= segment.bytes.size();
    affected.insert({sender, end.machine});
    Deliver(id, side, std::move(segment));
  }
}

void Network::Deliver(int id, int side, Segment segment) {
  End& end = streams_[id].ends[side];
  if (segment.kind == Segment::kOpen) {
    Accept(id, std::move(segment));
  } else if (segment.kind != Segment::kData) {
    end.finished = true;
    shutdown(end.file.get(), SHUT_WR);
    if (segment.kind == Segment::kReset || end.machine == kDriver ||
        streams_[id].ends[1 - side].finished) {
      Remove(id);
    }
  } else if (end.machine == kDriver) {
    channel_.Interrupt("received", id, segment.bytes);
  } else {
    const ssize_t size = send(end.file.get(), segment.bytes.data(),
                              segment.bytes.size(), MSG_NOSIGNAL);
    if (size < 0 && errno != EAGAIN) {
      Transmit(id, side, Segment::kReset);
    } else if (size < std::ssize(segment.bytes)) {
      segment.bytes.erase(0, std::max<ssize_t>(size, 0));
      Retry(end, std::move(segment));
    }
  }
}

void Network::Accept(int id, Segment segment) {
  Stream& stream = streams_[id];
  Fd file = NewSocket();
  WithName(bind, file, "#" + std::to_string(id));
  if (WithName(connect, file, std::to_string(stream.port)) == 0) {
    Watch(id, 1, std::move(file));
  } else if (errno == EAGAIN) {  // The listener's backlog is full.
    Retry(stream.ends[1], std::move(segment));
  } else {
    if (stream.ends[0].machine == kDriver) channel_.Interrupt("refused", id);
    reset_.insert(id);
    Remove(id);
  }
}

void Network::Retry(End& end, Segment segment) const {
  segment.due = clock_.now() + kRetryDelay;
  end.incoming_bytes += segment.bytes.size();
  end.incoming.push_front(std::move(segment));
}

void Network::Remove(int id) {
  // A process that has just been started still has copies of our descriptors.
  for (const End& end : streams_[id].ends) {
    epoll_ctl(poller_.get(), EPOLL_CTL_DEL, end.file.get(), nullptr);
  }
  if (id < 0) channel_.Interrupt("closed", id);
  streams_.erase(id);
  busy_.erase(id);
}

}  // namespace harness::supervisor
