// Members: whom this node knows, as any thread may ask.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "raft/cluster/http/peer/outbox.h"
#include "raft/types.h"

namespace raft::http {

class Members {
 public:
  enum class Standing : uint8_t { kUnknown, kMember, kRemoved };

  explicit Members(OutboxLimits limits) : limits_(limits) {}

  // Adds or moves a member. Returns its outbox, a new and empty one; null if it
  // is there already.
  std::shared_ptr<Outbox> Set(NodeId id, const std::string& address);
  void Remove(NodeId id);
  // Makes `id` unknown again.
  void Erase(NodeId id);

  // Empty unless `id` is a member.
  std::string AddressOf(NodeId id) const;
  Standing StandingOf(NodeId id) const;
  // Puts a message into the outbox of the one it is for, and returns what that
  // does. Drops it if that is no member: true if it was a snapshot, of whose
  // end somebody must be told.
  bool Put(Message&& message);

  // The count of PeerTransport::BulkBytesFrom. It is 0 for an unknown node.
  void AddBulkBytes(NodeId id, uint64_t bytes);
  uint64_t BulkBytesFrom(NodeId id) const;
  // The result of PeerTransport::CanDial. It is false for an unknown node.
  void SetDialed(NodeId id, bool dialed);
  bool IsDialed(NodeId id) const;

 private:
  struct Member {
    std::string address;
    std::shared_ptr<Outbox> outbox;  // Null: removed.
    uint64_t bulk_bytes = 0;
    bool dialed = false;
  };
  const OutboxLimits limits_;
  mutable std::mutex mutex_;
  std::map<NodeId, Member> members_;
};

}  // namespace raft::http
