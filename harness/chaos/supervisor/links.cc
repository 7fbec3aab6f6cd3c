#include "harness/chaos/supervisor/links.h"

namespace harness::supervisor {

void Links::SetPower(int machine, bool on) {
  if (on) {
    off_.erase(machine);
  } else {
    off_.insert(machine);
  }
}

bool Links::IsOpen(int from, int to) const {
  return !Get(from, to).cut && HasPower(from) && HasPower(to);
}

Nanos Links::Arrival(int from, int to) {
  Random random{seed_, kLatency, PlaceOf(from), PlaceOf(to),
                clock_.now() / (4 * kMillisecond)};
  const Nanos bound = random.Below(16) == 0 ? 20 * kMillisecond : kMillisecond;
  const Link link = Get(from, to);
  counts_.held += link.cut;
  counts_.delayed += link.delay != 0;
  // Loopback neither reorders datagrams nor has a queue to wait in.
  const Nanos jitter = from == to ? 0 : random.Below(bound);
  return clock_.now() + 100 * kMicrosecond + jitter + link.delay;
}

Links::Link Links::Get(int from, int to) const {
  const auto found = links_.find({from, to});
  return found == links_.end() ? Link() : found->second;
}

}  // namespace harness::supervisor
