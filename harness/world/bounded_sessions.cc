#include "harness/world/bounded_sessions.h"

#include <algorithm>
#include <utility>

namespace harness {

void BoundedSessions::Apply(const kv::Command& command, Output& output) {
  if (command.sequence > store_.LastOf(command.client)) {
    std::erase(recent_, command.client);
    if (recent_.size() == kept_) recent_.erase(recent_.begin());
    recent_.push_back(command.client);
  }
  store_.Apply(command);
  uint64_t sessions = 0;
  uint64_t evicted = 0;
  for (uint64_t client = 1; client <= clients_; ++client) {
    if (store_.LastOf(client) != 0) {
      ++sessions;
    } else if (std::ranges::count(recent_, client) != 0) {
      ++evicted;
    }
  }
  output.resources.push_back(
      {"sessions", "client sessions", sessions, 2 * kept_});
  output.resources.push_back(
      {"evicted_sessions", "recent clients without a session", evicted, 0});
}

raft::Result<void> BoundedSessions::Restore(std::string_view bytes) {
  raft::Result<kv::Store> store =
      bytes.empty() ? kv::Store(kept_) : kv::Store::Restore(bytes, kept_);
  if (!store) return std::unexpected(store.error());
  store_ = std::move(*store);
  recent_.clear();
  return {};
}

}  // namespace harness
