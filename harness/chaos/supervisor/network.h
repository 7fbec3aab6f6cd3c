// Simulated TCP. An internet socket is a Unix socket whose other end belongs to
// the supervisor, which carries the bytes from one machine to the other.
#pragma once

#include <sys/types.h>

#include <array>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/channel.h"
#include "harness/chaos/supervisor/clock.h"

namespace harness::supervisor {

class Network {
 public:
  // What a program knows of its socket. A port or a stream of 0 means none.
  struct Socket {
    int port = 0;
    int peer_port = 0;
    int stream = 0;
  };
  // One direction between two nodes.
  struct Link {
    bool cut = false;  // Segments wait until the cut ends.
    Nanos delay = 0;
  };
  // How often the faults took effect.
  struct Counts {
    int held = 0;
    int delayed = 0;
    int reset = 0;
  };

  Network(uint64_t seed, const Clock& clock, Channel& channel);

  // The programs' calls. `file` is our copy of the socket. An error is returned
  // as a negative errno.
  void AddSocket(ino_t inode) { sockets_[inode] = {}; }
  Socket* FindSocket(ino_t inode);  // Null unless it is an internet socket.
  int Bind(int machine, const Fd& file, Socket& socket, int port);
  int Connect(int machine, const Fd& file, Socket& socket, int port);
  Socket& Accepted(const Fd& file, ino_t inode, const Socket& listener);
  // True once after the socket's stream was reset.
  bool TakeReset(Socket& socket) const;

  // The driver's connections. It chooses their ids, which are negative.
  void Dial(int id, int port);
  void Send(int id, std::string bytes);
  void Close(int id);

  void SetLink(int from, int to, Link link) { links_[{from, to}] = link; }
  // Resets the connections between two machines.
  void Reset(int one, int other);
  void CloseListeners(int machine);
  const Counts& counts() const { return counts_; }

  // Takes what the programs have written, and delivers what is due. Adds the
  // machines that can notice it to `affected`. Returns the next due time.
  Nanos Advance(std::set<int>& affected);

 private:
  struct Segment {
    enum Kind { kOpen, kData, kFinish, kReset } kind = kData;
    Nanos due = 0;
    std::string bytes;
  };
  struct End {
    int machine = kDriver;
    Fd file;
    std::deque<Segment> incoming;
    size_t incoming_bytes = 0;
    bool finished = false;  // It has received the end of the stream.
  };
  struct Stream {
    int port = 0;
    std::array<End, 2> ends;  // End 0 has connected, and end 1 accepts.
  };
  struct Listener {
    int machine = 0;
    bool open = false;
  };

  bool Open(int id, int machine, int port);
  void Watch(int id, int side, Fd file);
  void Transmit(int id, int from, Segment::Kind kind, std::string bytes = {});
  void Collect(std::set<int>& affected);
  void DeliverDue(int id, int side, std::set<int>& affected);
  void Deliver(int id, int side, Segment segment);
  void Accept(int id, Segment segment);
  void Retry(End& end, Segment segment) const;
  void Remove(int id);

  uint64_t seed_;
  const Clock& clock_;
  Channel& channel_;
  Fd poller_;
  Fd relay_;  // Every connect of a program reaches this listener.
  std::map<ino_t, Socket> sockets_;
  std::map<int, Listener> listeners_;  // By port.
  std::map<int, Stream> streams_;
  std::set<int> busy_;  // Streams that may have segments in flight.
  std::set<int> reset_;
  std::map<std::pair<int, int>, Link> links_;
  Counts counts_;
  int last_stream_ = 0;
  int last_port_ = 0;
};

}  // namespace harness::supervisor
