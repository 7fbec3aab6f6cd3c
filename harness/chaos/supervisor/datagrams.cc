#include "harness/chaos/supervisor/datagrams.h"

#include <sys/socket.h>

#include <cerrno>
#include <utility>

#include "harness/chaos/supervisor/local_socket.h"

namespace harness::supervisor {
namespace {

constexpr size_t kDatagramBytesMax = 65507;

// The kernel charges a receive buffer for its bookkeeping too.
size_t ChargeOf(const Datagram& datagram) {
  return datagram.bytes.size() + 768;
}

}  // namespace

int Datagrams::Send(Socket& socket, Endpoint target, std::string bytes) {
  if (bytes.size() > kDatagramBytesMax) return -EMSGSIZE;
  const auto machine = sockets_.Route(socket.machine, SOCK_DGRAM, target);
  if (!machine) return -ENETUNREACH;
  channel_.Record("datagram:" + std::to_string(socket.machine) + ">" +
                      std::to_string(*machine),
                  target.port, bytes);
  ReportContact(channel_, socket.machine);
  const Endpoint source{socket.SourceFor(target.address), socket.local.port};
  Transmit(socket.machine,
           {&socket, *machine, target, {source, std::move(bytes)}});
  return 0;
}

void Datagrams::Consume(Socket& socket) {
  socket.received_bytes -= ChargeOf(socket.received.front());
  socket.received.pop_front();
}

void Datagrams::Transmit(int from, Packet packet) {
  const Nanos due = links_.Arrival(from, packet.machine);
  if (links_.IsOpen(from, packet.machine)) {
    in_flight_.emplace(due, std::move(packet));
  }
}

Nanos Datagrams::Advance(Nanos now, std::set<int>& affected) {
  while (!in_flight_.empty() && in_flight_.begin()->first <= now) {
    Packet packet = std::move(in_flight_.extract(in_flight_.begin()).mapped());
    affected.insert(packet.machine);
    Deliver(std::move(packet));
  }
  return in_flight_.empty() ? kNever : in_flight_.begin()->first;
}

void Datagrams::Deliver(Packet packet) {
  Socket& sender = *packet.sender;
  if (packet.refused) {
    // Only a connected socket learns of it.
    if (sender.peer == packet.target && Ring(sender.name)) {
      sender.error = ECONNREFUSED;
    }
    return;
  }
  Socket* const socket = sockets_.Receiver(
      packet.machine, SOCK_DGRAM, packet.datagram.source, packet.target);
  if (socket == nullptr) {
    packet.refused = true;
    const int from = std::exchange(packet.machine, sender.machine);
    Transmit(from, std::move(packet));
  } else if (std::cmp_less(socket->received_bytes,
                           socket->Option(SOL_SOCKET, SO_RCVBUF))) {
    socket->received_bytes += ChargeOf(packet.datagram);
    socket->received.push_back(std::move(packet.datagram));
    Ring(socket->name);
  }
}

}  // namespace harness::supervisor
