// Simulated TCP. An internet socket is a Unix socket whose other end belongs to
// the supervisor, which carries the bytes from one machine to the other.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <set>
#include <string>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/channel.h"
#include "harness/chaos/supervisor/clock.h"
#include "harness/chaos/supervisor/links.h"
#include "harness/chaos/supervisor/sockets.h"

namespace harness::supervisor {

class Network {
 public:
  Network(const Clock& clock, Channel& channel, Links& links, Sockets& sockets);

  // The programs' calls. `file` is our copy of the socket, which is not
  // writable until the handshake ends. Returns 0 or a negative errno.
  int Connect(Socket& socket, const Fd& file, Endpoint target);
  // The socket of a descriptor that accept has returned.
  Socket& Accepted(const Fd& file);
  // To be called when a program has set an option.
  void NoteOptions() { next_probe_ = 0; }

  // The driver's connections. It chooses their ids, which are negative.
  void Dial(int id, Endpoint target);
  void Send(int id, std::string bytes);
  void Close(int id);

  // Resets the connections between two machines.
  void Reset(int one, int other);
  // The machine forgets its connections, and tells nobody but the driver.
  void CutPower(int machine);

  // Takes what the programs have written, and delivers what is due. Adds the
  // machines that can notice it to `affected`. Returns the next due time.
  Nanos Advance(std::set<int>& affected);

 private:
  // Segments wait in order while their link is not open.
  struct Segment {
    enum Kind { kOpen, kAccept, kData, kFinish, kReset } kind = kData;
    Nanos sent = 0;
    Nanos due = 0;
    std::string bytes;
  };
  struct End {
    int machine = kDriver;
    Endpoint address;
    Socket* socket = nullptr;  // Null for the driver, and before the accept.
    Fd file;
    std::deque<Segment> incoming;
    size_t incoming_bytes = 0;
    bool sent_finish = false;
    bool received_finish = false;
    bool gone = false;  // It answers data with a reset.
    Nanos heard_at = 0;
    int probes = 0;  // Keepalive probes without an answer since then.
  };
  using Stream = std::array<End, 2>;  // End 0 connects, and end 1 accepts.

  void Open(int id, Socket* socket, Endpoint source, int to, Endpoint target);
  void Watch(int id, int side, int operation, uint32_t events);
  void Transmit(int id, int from, Segment::Kind kind, std::string bytes = {});
  void Collect();
  void CollectFrom(int id, int side, bool closed);
  Nanos DeliverDue(int id, int side);
  void Deliver(int id, int side, Segment segment);
  void Accept(int id, Segment segment);
  void Retry(End& end, Segment segment) const;
  Nanos KeepAlive(int id, int side);
  void Release(int id, int side);
  void Abandon(int id, int side, int error);

  const Clock& clock_;
  Channel& channel_;
  Links& links_;
  Sockets& sockets_;
  Fd poller_;
  Fd relay_;  // Every connect of a program reaches this listener.
  std::map<int, Stream> streams_;
  std::map<std::string, Socket*> backlog_;  // By name.
  std::set<int> busy_;  // Streams that may have segments in flight, or be over.
  std::set<int> affected_;
  Nanos next_probe_ = kNever;  // No keepalive probe is due earlier.
  int last_stream_ = 0;
};

}  // namespace harness::supervisor
