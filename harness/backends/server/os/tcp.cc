#include "harness/backends/server/os/tcp.h"

#include <algorithm>
#include <array>
#include <utility>

#include "harness/world/heap_owner.h"

namespace harness::server_sim {
namespace {

constexpr size_t kSegmentBytesMax = 64 << 10;
constexpr Micros kSegmentTime = 4 * kMillisecond;
constexpr Micros kSweepInterval = 250 * kMillisecond;
// Linux gives up after so many unanswered keep-alive probes.
constexpr uint64_t kKeepAliveProbes = 9;
// On Linux, cuts of 0.9 and 3.5 s silence a stream for 1.6 and 6.6 s.
constexpr Micros kFirstRetransmission = 206 * kMillisecond;
constexpr Micros kRetransmissionIntervalMax = 120 * kSecond;

void NotifySocket(const Endpoint& end) {
  if (end.on_change != nullptr) end.on_change();
}

}  // namespace

std::string ByteQueue::Take(size_t count) {
  if (taken_ == 0 && count >= size()) return std::exchange(bytes_, {});
  std::string oldest = bytes_.substr(taken_, count);
  taken_ += oldest.size();
  if (taken_ >= size()) bytes_.erase(0, std::exchange(taken_, 0));
  return oldest;
}

Tcp::Tcp(EventQueue& clock, const Options& options)
    : clock_(clock),
      options_(options),
      links_(options.machines * options.machines),
      machines_(options.machines) {
  Random seeds(options.seed);
  for (Link& one : links_) one.random = Random(seeds.Next());
  sweep_.Set(clock.now() + kSweepInterval);
}

// RFC 5737 reserves these addresses for examples.
std::string Tcp::HostOf(size_t machine, bool second) {
  return (second ? "198.51.100." : "192.0.2.") + std::to_string(machine);
}

std::optional<size_t> Tcp::MachineAt(std::string_view host) const {
  for (size_t machine = 0; machine < machines_.size(); ++machine) {
    if (host == HostOf(machine) || host == HostOf(machine, /*second=*/true))
      return machine;
  }
  return std::nullopt;
}

bool Tcp::Carries(size_t from, size_t to) {
  return !link(from, to).cut && machines_[from].powered &&
         machines_[to].powered;
}

EndpointPtr Tcp::Connect(size_t from, size_t to, uint16_t port) {
  const auto listener = listeners(to).find(port);
  if (listener == listeners(to).end()) return nullptr;
  const auto ends = std::make_shared<std::array<Endpoint, 2>>();
  for (const size_t side : {0U, 1U}) {
    Endpoint& end = (*ends)[side];
    end.far = &(*ends)[1 - side];
    end.dialled = side == 0;
    end.machine = end.dialled ? from : to;
    end.port = port;
    end.active_at = clock_.now();
  }
  EndpointPtr dialler(ends, ends->data());
  connections_.push_back(dialler);
  listener->second(FarEnd(dialler));
  return dialler;
}

size_t Tcp::Write(Endpoint& end, std::string_view bytes) const {
  const HeapOwner harness;
  const size_t used = end.unsent.size() + end.in_flight;
  bytes = bytes.substr(0, std::max(options_.buffer_bytes, used) - used);
  end.unsent.Put(bytes);
  return bytes.size();
}

std::string Tcp::Read(const EndpointPtr& end) {
  const HeapOwner harness;
  size_t count = std::min(end->unread.size(), kSegmentBytesMax);
  Random& random = link(end->far->machine, end->machine).random;
  if (options_.fragments && random.Below(3) == 0)
    count = 1 + random.Below(count);
  std::string bytes = end->unread.Take(count);
  Flush(FarEnd(end));
  return bytes;
}

void Tcp::Close(const EndpointPtr& end) {
  const HeapOwner harness;
  if (std::exchange(end->closed, true) || end->failed) return;
  if (!end->unread.empty()) return SendReset(end);
  end->ends = true;
  Flush(end);
}

// `waited` and `until` count from the first transmission that failed.
void Tcp::BackOff(const EndpointPtr& end, Micros waited, Micros until) {
  end->backs_off = true;
  clock_.At(clock_.now() + (until - waited), [this, end, until] {
    if (end->failed || (end->closed && end->far->closed)) return;
    if (!CarriesBothWays(end->machine, end->far->machine)) {
      return BackOff(end, until,
                     until + std::min(until, kRetransmissionIntervalMax));
    }
    end->backs_off = false;
    if (on_late_resume != nullptr) on_late_resume();
    Flush(end);
  });
}

// An end that cannot reach its peer begins to back off here.
bool Tcp::CanTransmit(const EndpointPtr& sender) {
  const Endpoint& end = *sender;
  const Endpoint& far = *end.far;
  const bool has_fin = end.ends && !end.fin_sent;
  if (end.failed || end.silent || end.backs_off ||
      (end.unsent.empty() && !has_fin))
    return false;
  if (options_.retransmits && !CarriesBothWays(end.machine, far.machine)) {
    BackOff(sender, 0, kFirstRetransmission);
    return false;
  }
  if (!Carries(end.machine, far.machine)) return false;
  if (end.unsent.empty()) return true;
  const Link& used = link(end.machine, far.machine);
  if (used.hangs_on_large &&
      (used.passes_prefix ? end.sent_prefix
                          : end.unsent.size() > kPacketBytes)) {
    return false;
  }
  return end.in_flight + far.unread.size() < options_.buffer_bytes;
}

void Tcp::Flush(const EndpointPtr& end) {
  const HeapOwner harness;
  if (end->queued || !CanTransmit(end)) return;
  end->queued = true;
  Link& used = link(end->machine, end->far->machine);
  used.senders.push_back(end);
  Serve(used);
}

void Tcp::Serve(Link& link) {
  while (!link.senders.empty() && link.free_at <= clock_.now()) {
    EndpointPtr end = std::move(link.senders.front());
    link.senders.pop_front();
    if (CanTransmit(end)) Transmit(link, end);
    end->queued = CanTransmit(end);
    if (end->queued) link.senders.push_back(std::move(end));
  }
  if (link.senders.empty() || std::exchange(link.scheduled, true)) return;
  clock_.At(link.free_at, [this, &link] {
    link.scheduled = false;
    Serve(link);
  });
}

// An empty segment is a FIN.
void Tcp::Transmit(Link& link, const EndpointPtr& end) {
  const size_t window =
      options_.buffer_bytes - end->in_flight - end->far->unread.size();
  const size_t share =
      std::clamp<size_t>(link.bytes_per_second * kSegmentTime / kSecond,
                         kPacketBytes, kSegmentBytesMax);
  end->sent_prefix = link.hangs_on_large && end->unsent.size() > kPacketBytes;
  std::string bytes = end->unsent.Take(
      std::min(window, end->sent_prefix ? kPacketBytes : share));
  end->fin_sent = bytes.empty();
  end->in_flight += bytes.size();
  link.bytes += bytes.size();
  link.free_at =
      clock_.now() + (bytes.size() * kSecond / link.bytes_per_second);
  clock_.At(link.free_at + link.delay,
            [this, end, bytes = std::move(bytes)] { Arrive(end, bytes); });
}

void Tcp::Arrive(const EndpointPtr& sender, std::string_view bytes) {
  Endpoint& end = *sender->far;
  if (sender->silent) return;
  if (end.failed || (end.closed && !bytes.empty()))
    return SendReset(FarEnd(sender));
  clock_.CountWork();
  hash_.Add(clock_.now());
  hash_.Add((sender->machine * machines_.size()) + end.machine);
  hash_.AddBytes(bytes);
  end.fin_received = bytes.empty();
  const bool trapped =
      end.trap != nullptr && end.received + bytes.size() > end.trap_at;
  if (trapped) bytes = bytes.substr(0, end.trap_at - end.received);
  std::string flipped;
  if (end.flip != nullptr && end.flip_at - end.received < bytes.size()) {
    bytes = flipped = bytes;
    std::exchange(end.flip, nullptr)(flipped[end.flip_at - end.received]);
  }
  sender->in_flight -= bytes.size();
  end.received += bytes.size();
  end.unread.Put(bytes);
  end.active_at = sender->active_at = clock_.now();
  link(sender->machine, end.machine).arrived_at = clock_.now();
  if (trapped) std::exchange(end.trap, nullptr)();
  if (end.failed) SendReset(FarEnd(sender));
  NotifySocket(end);
  NotifySocket(*sender);
}

void Tcp::Reset(Endpoint& end) {
  end.failed = true;
  end.unsent = {};
  NotifySocket(end);
}

void Tcp::SendReset(const EndpointPtr& end) {
  Reset(*end);
  if (end->silent || !Carries(end->machine, end->far->machine)) return;
  const Link& used = link(end->machine, end->far->machine);
  clock_.At(std::max(used.free_at, clock_.now()) + used.delay,
            [end] { Reset(*end->far); });
}

// The intervals are those of raft/cluster/http/net/socket.cc. An end with
// unacknowledged bytes retransmits them instead, for longer than any run.
void Tcp::Probe(Endpoint& end) {
  const bool retransmits = end.in_flight > 0 || !end.unsent.empty();
  const Micros interval = end.dialled || retransmits ? kSecond : 15 * kSecond;
  const Micros quiet = clock_.now() - std::max(end.active_at, end.confirmed_at);
  if (end.failed || end.backs_off || quiet < interval) return;
  if (!end.silent && CarriesBothWays(end.machine, end.far->machine)) {
    end.confirmed_at = clock_.now();
    if (end.far->failed) Reset(end);
  } else if (!retransmits && quiet > (kKeepAliveProbes + 1) * interval) {
    Reset(end);
  }
}

void Tcp::Sweep() {
  std::erase_if(connections_, [](const EndpointPtr& end) {
    return end->closed && end->far->closed;
  });
  for (const EndpointPtr& end : connections_) {
    Probe(*end);
    Probe(*end->far);
  }
  sweep_.Set(clock_.now() + kSweepInterval);
}

void Tcp::EndProcess(size_t machine, bool power_cut) {
  machines_[machine].listeners.clear();
  machines_[machine].powered &= !power_cut;
  for (const EndpointPtr& dialler : connections_) {
    for (const EndpointPtr& end : {dialler, FarEnd(dialler)}) {
      if (end->machine != machine) continue;
      end->on_change = nullptr;
      end->orphaned = true;
      if (power_cut) Reset(*end);
      Close(end);
    }
  }
}

void Tcp::PowerOn(size_t machine) {
  machines_[machine].powered = true;
  Resume();
}

void Tcp::Resume() {
  for (const EndpointPtr& end : connections_) {
    Flush(end);
    Flush(FarEnd(end));
  }
}

}  // namespace harness::server_sim
