#include "harness/node_sim/checks/log_watcher.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "harness/node_sim/backend/operations.h"
#include "harness/node_sim/backend/settings.h"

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

uint64_t LogWatcher::now() const {
  return static_cast<uint64_t>(executor_.Now() / kTickLength);
}

// Reading the entries would load them into the log's cache, so only their terms
// are read. The entries of the initial members were never written by a node.
void LogWatcher::Began(const raft::Storage& log) {
  from_ = log.FirstIndex();
  for (raft::Index index = from_; index <= log.LastIndex(); ++index) {
    const raft::Term term = log.TermAt(index).value_or(0);
    const auto known = run_.entry_commands.find({index, term});
    unreported_.push_back({term, known == run_.entry_commands.end()
                                     ? subject::kMembershipCommand
                                     : known->second});
  }
}

void LogWatcher::Heard(const raft::Message& message) {
  if (message.type == raft::MessageType::kReadIndex) {
    read_ticks_.try_emplace(ReadContextOf(message), now());
  } else if (SupportsReads(message.type)) {
    contact_tick_ = now();
  }
  if (message.type == raft::MessageType::kHeartbeatResp) {
    promised_until_ = std::max(promised_until_, now() + message.reject_hint);
  }
  if (message.type != raft::MessageType::kReadIndexResp) return;
  const auto request = run_.read_requests.find(ReadContextOf(message));
  if (request != run_.read_requests.end()) {
    confirmed_ = std::max(confirmed_, request->second);
  }
}

void LogWatcher::Said(const raft::Message& message) {
  if (message.type == raft::MessageType::kReadIndex) {
    run_.read_requests.try_emplace(ReadContextOf(message),
                                   run_.operations.all().size());
  }
  if (message.type != raft::MessageType::kReadIndexResp) return;
  const auto read = read_ticks_.find(ReadContextOf(message));
  if (read != read_ticks_.end()) confirmed_ticks_.push_back(read->second);
}

void LogWatcher::CheckReadContact(uint64_t began) {
  if (is_alone_ || std::max(contact_tick_, promised_until_) >= began) return;
  run_.events.Violate(
      "reads_are_fresh", "node.no_contact",
      "node {} confirms a read that began at tick {} of its "
      "clock, but its last response from a peer came at tick {}",
      node_, began, contact_tick_);
}

// A response to a context that was in use before the read began may be a
// delayed one, even if it was not this time.
void LogWatcher::CheckReadConfirmation(const Operation& read) {
  if (leads_ || read.number < confirmed_) return;
  run_.events.Violate("reads_are_fresh", "node.old_confirmation",
                      "node {} answers a read, but every confirmation that it "
                      "has received was first requested before the read began",
                      node_);
}

void LogWatcher::Wrote(const raft::SnapshotPtr& snapshot,
                       std::span<const raft::Entry> entries,
                       const raft::HardState* /*hard_state*/) {
  if (snapshot != nullptr) {
    loaded_ = snapshot->index;
    from_ = snapshot->index + 1;
    unreported_.clear();
  }
  if (entries.empty()) return;
  from_ = std::min(from_, entries.front().index);
  unreported_.resize(entries.front().index - from_);
  for (const raft::Entry& entry : entries) {
    int64_t command = subject::kMembershipCommand;
    if (entry.type == raft::EntryType::kNormal) {
      const Operation* const operation =
          run_.operations.Unwrap(entry.data.view());
      command =
          operation == nullptr ? 0 : static_cast<int64_t>(operation->command);
    }
    unreported_.push_back({entry.term, command});
    run_.entry_commands.try_emplace({entry.index, entry.term}, command);
  }
}

void LogWatcher::Rested(const raft::Glance& glance,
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

void LogWatcher::Report(const raft::Storage& log, subject::Status& status) {
  status.first = log.FirstIndex();
  status.before = log.TermAt(status.first - 1).value_or(0);
  if (from_ < status.first) {
    const size_t compacted =
        std::min<size_t>(status.first - from_, unreported_.size());
    unreported_.erase(unreported_.begin(),
                      unreported_.begin() + static_cast<ptrdiff_t>(compacted));
    from_ = status.first;
  }
  status.from = from_;
  from_ += unreported_.size();
  status.log = std::exchange(unreported_, {});
}

}  // namespace harness::node_sim
