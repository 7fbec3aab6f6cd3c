// Exchange: a transport between the nodes of one process, for many threads.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string_view>
#include <utility>

#include "raft/base/check.h"
#include "raft/base/error.h"
#include "raft/transport/peer_identity.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace raft {

// Hands each message to its receiver at once, in the thread that sends.
// Outlives its lines. All of it may be called from any thread.
class Exchange {
 public:
  // The transport of one node. A message to who has no line is lost.
  class Line : public PeerTransport {
   public:
    Line(Exchange& exchange, NodeId id) : exchange_(exchange), id_(id) {}
    ~Line() override { Stop(); }
    Line(const Line&) = delete;

    Result<void> Start(Receiver& receiver) override {
      const std::lock_guard lock(exchange_.mutex_);
      RAFT_CHECK(receiver_ == nullptr, "transport of node {:x} started twice",
                 id_);
      receiver_ = &receiver;
      exchange_.receivers_[id_] = receiver_;
      exchange_.gates_[id_] = gate_;
      return {};
    }
    std::optional<uint64_t> CarryIdentity(IdentityGate& gate) override {
      gate_ = &gate;
      return 0;
    }
    void Send(Message&& message) override {
      exchange_.Carry(std::move(message));
    }
    // There are no addresses here.
    Result<void> SetMember(NodeId, std::string_view) override { return {}; }
    void RemoveMember(NodeId) override {}
    void Stop() override {
      const std::lock_guard lock(exchange_.mutex_);
      // The node may have started again, on another line.
      const auto it = exchange_.receivers_.find(id_);
      if (it == exchange_.receivers_.end() || it->second != receiver_) return;
      exchange_.receivers_.erase(it);
      exchange_.gates_.erase(id_);
    }

   private:
    Exchange& exchange_;
    const NodeId id_;
    Receiver* receiver_ = nullptr;
    IdentityGate* gate_ = nullptr;
  };

 private:
  PeerIdentity IdentityOf(NodeId from, NodeId to) const {
    const IdentityGate* const gate = gates_.at(from);
    if (gate == nullptr) return {.from = from, .to = to};
    return gate->IdentityFor(to);
  }

  // After a refusal the sender sees the receiver's ids, and so the reason.
  bool Admits(const Message& message) const {
    const NodeId from = message.from;
    const NodeId to = message.to;
    IdentityGate* const gate = gates_.at(to);
    if (gate == nullptr || gate->Admit(IdentityOf(from, to), message)) {
      return true;
    }
    IdentityGate* const sender = gates_.at(from);
    PeerIdentity response = IdentityOf(to, from);
    response.in_response = true;
    if (sender != nullptr) (void)sender->Check(response);
    return false;
  }

  void Carry(Message&& message) {
    const std::lock_guard lock(mutex_);
    const auto sender = receivers_.find(message.from);
    if (sender == receivers_.end()) return;  // It has stopped.
    const NodeId to = message.to;
    const bool snapshot = message.type == MessageType::kSnap;
    const auto receiver = receivers_.find(to);
    const bool taken = receiver != receivers_.end() && Admits(message) &&
                       receiver->second->Deliver(std::move(message));
    if (snapshot) sender->second->SnapshotEnded(to, taken);
    if (!taken) sender->second->Unreachable(to);
  }

  std::mutex mutex_;  // Held while a receiver is called, which returns at once.
  std::map<NodeId, Receiver*> receivers_;
  std::map<NodeId, IdentityGate*> gates_;  // Of the same nodes; may be null.
};

}  // namespace raft
