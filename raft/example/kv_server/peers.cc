#include "raft/example/kv_server/peers.h"

#include <algorithm>
#include <utility>

namespace kv {
namespace {

// How long one of two addresses is dialled. The time doubles with each round,
// so that a slow connection gets through.
constexpr std::chrono::seconds kDialTimeMin{2};
constexpr std::chrono::seconds kDialTimeMax{8};

}  // namespace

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
  leaving_.try_emplace(id, Clock::now());
  disagreements_.erase(id);
}

// An address that is none came through a member that does not check them:
// nobody can be reached there.
void Peers::Joined(raft::NodeId id, const std::string& address) {
  {
    const std::lock_guard lock(mutex_);
    const auto known = disagreements_.find(id);
    if (known != disagreements_.end() && known->second.logged == address)
      return;
    disagreements_.erase(id);
    const auto configured = configured_.find(id);
    if (configured != configured_.end() && configured->second != address) {
      disagreements_[id] = {
          .logged = address, .since = Clock::now(), .patience = kDialTimeMin};
    }
  }
  (void)SetMember(id, address);
}

std::map<raft::NodeId, std::string> Peers::TryOtherAddresses(
    const std::set<raft::NodeId>& connected, Clock::time_point now) {
  const std::lock_guard lock(mutex_);
  std::map<raft::NodeId, std::string> moved;
  for (auto& [id, member] : disagreements_) {
    const std::string& configured = configured_.at(id);
    if (connected.contains(id)) {
      member.since = now;
      member.patience = kDialTimeMin;
      if (member.dials_configured && !std::exchange(member.reported, true)) {
        moved[id] = configured;
      }
    } else if (started_ && now >= member.since + member.patience) {
      member.since = now;
      member.dials_configured = !member.dials_configured;
      if (!member.dials_configured) {
        member.patience = std::min(2 * member.patience, kDialTimeMax);
      }
      (void)transport_.SetMember(
          id, member.dials_configured ? configured : member.logged);
    }
  }
  return moved;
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
