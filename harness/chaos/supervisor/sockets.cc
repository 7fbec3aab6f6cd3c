#include "harness/chaos/supervisor/sockets.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <tuple>

#include "harness/chaos/supervisor/local_socket.h"
#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

constexpr uint32_t kSubnet = 10 << 24;
constexpr uint32_t kDriverAddress = kSubnet + 254;
constexpr int kFirstFreePort = 32768;
constexpr int kFreePorts = 28232;

bool IsLoopback(uint32_t address) { return address >> 24 == IN_LOOPBACKNET; }

uint32_t AddressOf(int machine) {
  return machine == kDriver ? kDriverAddress : kSubnet + machine;
}

}  // namespace

int Socket::Option(int level, int option) const {
  static const std::map<std::pair<int, int>, int> defaults = {
      {{SOL_SOCKET, SO_DOMAIN}, AF_INET},  {{SOL_SOCKET, SO_RCVBUF}, 212992},
      {{SOL_SOCKET, SO_SNDBUF}, 212992},   {{SOL_SOCKET, SO_RCVLOWAT}, 1},
      {{IPPROTO_IP, IP_TTL}, 64},          {{IPPROTO_TCP, TCP_MAXSEG}, 1448},
      {{IPPROTO_TCP, TCP_KEEPIDLE}, 7200}, {{IPPROTO_TCP, TCP_KEEPINTVL}, 75},
      {{IPPROTO_TCP, TCP_KEEPCNT}, 9}};
  if (const auto set = options.find({level, option}); set != options.end()) {
    return static_cast<int>(set->second);
  }
  const auto found = defaults.find({level, option});
  return found == defaults.end() ? 0 : found->second;
}

uint32_t Socket::SourceFor(uint32_t target) const {
  if (local.address != 0) return local.address;
  return IsLoopback(target) ? INADDR_LOOPBACK : AddressOf(machine);
}

void ReportContact(Channel& channel, int machine) {
  if (machine >= kFirstClient) channel.Report("connects", machine);
}

Socket& Sockets::Add(int machine, int type) {
  Socket& socket = all_.emplace_back();
  socket.name = "socket" + std::to_string(all_.size());
  socket.machine = machine;
  socket.type = type;
  return socket;
}

Socket* Sockets::Find(ino_t inode) {
  const auto found = by_inode_.find(inode);
  return found == by_inode_.end() ? nullptr : found->second;
}

int Sockets::NextPort() { return kFirstFreePort + ports_taken_++ % kFreePorts; }

std::vector<Socket*>& Sockets::BoundTo(Port port) {
  std::vector<Socket*>& sockets = bound_[port];
  std::erase_if(sockets, [](const Socket* socket) {
    return !IsNameInUse(socket->type, socket->name);
  });
  return sockets;
}

bool Sockets::Conflicts(const Socket& socket, Endpoint local) {
  return std::ranges::any_of(
      BoundTo({socket.type, local.port}), [&](const Socket* other) {
        const auto both = [&](int option) {
          return socket.Option(SOL_SOCKET, option) != 0 &&
                 other->Option(SOL_SOCKET, option) != 0;
        };
        const uint32_t address = other->local.address;
        return other != &socket && other->machine == socket.machine &&
               (address == local.address || !address || !local.address) &&
               !both(SO_REUSEPORT) &&
               (!both(SO_REUSEADDR) || other->state == Socket::kListening);
      });
}

int Sockets::Bind(Socket& socket, const Fd& file, Endpoint local) {
  if (local.address != 0 && !IsLoopback(local.address) &&
      local.address != AddressOf(socket.machine)) {
    return -EADDRNOTAVAIL;
  }
  if (socket.local.port != 0) return -EINVAL;
  for (int tried = 0; local.port == 0; ++tried) {
    if (tried == kFreePorts) return -EADDRINUSE;
    const Port port{socket.type, NextPort()};
    if (!BoundTo(port).empty()) continue;
    owners_.erase(port);
    local.port = port.second;
  }
  if (Conflicts(socket, local)) return -EADDRINUSE;
  BindToName(file, socket.name);
  socket.local = local;
  bound_[{socket.type, local.port}].push_back(&socket);
  owners_[{socket.type, local.port}].emplace(socket.machine, local.address);
  return 0;
}

int Sockets::Listen(Socket& socket, const Fd& file) {
  if (socket.type != SOCK_STREAM) return -EOPNOTSUPP;
  if (socket.state != Socket::kNew && socket.state != Socket::kListening) {
    return -EINVAL;
  }
  if (socket.local.port == 0) Bind(socket, file, {});
  if (Conflicts(socket, socket.local)) return -EADDRINUSE;
  socket.state = Socket::kListening;
  return 0;
}

std::optional<int> Sockets::Route(int machine, int type,
                                  Endpoint target) const {
  const int host = static_cast<int>(target.address & 0xffffff);
  if (!IsLoopback(target.address)) {
    if (target.address - host != kSubnet || host == 0) return std::nullopt;
    return host;
  }
  // Lower ranks are better. 127.0.0.2 prefers node 2, but 127.0.0.1 the sender.
  std::multimap<std::tuple<bool, bool, bool>, int> ranked;
  if (const auto all = owners_.find({type, target.port});
      all != owners_.end()) {
    for (const auto& [owner, address] : all->second) {
      if (address != 0 && address != target.address) continue;
      ranked.emplace(std::tuple(address == 0, host == 1 || owner != host,
                                owner != machine),
                     owner);
    }
  }
  if (ranked.empty()) return machine;
  if (machine == kDriver && ranked.count(ranked.begin()->first) > 1) {
    const std::string port = std::to_string(target.port);
    Abort("several nodes have the port " + port +
          "; give the client an address, such as \"10.0.0.2:" + port + "\"");
  }
  return ranked.begin()->second;
}

Socket* Sockets::Receiver(int machine, int type, Endpoint source,
                          Endpoint target) {
  for (const uint32_t address : {target.address, uint32_t{0}}) {
    std::vector<Socket*> takers = BoundTo({type, target.port});
    std::erase_if(takers, [&](const Socket* socket) {
      return socket->machine != machine || socket->local.address != address ||
             (type == SOCK_STREAM
                  ? socket->state != Socket::kListening
                  : socket->peer.port != 0 && socket->peer != source);
    });
    if (takers.empty()) continue;
    // With SO_REUSEPORT, the source selects one.
    Random hash{source.address, static_cast<uint64_t>(source.port)};
    return takers[hash.Below(takers.size())];
  }
  return nullptr;
}

}  // namespace harness::supervisor
