// The programs' internet sockets, their addresses and their ports.
//
// Machine N has the address 10.0.0.N, and ports of its own. A loopback address
// leads to the machine that has bound it, so that a cluster can also run as it
// would on one host.
#pragma once

#include <sys/types.h>

#include <compare>
#include <deque>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/channel.h"

namespace harness::supervisor {

// In the host's byte order. An address of 0 means any, and a port of 0 none.
struct Endpoint {
  uint32_t address = 0;
  int port = 0;
  friend auto operator<=>(const Endpoint&, const Endpoint&) = default;
};

struct Datagram {
  Endpoint source;
  std::string bytes;
};

struct Socket {
  enum State { kNew, kListening, kConnecting, kConnected, kFailed };

  // The first 4 bytes of an option, or Linux's default.
  int Option(int level, int option) const;
  // The address that packets to `target` come from.
  uint32_t SourceFor(uint32_t target) const;

  std::string name;  // Of the Unix socket that the program has instead.
  int machine = 0;
  int pid = 0;  // With `fd`, where the program last had it.
  int fd = 0;
  ino_t inode = 0;
  int type = 0;  // SOCK_STREAM or SOCK_DGRAM.
  State state = kNew;
  Endpoint local;
  Endpoint peer;
  bool owes_result = false;  // No connect has returned the outcome yet.
  int error = 0;             // For the next call.
  std::map<std::pair<int, int>, uint64_t> options;  // By level and name.
  std::list<Datagram> received;
  size_t received_bytes = 0;
};

// Tells the driver that a client's program may have reached a server. Without
// that, its operation is no success.
void ReportContact(Channel& channel, int machine);

class Sockets {
 public:
  // A socket lives as long as the trial.
  Socket& Add(int machine, int type);
  void Attach(ino_t inode, Socket& socket) {
    by_inode_[socket.inode = inode] = &socket;
  }
  Socket* Find(ino_t inode);  // Null unless it is an internet socket.

  // `file` is our copy of the socket. Both return 0 or a negative errno.
  int Bind(Socket& socket, const Fd& file, Endpoint local);
  int Listen(Socket& socket, const Fd& file);
  int NextPort();

  // The machine at which a packet arrives. Nothing if there is no route.
  std::optional<int> Route(int machine, int type, Endpoint target) const;
  // The machine's socket that takes a connection or a datagram, or null.
  Socket* Receiver(int machine, int type, Endpoint source, Endpoint target);

 private:
  using Port = std::pair<int, int>;  // A type and a number.
  // Forgets the sockets that have been closed.
  std::vector<Socket*>& BoundTo(Port port);
  bool Conflicts(const Socket& socket, Endpoint local);

  std::deque<Socket> all_;
  std::map<ino_t, Socket*> by_inode_;
  std::map<Port, std::vector<Socket*>> bound_;
  // The machines and addresses that have ever had a port.
  std::map<Port, std::set<std::pair<int, uint32_t>>> owners_;
  int ports_taken_ = 0;
};

}  // namespace harness::supervisor
