#include "raft/cluster/http/peer/outbox.h"

#include <utility>

#include "raft/base/check.h"
#include "raft/wire/encoded_size.h"

namespace raft::http {
namespace {

Waiting KindOf(MessageType type) {
  switch (type) {
    case MessageType::kApp:
      return Waiting::kAppends;
    case MessageType::kSnap:
      return Waiting::kSnapshots;
    case MessageType::kProp:
      return Waiting::kProposals;
    default:
      return Waiting::kQuick;
  }
}

}  // namespace

bool Outbox::Put(Message&& message) {
  const Waiting kind = KindOf(message.type);
  const uint64_t bytes = wire::EncodedSize(message);
  const std::lock_guard lock(mutex_);
  Queue& queue = QueueOf(kind);
  RAFT_CHECK(!queue.messages.empty() || queue.bytes == 0,
             "an empty queue accounts for {} bytes", queue.bytes);
  const bool fits =
      queue.messages.empty() || (queue.messages.size() < limits_.messages_max &&
                                 queue.bytes + bytes <= limits_.bytes_max);
  if (fits) {
    queue.messages.push_back(std::move(message));
    queue.bytes += bytes;
  } else {
    dropped_.any = true;
    dropped_.snapshot |= kind == Waiting::kSnapshots;
  }
  return !std::exchange(told_, true);
}

Outbox::Dropped Outbox::Look() {
  const std::lock_guard lock(mutex_);
  told_ = false;
  return std::exchange(dropped_, {});
}

std::optional<Message> Outbox::Take(Waiting kind) {
  const std::lock_guard lock(mutex_);
  Queue& queue = QueueOf(kind);
  if (queue.messages.empty()) return std::nullopt;
  std::optional<Message> message = std::move(queue.messages.front());
  queue.messages.pop_front();
  const uint64_t bytes = wire::EncodedSize(*message);
  RAFT_CHECK(bytes <= queue.bytes,
             "a message of {} bytes exceeds the {} bytes queued", bytes,
             queue.bytes);
  queue.bytes -= bytes;
  return message;
}

void Outbox::Clear(Waiting kind) {
  std::deque<Message> dropped;  // Freed without the lock.
  const std::lock_guard lock(mutex_);
  Queue& queue = QueueOf(kind);
  dropped.swap(queue.messages);
  queue.bytes = 0;
}

}  // namespace raft::http
