// Tcp: the simulated links and connections between machines.
//
// Bytes arrive in order and at most once. The connections of a link share its
// rate segment by segment. A segment is acknowledged when it arrives. With
// Options::retransmits, that needs the link in the other direction too.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/backends/server/os/event_queue.h"
#include "harness/world/random.h"
#include "raft/base/fingerprint.h"

namespace harness::server_sim {

class ByteQueue {
 public:
  size_t size() const { return bytes_.size() - taken_; }
  bool empty() const { return size() == 0; }
  void Put(std::string_view bytes) { bytes_ += bytes; }
  // Removes and returns the oldest bytes, at most `count`.
  std::string Take(size_t count);

 private:
  std::string bytes_;
  size_t taken_ = 0;
};

// One end of a connection, as the kernel has it.
struct Endpoint {
  size_t machine = 0;
  Endpoint* far = nullptr;  // It lives as long as this one.
  bool dialled = false;
  uint16_t port = 0;  // Of the listener.

  ByteQueue unsent;
  ByteQueue unread;
  uint64_t in_flight = 0;
  uint64_t received = 0;  // Bytes so far.
  bool queued = false;    // It waits for its turn on the link.
  bool ends = false;      // A FIN follows `unsent`.
  bool fin_sent = false;
  bool fin_received = false;
  bool closed = false;       // Arriving data causes a reset.
  bool failed = false;       // The kernel has dropped it.
  bool orphaned = false;     // Its process has ended.
  bool silent = false;       // It transmits nothing, for good.
  bool backs_off = false;    // It waits for its next retransmission.
  bool sent_prefix = false;  // See Link::passes_prefix.
  Micros active_at = 0;      // When bytes last arrived, at either end.
  Micros confirmed_at = 0;   // When a keep-alive probe was last answered.

  // Runs once, in place of the byte that follows `trap_at` received ones.
  std::function<void()> trap;
  uint64_t trap_at = 0;
  // Changes the byte that follows `flip_at` received ones.
  std::function<void(char&)> flip;
  uint64_t flip_at = 0;

  // These belong to the process's socket.
  std::function<void()> on_change;
  uint64_t writes = 0;
  bool held = false;              // The process has it, and has not closed it.
  Micros blocked_since = kNever;  // A write has found no room since then.
};
using EndpointPtr = std::shared_ptr<Endpoint>;

inline EndpointPtr FarEnd(const EndpointPtr& end) { return {end, end->far}; }

// One direction between two machines. Call Tcp::Resume after ending a fault.
struct Link {
  uint64_t bytes_per_second = 1'000'000'000;
  Micros delay = 50;
  bool cut = false;
  // A connection hangs once it has more than Tcp::kPacketBytes to send.
  bool hangs_on_large = false;
  bool passes_prefix = false;  // It hangs after the first packet of those.

  uint64_t bytes = 0;  // Transmitted so far.
  Micros arrived_at = 0;
  Random random{0};

  std::deque<EndpointPtr> senders;
  Micros free_at = 0;
  bool scheduled = false;
};

class Tcp {
 public:
  static constexpr size_t kPacketBytes = 1400;

  struct Options {
    size_t machines = 2;
    size_t buffer_bytes = 4 << 20;  // Of each end, for each direction.
    bool fragments = false;         // A read may end at any byte.
    uint64_t seed = 1;
    // As on Linux, a cut in either direction stops an end that has data, and it
    // continues only at a retransmission. Their times double.
    bool retransmits = false;
  };
  using Accept = std::function<void(EndpointPtr)>;

  Tcp(EventQueue& clock, const Options& options);

  // One of the two IP addresses of a machine.
  static std::string HostOf(size_t machine, bool second = false);
  std::optional<size_t> MachineAt(std::string_view host) const;

  EventQueue& clock() const { return clock_; }
  Link& link(size_t from, size_t to) {
    return links_[(from * options_.machines) + to];
  }
  // The dialling ends of the connections that have not ended, oldest first.
  const std::vector<EndpointPtr>& connections() const { return connections_; }
  // Of all delivered bytes and their times.
  uint64_t hash() const { return hash_.Get(); }

  // By port.
  std::map<uint16_t, Accept>& listeners(size_t machine) {
    return machines_[machine].listeners;
  }
  bool CarriesBothWays(size_t a, size_t b) {
    return Carries(a, b) && Carries(b, a);
  }
  // Returns the dialling end, or null if nothing listens.
  EndpointPtr Connect(size_t from, size_t to, uint16_t port);
  // Buffers a prefix of `bytes`, and returns its length. Flush transmits it.
  size_t Write(Endpoint& end, std::string_view bytes) const;
  void Flush(const EndpointPtr& end);
  // REQUIRES: there are unread bytes.
  std::string Read(const EndpointPtr& end);
  void Close(const EndpointPtr& end);

  // The other end learns of this when it sends data or a keep-alive probe.
  static void Reset(Endpoint& end);
  // Resets `end`, and soon the other end.
  void SendReset(const EndpointPtr& end);
  // Closes the machine's connections, or with `power_cut` drops them silently.
  void EndProcess(size_t machine, bool power_cut);
  void PowerOn(size_t machine);
  void Resume();

  // Sees the first two buffers of each write of a dialling end. May be null.
  std::function<void(const EndpointPtr&, std::string_view head,
                     std::string_view body)>
      on_request;
  // An end has waited for a retransmission over a healed link. May be null.
  std::function<void()> on_late_resume;

 private:
  struct Machine {
    bool powered = true;
    std::map<uint16_t, Accept> listeners;
  };

  bool Carries(size_t from, size_t to);
  bool CanTransmit(const EndpointPtr& sender);
  void BackOff(const EndpointPtr& end, Micros waited, Micros until);
  void Serve(Link& link);
  void Transmit(Link& link, const EndpointPtr& end);
  void Arrive(const EndpointPtr& sender, std::string_view bytes);
  void Probe(Endpoint& end);
  void Sweep();

  EventQueue& clock_;
  const Options options_;
  std::vector<Link> links_;
  std::vector<Machine> machines_;
  std::vector<EndpointPtr> connections_;
  raft::Fingerprint hash_;
  Alarm sweep_{clock_, [this] { Sweep(); }};
};

}  // namespace harness::server_sim
