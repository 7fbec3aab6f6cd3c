#include "raft/cluster/node/deferred_commits.h"

#include <utility>

namespace raft {

bool DeferredCommits::CanDefer(const Message& message) const {
  if (message.type != MessageType::kApp || !message.entries.empty() ||
      forwarders_.contains(message.to)) {
    return false;
  }
  // Otherwise it probes a peer that may have lost entries.
  const auto last = commits_.find(message.to);
  return last == commits_.end() || message.commit > last->second;
}

void DeferredCommits::Defer(Message&& message) {
  const NodeId to = message.to;
  commits_[to] = message.commit;
  deferred_.insert_or_assign(to, std::move(message));
}

void DeferredCommits::Send(Message&& message) {
  if (message.type == MessageType::kApp) commits_[message.to] = message.commit;
  auto earlier = deferred_.extract(message.to);
  if (!earlier.empty() && message.type != MessageType::kApp) {
    transport_.Send(std::move(earlier.mapped()));
  }
  transport_.Send(std::move(message));
}

void DeferredCommits::Flush() {
  for (auto& [to, message] : std::exchange(deferred_, {})) {
    transport_.Send(std::move(message));
  }
}

void DeferredCommits::Tick() {
  for (auto& [id, ticks] : forwarders_) --ticks;
  std::erase_if(forwarders_, [](const auto& peer) { return peer.second == 0; });
}

}  // namespace raft
