#include "harness/backends/node/checks/call_entries.h"

#include "raft/wire/conf_change_codec.h"

namespace harness::node_sim {
namespace {

// The bytes of the entry's call, which has a change in its second format.
raft::Payload CalledWith(const raft::Entry& entry) {
  if (entry.type != raft::EntryType::kConfChange) return entry.data;
  const auto change = raft::wire::DecodeConfChangeEntry(entry);
  return change ? raft::Payload(raft::wire::Encode(*change)) : entry.data;
}

}  // namespace

CallEntries::Counts* CallEntries::Find(std::string_view data) {
  const auto found = counts_.find(data);
  return found == counts_.end() ? nullptr : &found->second;
}

std::string CallEntries::Describe(std::string_view data) const {
  const Operation* const command = operations_.Unwrap(data);
  return command == nullptr ? "a membership change"
                            : operations_.Describe(*command);
}

void CallEntries::Called(const std::string& data, bool counts_entries) {
  Counts& counts = counts_[data];
  counts.counts_entries = counts_entries;
  ++counts.calls;
}

void CallEntries::Refused(std::string_view data) {
  Counts* const counts = Find(data);
  if (counts == nullptr) return;
  ++counts->refused;
  Check(data, *counts);
}

void CallEntries::Check(std::string_view data, const Counts& counts) {
  if (!counts.counts_entries) return;
  if (counts.committed > counts.calls) {
    events_.Violate("only_calls_are_applied", "node.more_copies_than_calls",
                    "the committed log has {} copies of {}, but the number of "
                    "calls with it is {}",
                    counts.committed, Describe(data), counts.calls);
  } else if (counts.effective + counts.refused > counts.calls) {
    const bool is_change = operations_.Unwrap(data) == nullptr;
    events_.Violate(
        "refused_calls_stay_out", is_change ? "node.change" : "node.command",
        "{} takes effect although it was refused (calls: {}, "
        "refusals: {}, effects: {})",
        Describe(data), counts.calls, counts.refused, counts.effective);
  }
}

// The network may delay the first message, so both can reach a leader.
void CallEntries::Said(raft::NodeId node, const raft::Message& message) {
  if (message.type != raft::MessageType::kProp || message.from != node) return;
  for (const raft::Entry& entry : message.entries) {
    Counts* const counts = Find(CalledWith(entry).view());
    if (entry.type != raft::EntryType::kNormal && refusals_[node] > 0) {
      --refusals_[node];
      continue;
    }
    if (counts == nullptr || ++counts->forwarded <= counts->calls) continue;
    events_.Violate("only_calls_are_applied", "node.forwarded_twice",
                    "node {} forwards {} again without a new call, so one call "
                    "can enter the log twice",
                    node, Describe(entry.data.view()));
  }
}

void CallEntries::Wrote(const raft::Entry& entry) {
  written_.insert({{entry.index, entry.term}, {.order = written_.size()}});
}

void CallEntries::HandedOut(const raft::Batch& batch) {
  for (const raft::Entry& entry : batch.entries) {
    if (entry.index <= followed_) continue;
    followed_ = entry.index;
    Counts* const counts = Find(CalledWith(entry).view());
    if (counts == nullptr) continue;
    ++counts->committed;
    if (entry.type == raft::EntryType::kNormal ||
        (batch.change && batch.change->made)) {
      ++counts->effective;
    }
    Check(entry.data.view(), *counts);
  }
}

// Calls reports an answer whose entry does not exist.
void CallEntries::Answered(raft::NodeId node, raft::EntryId place,
                           size_t written_before) {
  const auto entry = written_.find({place.index, place.term});
  if (entry == written_.end()) return;
  if (entry->second.order < written_before) {
    events_.Violate("answers_are_true", "node.earlier_entry",
                    "node {} answers a call with entry {}, which was written "
                    "before the call began",
                    node, place.index);
  } else if (std::exchange(entry->second.has_answered, true)) {
    events_.Violate("answers_are_true", "node.shared_entry",
                    "node {} answers a call with entry {}, which has already "
                    "answered another call",
                    node, place.index);
  }
}

}  // namespace harness::node_sim
