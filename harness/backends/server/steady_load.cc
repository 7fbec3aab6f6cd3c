#include "harness/backends/server/steady_load.h"

#include <algorithm>

namespace harness::server_sim {

// About what a write takes on a link besides its value.
constexpr uint64_t kWriteOverheadBytes = 64;

uint64_t SteadyLoad::ValueBytes() const {
  return (run_.settings.write_rate() / run_.settings.writes_per_s) -
         kWriteOverheadBytes;
}

void SteadyLoad::Start(NodeId leader) {
  const Settings& settings = run_.settings;
  const uint64_t state =
      settings.phase == Phase::kLoad ? 1000 * settings.state_kb : 0;
  while (grown_bytes_ < state && !run_.events.violated()) {
    Grow(leader, std::min(state - grown_bytes_, settings.link_rate() / 10));
    clients_.Drain();
  }
  SendTo({leader});
  // Reads are of key 0, whose short value changes with every 32nd write.
  writers_.emplace(
      run_, "writes", settings.writes_per_s, [this](Random& random) {
        const uint64_t key = writes_ % 32 == 0 ? 0 : 1;
        Send({Call::Kind::kPut, members_[random.Below(members_.size())], key,
              key * ValueBytes()});
      });
  readers_.emplace(run_, "reads", settings.reads_per_s, [this](Random& random) {
    Send({.kind = Call::Kind::kGet,
          .at = members_[random.Below(members_.size())]});
  });
}

void SteadyLoad::Stop() {
  writers_.reset();
  readers_.reset();
}

void SteadyLoad::Grow(NodeId at, uint64_t bytes) {
  grown_bytes_ += bytes;
  Send({Call::Kind::kPut, at, ++last_key_, bytes});
}

uint64_t SteadyLoad::state_bytes() const {
  return run_.settings.phase == Phase::kLoad ? grown_bytes_ + ValueBytes()
                                             : 1000 * run_.settings.state_kb;
}

raft::Index SteadyLoad::AcknowledgedIndex(Micros age) const {
  return std::prev(
             acknowledged_.upper_bound(run_.now() - std::min(age, run_.now())))
      ->second;
}

void SteadyLoad::Send(const Call& call) {
  if (call.writes()) {
    ++writes_;
    written_bytes_ += call.bytes + kWriteOverheadBytes;
  }
  clients_.Send(call, [this, call, sent_at = run_.now()](const Reply& reply) {
    if (!reply.served() || !call.writes()) return;
    const raft::Index highest =
        std::max(reply.index, acknowledged_.rbegin()->second);
    acknowledged_[run_.now()] = highest;
    served_since_ = std::max(served_since_, sent_at);
  });
}

}  // namespace harness::server_sim
