// Simulated UDP. A program's socket is a doorbell.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/channel.h"
#include "harness/chaos/supervisor/links.h"
#include "harness/chaos/supervisor/sockets.h"

namespace harness::supervisor {

class Datagrams {
 public:
  Datagrams(Channel& channel, Links& links, Sockets& sockets)
      : channel_(channel), links_(links), sockets_(sockets) {}

  // Returns 0 or a negative errno. REQUIRES: the socket is bound.
  int Send(Socket& socket, Endpoint target, std::string bytes);
  // Removes the oldest datagram. REQUIRES: the socket has one.
  static void Consume(Socket& socket);

  // Delivers what is due, and adds the receivers to `affected`. Returns the
  // next due time.
  Nanos Advance(Nanos now, std::set<int>& affected);

 private:
  struct Packet {
    Socket* sender = nullptr;
    int machine = 0;  // At which it arrives.
    Endpoint target;
    Datagram datagram;
    bool refused = false;  // It is on its way back from a closed port.
  };

  void Transmit(int from, Packet packet);
  void Deliver(Packet packet);

  Channel& channel_;
  Links& links_;
  Sockets& sockets_;
  std::multimap<Nanos, Packet> in_flight_;
};

}  // namespace harness::supervisor
