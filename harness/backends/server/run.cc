#include "harness/backends/server/run.h"

#include <algorithm>

namespace harness::server_sim {

std::string PeerUrl(NodeId id, bool second) {
  return fmt::format("http://{}:{}", Tcp::HostOf(id, second), kPeerPort);
}

std::string SecondsText(Micros time) {
  return fmt::format("{}.{:03} s", time / kSecond,
                     time % kSecond / kMillisecond);
}

Run::Run(const Settings& chosen)
    : settings(chosen),
      tcp(clock, {.machines = chosen.setup.total() + 1,
                  .buffer_bytes = chosen.buffer_bytes,
                  .fragments = chosen.fragments != 0,
                  .seed = chosen.setup.jitter_seed,
                  .retransmits = chosen.retransmits != 0}) {
  tcp.on_late_resume = [this] {
    if (settings.phase == Phase::kFaults)
      events.Reach(Milestone::kRetransmissionDelayed);
  };
  const uint64_t total = settings.setup.total();
  timeline.samples.resize(total);
  for (NodeId from = 1; from <= total; ++from) {
    for (NodeId to = 1; to <= total; ++to) {
      Link& link = tcp.link(from, to);
      link.bytes_per_second = settings.link_rate();
      // Otherwise a small buffer would leave almost no bandwidth.
      link.delay =
          std::min(settings.rtt_ms * kMillisecond / 2,
                   settings.buffer_bytes * kSecond / settings.link_rate());
    }
  }
}

Random Run::Stream(std::string_view purpose, uint64_t number) const {
  raft::Fingerprint seed(settings.setup.jitter_seed);
  seed.AddBytes(purpose);
  seed.Add(number);
  return Random(seed.Get());
}

uint64_t Run::BytesTo(NodeId id) {
  uint64_t bytes = 0;
  for (NodeId from = 1; from <= settings.setup.total(); ++from)
    bytes += tcp.link(from, id).bytes;
  return bytes;
}

causes::Facts& Run::facts() {
  facts_.AdvanceTo(Ago(0));
  return facts_;
}

void Run::NoteLink(NodeId a, NodeId b, causes::PeerFact fact, bool holds) {
  if (!holds || a == b) return;
  facts().Note(a, b, fact);
  facts_.Note(b, a, fact);
}

void Run::Strike(NodeId id) {
  for (NodeId other = 1; other <= settings.setup.total(); ++other) {
    NoteLink(id, other, causes::PeerFact::kLinkHasFault);
    facts().Note(other, causes::Fact::kFaultStruck,
                 id == other || id == raft::kNone);
  }
}

void Run::ReportLast(NodeId id, invariants::Violation violation) {
  if (uncaused || events.violated()) return;
  const HeapOwner harness;
  Note(Timeline::Kind::kObservation, id, "This has no cause: {}.",
       violation.evidence);
  violation.evidence =
      fmt::format("at {}, {}", SecondsText(now()), violation.evidence);
  uncaused = std::move(violation);
}

void Run::Wait(Micros time) {
  const Micros end = now() + time;
  while (!events.violated() && clock.RunNext(end)) {
  }
}

bool Run::WaitUntil(Micros limit, const std::function<bool()>& done) {
  for (const Micros end = now() + limit; !events.violated() && now() <= end;
       Wait(10 * kMillisecond)) {
    if (done()) return true;
  }
  return false;
}

Arrivals::Arrivals(Run& run, std::string_view name, uint64_t per_second,
                   std::function<void(Random&)> send, uint64_t calls_max)
    : random_(run.Stream(name)),
      calls_left_(calls_max),
      alarm_(run.clock, [this, &run, per_second, send = std::move(send)] {
        const Micros mean = kSecond / per_second;
        if (--calls_left_ != 0)
          alarm_.Set(run.now() + (mean / 2) + random_.Below(mean));
        send(random_);
      }) {
  if (per_second != 0) alarm_.Set(run.now());
}

}  // namespace harness::server_sim
