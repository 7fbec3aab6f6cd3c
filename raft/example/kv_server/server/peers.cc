#include "raft/example/kv_server/server/peers.h"

#include <utility>

namespace kv {

raft::Result<void> Peers::Start(raft::Receiver& receiver) {
  const std::lock_guard lock(mutex_);
  if (auto started = transport_.Start(receiver); !started) return started;
  started_ = true;
  for (const auto& [id, address] : std::exchange(addresses_, {})) {
    if (auto set = transport_.SetMember(id, address); !set) return set;
  }
  return {};
}

void Peers::Send(raft::Message&& message) {
  {
    const std::lock_guard lock(mutex_);
    if (!started_) return;  // Nodes ask again.
  }
  transport_.Send(std::move(message));
}

raft::Result<void> Peers::SetMember(raft::NodeId id, std::string_view address) {
  const std::lock_guard lock(mutex_);
  leaving_.erase(id);
  if (started_) return transport_.SetMember(id, address);
  addresses_[id] = address;
  return {};
}

void Peers::RemoveMember(raft::NodeId id) {
  const std::lock_guard lock(mutex_);
  leaving_.try_emplace(id, now_());
  fallback_.Remove(id);
}

// An address that is none came through a member that does not check them:
// nobody can be reached there.
void Peers::Joined(raft::NodeId id, const std::string& address) {
  {
    const std::lock_guard lock(mutex_);
    if (!fallback_.Record(id, address, now_())) return;
  }
  (void)SetMember(id, address);
}

std::map<raft::NodeId, std::string> Peers::TryOtherAddresses(
    const std::set<raft::NodeId>& connected, Clock::time_point now) {
  const std::lock_guard lock(mutex_);
  if (!started_) return {};
  return fallback_.Poll(transport_, connected, now);
}

void Peers::Left(raft::NodeId id) { RemoveMember(id); }

bool Peers::EndFarewells(raft::NodeId self, Clock::time_point now) {
  const std::lock_guard lock(mutex_);
  bool self_left = false;
  std::erase_if(leaving_, [&](const auto& leaving) {
    const auto& [id, since] = leaving;
    if (!started_ || now < since + kFarewell) return false;
    self_left |= id == self;
    if (id != self) transport_.RemoveMember(id);
    return true;
  });
  return self_left;
}

}  // namespace kv
