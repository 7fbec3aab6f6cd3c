// The hashes by which the model checker merges the states of this backend. Each
// covers all that can influence a later request or verdict. Unlike the
// fingerprints of traces, they do not depend on how a state was reached.
#include <cstdint>
#include <initializer_list>

#include "harness/backends/subject/doer.h"
#include "raft/base/fingerprint.h"

namespace harness::subject {
namespace {

template <typename Words = std::initializer_list<uint64_t>>
void AddCounted(raft::Fingerprint& hash, const Words& words) {
  hash.Add(words.size());
  for (const uint64_t word : words) hash.Add(word);
}

}  // namespace

void RecordDisk::AddStateTo(raft::Fingerprint& hash) const {
  AddCounted(hash, {records_.size(), durable_});
  for (const raft::Payload& record : records_) hash.Add(record.Hash());
  AddCounted(hash, flushes_);
}

void Guest::AddAllTo(raft::Fingerprint& hash) const {
  hash.Add(memo_state_);
  AddCounted(hash, {id_, up_ ? 1U : 0U, view_.term, view_.vote,
                    static_cast<uint64_t>(view_.role), view_.lead, view_.commit,
                    view_.applied, first_, term_before_ ? *term_before_ + 1 : 0,
                    reports_voters_ ? 1U : 0U, held_ ? HashOf(*held_) : 0,
                    next_event_, starts_, calls_, log_.size(), peers_.size()});
  for (const LogEntry& entry : log_) {
    AddCounted(hash, {entry.term, static_cast<uint64_t>(entry.command)});
  }
  for (const PeerProgress& peer : peers_) {
    AddCounted(hash, {peer.id, peer.match, peer.next});
  }
  AddCounted(hash, membership_.voters);
  AddCounted(hash, list_);
  disk_.AddStateTo(hash);
}

void ResumedTerm::AddStateTo(raft::Fingerprint& hash) const {
  for (const Node& node : nodes_) AddCounted(hash, {node.sent_in, node.led});
  AddCounted(hash, {resumed_.term, resumed_.node, lost_from_});
}

void EntryHolders::AddStateTo(raft::Fingerprint& hash) const {
  AddCounted(hash, {holders_.size(), changed_});
  for (const auto& [entry, nodes] : holders_) {
    AddCounted(hash, {entry.first, entry.second, nodes});
  }
  AddCounted(hash, compacted_);
}

void StorageFaults::AddStateTo(raft::Fingerprint& hash) const {
  AddCounted(hash, {injected_, healed_, failed_});
}

void LostCalls::AddStateTo(raft::Fingerprint& hash) const {
  hash.Add(waiting_.size());
  for (const Request& request : waiting_) hash.Add(HashOf(request));
}

// The stores and outcomes follow from the ledger and the clients' operations.
void SubjectDoer::AddStateTo(raft::Fingerprint& hash) const {
  AddCounted(hash, {stopped() ? 1U : 0U, shut_down_});
  ledger_.AddTo(hash);
  resumed_term_.AddStateTo(hash);
  holders_.AddStateTo(hash);
  storage_faults_.AddStateTo(hash);
  lost_calls_.AddStateTo(hash);
  AddCounted(hash, connected_);
  if (rules_->has_connections()) AddCounted(hash, overflowed_);
}

}  // namespace harness::subject
