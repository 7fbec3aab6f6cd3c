#include "harness/backends/subject/guest.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <utility>

#include "harness/backends/subject/protocol/names.h"

namespace harness::subject {
namespace {

void AssignIds(const std::vector<raft::NodeId>& ids, raft::IdList& list) {
  if (std::ranges::equal(ids, list)) return;
  list.clear();
  for (const raft::NodeId id : ids) list.push_back(id);
}

// The viewer shows this text, and log_matching compares it.
raft::Payload DataOf(int64_t command) {
  if (command == 0) return {};
  if (command == kMembershipCommand) return raft::Payload("membership change");
  return raft::Payload(fmt::format("command {}", command));
}

}  // namespace

Guest::Guest(const Setup& setup, raft::NodeId id, uint64_t fail_options)
    : Member(id),
      election_tick_(setup.election_tick),
      heartbeat_tick_(setup.heartbeat_tick),
      fail_options_(fail_options) {
  // This stays if the subject reports no voters.
  for (raft::NodeId voter = 1; id <= setup.nodes && voter <= setup.nodes;
       ++voter) {
    membership_.voters.push_back(voter);
  }
  config_.voters.incoming = membership_.voters;
}

void Guest::Receive(std::shared_ptr<const Reply> reply) {
  raft::Fingerprint hash(replies_hash_);
  hash.Add(HashOf(*reply));
  replies_hash_ = hash.Get();
  held_ = std::move(reply);
  next_event_ = 0;
}

const Event* Guest::NextEvent() const {
  if (held_ == nullptr || next_event_ == held_->events.size()) return nullptr;
  return &held_->events[next_event_];
}

void Guest::Release() {
  held_ = nullptr;
  next_event_ = 0;
}

LogDelta Guest::Update(const Status& status, bool with_log,
                       std::optional<raft::Term> term_before) {
  LogDelta delta;
  reports_log_ = with_log;
  if (with_log) {
    delta = UpdateLog(status);
    term_before_ = term_before;
    if (!up_) delta = {.truncated_from = 0, .appended_from = first_};
    view_.commit = status.commit;
    peers_ = status.peers;
  }
  up_ = true;
  view_.up = true;
  view_.term = status.term;
  view_.vote = status.vote;
  view_.role = status.role;
  view_.lead = status.leader;
  view_.first_index = first_;
  view_.last_index = last_index();
  view_.applied = EstimateApplied();
  view_.noted = view_.applied;
  UpdateMembership(status);
  return delta;
}

LogDelta Guest::UpdateLog(const Status& status) {
  const raft::Index old_last = last_index();
  const raft::Index new_last = status.from + status.log.size() - 1;
  // The first reported entry that the old log does not have.
  raft::Index differs = std::max(status.from, first_);
  while (differs <= std::min(old_last, new_last) &&
         log_[differs - first_] == status.log[differs - status.from]) {
    ++differs;
  }
  differs = std::min(differs, new_last + 1);
  if (status.from == status.first) {
    log_ = status.log;
  } else {
    log_.resize(status.from - first_);
    log_.erase(log_.begin(),
               log_.begin() + static_cast<ptrdiff_t>(status.first - first_));
    log_.insert(log_.end(), status.log.begin(), status.log.end());
  }
  first_ = status.first;
  return {.truncated_from = differs <= old_last ? differs : 0,
          .appended_from = differs <= new_last ? differs : 0};
}

void Guest::UpdateMembership(const Status& status) {
  reports_voters_ |= !status.voters.empty();
  if (!reports_voters_) return;
  AssignIds(status.voters, membership_.voters);
  AssignIds(status.voters, config_.voters.incoming);
}

// A subject reports applied commands, not an applied index. This returns the
// index before the first committed command that follows the list's last one.
raft::Index Guest::EstimateApplied() const {
  const uint64_t last_applied = list_.empty() ? 0 : list_.back();
  raft::Index applied = view_.commit;
  for (raft::Index i = std::min(applied, last_index()); i >= first_; --i) {
    const int64_t command = log_[i - first_].command;
    if (command <= 0) continue;
    if (static_cast<uint64_t>(command) == last_applied) break;
    applied = i - 1;
  }
  return applied;
}

void Guest::GoDown(bool with_log) {
  // The next status may be relative to one that is still held.
  if (with_log && held_ != nullptr) {
    const std::optional<Status>& status = held_->status;
    if (status && status->first != 0) UpdateLog(*status);
  }
  Release();
  up_ = false;
  view_ = {};
  list_.clear();
  known_committed_ = 0;
  peers_.clear();
  FindWork();
}

void Guest::FindWork() {
  const bool syncs = held_ != nullptr || disk_.flushes() != 0;
  work_ = up_ && syncs ? kSync : 0;
}

void Guest::Peers(std::vector<invariants::PeerView>& peers) const {
  peers.clear();
  if (!leads()) return;
  for (const PeerProgress& peer : peers_) {
    peers.push_back({.id = peer.id,
                     .match = peer.match,
                     .next = peer.next,
                     .active = true});
  }
}

raft::EntryId Guest::LastEntry() const {
  return {.term = TermAt(last_index()).value_or(0), .index = last_index()};
}

std::optional<raft::Term> Guest::TermAt(raft::Index index) const {
  if (index + 1 == first_) return term_before_;
  if (index < first_ || index > last_index()) return std::nullopt;
  return log_[index - first_].term;
}

void Guest::Entries(raft::Index low, raft::Index high,
                    raft::EntryList& entries) const {
  const raft::Index end = std::min(high, last_index() + 1);
  for (raft::Index index = std::max(low, first_); index < end; ++index) {
    const LogEntry& entry = log_[index - first_];
    entries.push_back(
        {.term = entry.term, .index = index, .data = DataOf(entry.command)});
  }
}

uint64_t Guest::UnappliedChanges() const {
  uint64_t changes = 0;
  for (raft::Index i = std::max(view_.applied + 1, first_); i <= last_index();
       ++i) {
    changes += log_[i - first_].command == kMembershipCommand ? 1 : 0;
  }
  return changes;
}

void Guest::AddTo(raft::Fingerprint& fingerprint) const {
  fingerprint.Add(replies_hash_);
  fingerprint.Add(up_ ? 1 : 0);
  fingerprint.Add(next_event_);
  fingerprint.Add(disk_.records().size());
  fingerprint.Add(disk_.unsynced());
  fingerprint.Add(disk_.flushes());
}

std::string Guest::Describe() const {
  constexpr size_t kShown = 12;  // The last entries, and the last commands.
  if (!up_) return fmt::format("{}: down", id_);
  std::string text = fmt::format("{}: {} Term:{}", id_,
                                 NameIn(kRoleNames, view_.role), view_.term);
  if (reports_log_) {
    text +=
        fmt::format(" Lead:{} Vote:{} Commit:{} Voters:({}) Log:[{},{}]",
                    view_.lead, view_.vote, view_.commit,
                    fmt::join(membership_.voters, " "), first_, last_index());
  } else if (reports_voters_) {
    text += fmt::format(" Voters:({})", fmt::join(membership_.voters, " "));
  }
  if (log_.size() > kShown) text += " ...";
  for (const LogEntry& entry :
       std::span(log_).last(std::min(log_.size(), kShown))) {
    text += fmt::format(" {}/{}", entry.term, entry.command);
  }
  text += fmt::format(
      " List:({}{})", list_.size() > kShown ? "... " : "",
      fmt::join(std::span(list_).last(std::min(list_.size(), kShown)), " "));
  if (unsynced() != 0) text += fmt::format(" Unsynced:{}", unsynced());
  if (held_ != nullptr) text += " (waits for a sync)";
  return text;
}

}  // namespace harness::subject
