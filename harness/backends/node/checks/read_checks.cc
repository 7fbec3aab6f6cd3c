#include "harness/backends/node/checks/read_checks.h"

#include <algorithm>
#include <utility>

#include "harness/backends/node/operations.h"
#include "harness/backends/node/settings.h"
#include "raft/transport/node_messages.h"

namespace harness::node_sim {
namespace {

uint64_t ReadContextOf(const raft::Message& message) {
  return message.entries.empty() ? 0 : message.entries.front().data.Hash();
}

// True if the message can begin or extend a lease, or confirm a read.
bool SupportsReads(raft::MessageType type) {
  using enum raft::MessageType;
  return type == kVoteResp || type == kAppResp || type == kHeartbeatResp ||
         type == kReadIndexResp;
}

}  // namespace

uint64_t ReadChecks::now() const {
  return static_cast<uint64_t>(executor_.Now() / kTickLength);
}

void ReadChecks::DeliveredBetweenTicks(const raft::Message& message) {
  if (message.type == raft::MessageType::kReadIndex)
    read_ticks_.try_emplace(ReadContextOf(message), now());
}

void ReadChecks::Heard(const raft::Message& message) {
  if (message.type == raft::MessageType::kReadIndex) {
    read_ticks_.try_emplace(ReadContextOf(message), now());
  } else if (SupportsReads(message.type)) {
    contact_tick_ = now();
  }
  // The voter's first tick may follow at once, so a promise of n ticks covers
  // only n - 1 whole ticks of this clock, the current one included.
  const uint64_t promised = raft::ResponseFieldsIn(message).promised_ticks;
  if (message.type == raft::MessageType::kHeartbeatResp && promised >= 2) {
    promised_until_ = std::max(promised_until_, now() + promised - 2);
  }
  if (message.type != raft::MessageType::kReadIndexResp) return;
  const auto request = run_.read_requests.find(ReadContextOf(message));
  if (request != run_.read_requests.end()) {
    confirmed_ = std::max(confirmed_, request->second);
  }
}

void ReadChecks::Said(const raft::Message& message) {
  if (message.type == raft::MessageType::kReadIndex) {
    run_.read_requests.try_emplace(ReadContextOf(message),
                                   run_.operations.all().size());
  }
  if (message.type != raft::MessageType::kReadIndexResp) return;
  const auto read = read_ticks_.find(ReadContextOf(message));
  if (read != read_ticks_.end()) confirmed_ticks_.push_back(read->second);
}

void ReadChecks::CheckReadContact(uint64_t began) {
  if (is_alone_ || std::max(contact_tick_, promised_until_) >= began) return;
  run_.events.Violate(
      "reads_are_fresh", "node.no_contact",
      "node {} confirms a read that began at tick {} of its "
      "clock, but its last response from a peer came at tick {}",
      node_, began, contact_tick_);
}

// A response to a context that was in use before the read began may be a
// delayed one, even if it was not this time.
void ReadChecks::CheckReadConfirmation(const Operation& read) {
  if (leads_ || read.number < confirmed_) return;
  run_.events.Violate("reads_are_fresh", "node.old_confirmation",
                      "node {} answers a read, but every confirmation that it "
                      "has received was first requested before the read began",
                      node_);
}

void ReadChecks::Rested(const raft::Glance& glance,
                        const raft::ConfState& members) {
  if (leads_) confirmed_ = run_.operations.all().size();
  leads_ = glance.soft_state.role == raft::Role::kLeader;
  if (is_alone_) contact_tick_ = now();
  is_alone_ = members.voters.size() == 1 && members.voters.front() == node_;
  // Only now, because the node may have become the only voter in this round.
  for (const uint64_t began : std::exchange(confirmed_ticks_, {})) {
    CheckReadContact(began);
  }
}

}  // namespace harness::node_sim
