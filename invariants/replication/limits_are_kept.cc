// LimitsAreKept: flow control and size limits are kept.
// Windows and quotas are judged by what was sent, acknowledged, appended and
// applied (NodeMemory); what the leader itself takes for in flight must keep
// within them too, as it is what it goes by.
#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string>

#include "invariants/checks.h"
#include "invariants/reason.h"
#include "invariants/remember.h"
#include "raft/wire/encoded_size.h"

namespace invariants {

namespace {

uint64_t EncodedBytes(const auto& entries) {
  uint64_t bytes = 0;
  for (const raft::Entry& entry : entries) {
    bytes += raft::wire::EncodedSize(entry);
  }
  return bytes;
}

// What is wrong with how appends were sent while others were not acknowledged,
// as the network saw it; empty if nothing is.
Reason Overfull(const Step& step, const PeerView& peer) {
  const NodeMemory::Window* known = step.memory->WindowOf(peer.id);
  const auto carries_entries = [&peer](const raft::Message& message) {
    return message.type == raft::MessageType::kApp && message.to == peer.id &&
           !message.entries.empty();
  };
  if (known == nullptr || std::ranges::none_of(step.sent, carries_entries)) {
    return {};
  }
  const Limits& limits = step.limits;
  NodeMemory::Window window = *known;
  if (const auto index = AcknowledgedIn(step, peer.id)) {
    Acknowledge(*index, window);
  }
  for (const raft::Message& message : step.sent) {
    if (!carries_entries(message)) continue;
    uint64_t bytes = 0;
    for (const NodeMemory::Sent& sent : window.sent) bytes += sent.bytes;
    if (window.sent.size() >= limits.max_inflight) {
      return {"unacknowledged_appends",
              fmt::format("sent another append to node {} although its "
                          "unacknowledged appends had reached the limit ({})",
                          peer.id, window.sent.size())};
    }
    if (!window.sent.empty() && bytes >= limits.max_inflight_bytes) {
      return {"unacknowledged_bytes",
              fmt::format("sent another append to node {} with {} bytes "
                          "unacknowledged; the limit is {}",
                          peer.id, bytes, limits.max_inflight_bytes)};
    }
    Send(message.entries.back().index,
         PayloadBytes({message.entries.data(), message.entries.size()}),
         window);
  }
  return {};
}

// The limits of bytes let one entry, or one message, pass them.
Reason Broken(const Step& step) {
  const Limits& limits = step.limits;
  for (const raft::Message& message : step.sent) {
    if (message.type != raft::MessageType::kApp || message.entries.size() < 2 ||
        limits.max_size_per_message == raft::kUnlimited) {
      continue;
    }
    const uint64_t bytes = EncodedBytes(message.entries);
    if (bytes <= limits.max_size_per_message) continue;
    return {
        "message_size",
        fmt::format(
            "sent {} entries of {} bytes in one append; the limit is {} bytes",
            message.entries.size(), bytes, limits.max_size_per_message)};
  }
  if (step.applied.size() > 1 &&
      limits.max_committed_size != raft::kUnlimited) {
    const uint64_t bytes = EncodedBytes(step.applied);
    if (bytes > limits.max_committed_size) {
      return {
          "apply_batch_size",
          fmt::format("applied {} entries of {} bytes in one batch; the limit "
                      "is {} bytes",
                      step.applied.size(), bytes, limits.max_committed_size)};
    }
  }
  if (step.applying_bytes > limits.max_committed_size) {
    return {"applying_size",
            fmt::format("released another entry for application with {} bytes "
                        "still unapplied; the limit is {}",
                        step.applying_bytes, limits.max_committed_size)};
  }
  const bool may_overfill = !step.sent.empty() && !step.peers.empty() &&
                            !step.memory->windows.empty();
  for (const PeerView& peer : step.peers) {
    if (may_overfill && peer.replicates) {
      Reason overfull = Overfull(step, peer);
      if (!overfull.key.empty()) return overfull;
    }
    if (peer.inflight > limits.max_inflight) {
      return {
          "inflight_appends",
          fmt::format("has {} appends in flight to node {}; the limit is {}",
                      peer.inflight, peer.id, limits.max_inflight)};
    }
    if (peer.inflight > 1 &&
        peer.inflight_bytes_before_newest >= limits.max_inflight_bytes) {
      return {"inflight_bytes",
              fmt::format("had {} bytes in flight to node {} and added another "
                          "append; the limit is {} bytes",
                          peer.inflight_bytes_before_newest, peer.id,
                          limits.max_inflight_bytes)};
    }
  }
  // Entries without payload may always come: a new leader's first, and what a
  // refused membership change becomes.
  const bool led = step.before.role == raft::Role::kLeader &&
                   step.after.role == raft::Role::kLeader &&
                   step.before.term == step.after.term;
  if (!led || step.memory->unapplied == 0) return {};
  const uint64_t payload = PayloadBytes(step.appended);
  const uint64_t unapplied = step.memory->unapplied + payload;
  if (payload == 0 || unapplied <= limits.max_uncommitted_size) return {};
  return {"uncommitted_size",
          fmt::format("has {} bytes of unapplied proposals; the limit is {}",
                      unapplied, limits.max_uncommitted_size)};
}

}  // namespace

std::optional<Violation> LimitsAreKept(const Step& step,
                                       const Ghost& /*ghost*/) {
  if (step.sent.empty() && step.applied.empty() && step.peers.empty() &&
      step.applying_bytes == 0) {
    return std::nullopt;
  }
  const Reason broken = Broken(step);
  if (broken.key.empty()) return std::nullopt;
  return Violation{"limits_are_kept",
                   fmt::format("node {} {}", step.node, broken.text),
                   std::string(broken.key)};
}

}  // namespace invariants
