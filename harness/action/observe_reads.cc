// Fills in Step::reads.
#include <algorithm>

#include "harness/action/step_observer.h"
#include "harness/world/replica_bytes.h"

namespace harness {
namespace {

// The read that a MsgReadIndex or a MsgReadIndexResp is about.
invariants::ReadId ReadIn(const raft::Message& message, raft::NodeId origin) {
  if (message.entries.empty()) return {origin};
  const CallId call = DecodeCall(message.entries.front().data);
  return {origin, call.client, call.sequence};
}

}  // namespace

invariants::ReadActivity& StepObserver::Reads() {
  if (step_.reads == nullptr) {
    step_.reads = &reads_;
    reads_.requested = reads_.granted = std::nullopt;
    reads_.confirmed.clear();
    reads_.echo = 0;
  }
  return reads_;
}

void StepObserver::BeginRead(const invariants::ReadId& read) {
  if (follows_reads_) Reads().requested = read;
}

void StepObserver::NoteReadIn(const raft::Message& delivered,
                              const DrivenMember& replica) {
  if (delivered.type == raft::MessageType::kHeartbeatResp) {
    if (replica.memory().reads.waiting.empty()) return;
    Reads().echo = delivered.context.Hash();
  } else if (delivered.type == raft::MessageType::kReadIndex) {
    Reads().requested = ReadIn(delivered, delivered.from);
  } else if (delivered.type == raft::MessageType::kReadIndexResp) {
    Reads().granted = ReadIn(delivered, delivered.to);
  }
}

void StepObserver::ObserveReads(const DrivenMember& replica,
                                std::span<const raft::Message> made) {
  const invariants::ReadMemory& memory = replica.memory().reads;
  const bool led = step_.before.role == raft::Role::kLeader;
  const bool steps_down = led && step_.after.role != raft::Role::kLeader;
  // Waiting reads can be affected by new heartbeats and by commits.
  const bool affects_waiting =
      !memory.waiting.empty() &&
      (step_.ticks != 0 || step_.after.commit != step_.before.commit ||
       std::ranges::count(made, raft::MessageType::kHeartbeat,
                          &raft::Message::type) != 0);
  if (steps_down || affects_waiting) Reads();
  for (const CallId& call : output_.reads) {
    Reads().confirmed.push_back({step_.node, call.client, call.sequence});
  }
  for (const raft::Message& message : made) {
    if (message.type != raft::MessageType::kReadIndexResp) continue;
    Reads().confirmed.push_back(ReadIn(message, message.to));
  }
}

}  // namespace harness
