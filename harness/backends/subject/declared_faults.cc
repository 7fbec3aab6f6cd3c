#include "harness/backends/subject/declared_faults.h"

#include <algorithm>
#include <iterator>

#include "harness/backends/subject/guest.h"

namespace harness::subject {

Request StorageFaults::Inject(const Action& action) {
  injected_ |= Bit(action.node);
  healed_ &= ~Bit(action.node);
  return {.kind = Request::Kind::kFail,
          .node = action.node,
          .skip = storage_fault::kSkip(action),
          .count = storage_fault::kCount(action)};
}

std::optional<Request> StorageFaults::Heal(raft::NodeId id) {
  if ((injected_ & ~healed_ & Bit(id)) == 0) return std::nullopt;
  healed_ |= Bit(id);
  return Request{.kind = Request::Kind::kFail, .node = id};
}

void StorageFaults::Stopped(raft::NodeId id) {
  injected_ &= ~Bit(id);
  healed_ &= ~Bit(id);
  failed_ &= ~Bit(id);
}

// Only the adapter knows whether the sender or the receiver is the caller.
void LostCalls::Lost(const World& world, raft::NodeId from, raft::NodeId to,
                     const raft::Payload& data) {
  if (!enabled_) return;
  const auto add = [&](raft::NodeId node, raft::NodeId peer) {
    // A node that is starting has a reply, but is not up yet.
    const Guest& guest = GuestOf(world, node);
    if (!guest.up() && guest.held() == nullptr) return;
    waiting_.push_back({.kind = Request::Kind::kLost,
                        .node = node,
                        .peer = peer,
                        .from = from,
                        .data = data});
  };
  add(from, to);
  if (from != to) add(to, from);
}

void LostCalls::Before(const World& world, const Action& action) {
  if (!enabled_ || !world.Knows(action.node) || !world.Knows(action.peer)) {
    return;
  }
  if (action.verb != Verb::kDrop &&
      (action.verb != Verb::kDeliver || world.member(action.peer).up())) {
    return;
  }
  const auto messages = world.network.On(action.node, action.peer);
  for (size_t i = 0; i < messages.size(); ++i) {
    if (world.network.NameOn(action.node, action.peer, i) == action.message()) {
      return Lost(world, action.node, action.peer, messages[i].context);
    }
  }
}

// The node may have received calls to which it has not responded.
void LostCalls::Stopped(const World& world, raft::NodeId id) {
  if (!enabled_) return;
  Take(id, raft::kNone);
  for (raft::NodeId node = 1; node <= world.setup().total(); ++node) {
    if (!world.member(node).up()) continue;
    waiting_.push_back(
        {.kind = Request::Kind::kLost, .node = node, .peer = id});
  }
}

std::vector<Request> LostCalls::Take(raft::NodeId id, raft::NodeId peer) {
  const auto matches = [id, peer](const Request& request) {
    return request.node == id && (peer == raft::kNone || request.peer == peer);
  };
  std::vector<Request> taken;
  std::ranges::copy_if(waiting_, std::back_inserter(taken), matches);
  std::erase_if(waiting_, matches);
  return taken;
}

}  // namespace harness::subject
