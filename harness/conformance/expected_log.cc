#include "harness/conformance/expected_log.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/check.h"

namespace harness::conformance {

LogContents ExpectedLog::shown() const {
  LogContents log = states_.back().log;
  if (compacted_.index > log.snapshot.index) log.snapshot = compacted_;
  return log;
}

void ExpectedLog::Write(const LogWrite& write, bool atomic) {
  LogContents log = states_.back().log;
  raft::Index commit_min = states_.back().commit_min;
  const auto may_crash = [&] {
    if (!atomic) states_.push_back({log, identities_.size() - 1, commit_min});
  };
  if (write.snapshot) {
    log.snapshot = *write.snapshot;
    log.base = {log.snapshot.term, log.snapshot.index};
    log.entries.clear();
    may_crash();
  }
  // A store may also truncate from the end, entry by entry.
  while (!write.entries.empty() && log.last() >= write.entries[0].index) {
    log.entries.pop_back();
    may_crash();
  }
  for (const raft::Entry& entry : write.entries) {
    log.entries.push_back(entry);
    may_crash();
  }
  if (write.hard_state) log.hard_state = *write.hard_state;
  if (write.hard_state && write.waits) commit_min = log.hard_state.commit;
  states_.push_back({log, identities_.size() - 1, commit_min});
  if (write.waits) waiting_.push_back(states_.size() - 1);
}

void ExpectedLog::Compact(const raft::Snapshot& snapshot) {
  if (snapshot.index > compacted_.index) compacted_ = snapshot;
}

void ExpectedLog::Acknowledge(size_t writes) {
  if (writes > waiting_.size()) {
    FailOn(Mismatch("`written`, which counts only writes with `waits`",
                    fmt::format("at most {}", waiting_.size()), writes));
  }
  for (; writes > 0; --writes) {
    durable_ = waiting_.front();
    waiting_.pop_front();
  }
}

void ExpectedLog::MakeDurable() {
  states_.back().log = shown();
  durable_ = states_.size() - 1;
  MakeIdentityDurable();
}

// Returns what a store with `stored` on its disk shows. Where it has a choice,
// the result follows `actual`.
LogContents ExpectedLog::Recovered(const State& stored,
                                   const LogContents& actual) const {
  LogContents log = stored.log;
  const raft::Index index = actual.snapshot.index;
  if (index > log.snapshot.index && index <= log.last()) {
    const auto saved = std::ranges::find(saved_, index, &raft::Snapshot::index);
    if (saved != saved_.end()) log.snapshot = *saved;
  }
  raft::HardState& state = log.hard_state;
  if (const raft::Term term = log.TermAt(log.last()); term > state.term) {
    state.term = term;
    state.vote = raft::kNone;
  }
  state.commit = std::max(state.commit, log.snapshot.index);
  // The commit index may lag.
  if (actual.hard_state.commit >=
      std::max(log.snapshot.index, stored.commit_min)) {
    state.commit = std::min(state.commit, actual.hard_state.commit);
  }
  return log;
}

void ExpectedLog::RecoverIdentity(size_t oldest, const std::string& actual) {
  oldest = std::max(oldest, durable_identity_);
  const auto begin = identities_.begin() + static_cast<ptrdiff_t>(oldest);
  if (std::find(begin, identities_.end(), actual) == identities_.end()) {
    FailOn(Mismatch("identity", Show(*begin), Show(actual)));
  }
  identities_ = {actual};
  durable_identity_ = 0;
}

void ExpectedLog::Recover(const LogContents& actual,
                          const std::optional<std::string>& identity) {
  for (size_t i = durable_; i < states_.size(); ++i) {
    LogContents log = Recovered(states_[i], actual);
    if (!Difference(log, actual).empty()) continue;
    if (identity) RecoverIdentity(states_[i].identity, *identity);
    states_ = {{std::move(log), 0, states_[i].commit_min}};
    durable_ = 0;
    waiting_.clear();
    compacted_ = {};
    return;
  }
  const auto against = [&](const State& state) {
    return Difference(Recovered(state, actual), actual);
  };
  for (size_t i = durable_; i < states_.size(); ++i) {
    const std::string difference = against(states_[i]);
    if (difference.starts_with("hard state")) FailOn(difference);
  }
  const std::string oldest = against(states_[durable_]);
  const std::string newest = against(states_.back());
  if (oldest == newest) FailOn(oldest);
  FailOn(fmt::format(
      "the log is no prefix of the writes that includes the acknowledged ones."
      "\n  With only those writes, {}\n  With all writes, {}",
      oldest, newest));
}

}  // namespace harness::conformance
