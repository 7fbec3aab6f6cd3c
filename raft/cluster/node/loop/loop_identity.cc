// The loop's part of cluster identity: evidence of lost data, publishing ids,
// and storing them.
#include <fmt/format.h>

#include <optional>
#include <string>
#include <utility>

#include "raft/cluster/node/loop.h"

namespace raft {

// A leader commits at a follower only what that follower has acknowledged, and
// it has every entry that was committed up to its term (Raft paper §5.4.1).
bool Loop::ShowsLostData(const Message& message) {
  if (message.term < core().term()) return false;
  const RaftLog& log = core().log();
  if (message.type == MessageType::kHeartbeat &&
      message.commit > log.LastIndex()) {
    identity_.StopForGood(fmt::format(
        "it acknowledged entry {} to member {}, but its log ends at entry {}, "
        "so its data directory was wiped or restored from an older copy",
        message.commit, message.from, log.LastIndex()));
    return true;
  }
  if (message.type != MessageType::kApp || message.index > log.committed() ||
      message.log_term == 0 ||
      log.TermAt(message.index).value_or(message.log_term) ==
          message.log_term) {
    return false;
  }
  // Either side may be the foreign one, so this stop is not stored.
  Halt({ErrorCode::kBadState,
        fmt::format(
            "committed entry {} differs from that of leader {}. Either "
            "a leader of another cluster has this member's address, or "
            "this data directory belongs to another cluster, or other members "
            "have lost data. Keep this directory, because it may have the only "
            "copy of some writes, and compare the logs with 'raftproof wal'",
            message.index, message.from)});
  return true;
}

// The reason to stop is read first, so that it is among what is saved.
void Loop::SaveIdentity() {
  identity_.SetUnused(core().log().LastEntryId().term <= 1);
  const std::string stop_reason = identity_.StopReason();
  if (std::optional<std::string> bytes = identity_.TakeUnsaved();
      bytes && log_.keeps_identity()) {
    const Result<void> saved = log_.SaveIdentity(*std::move(bytes));
    if (!saved) Halt(saved.error());
  }
  if (!stop_reason.empty()) Halt({ErrorCode::kBadState, stop_reason});
}

// A membership change that is not applied yet may give an id to another member.
void Loop::PublishIds() {
  if (core().role() != Role::kLeader ||
      core().pending_conf_index() > driver_.applied() ||
      (publishing_.term == core().term() &&
       publishing_.index > driver_.applied())) {
    return;
  }
  const std::optional<std::string> entry = identity_.Proposal(life_ | 1);
  if (entry && DriverFor(DriverInput::kCall).node().Propose(Payload(*entry))) {
    publishing_ = core().log().LastEntryId();
  }
}

Result<void> Loop::ApplyToIdentity(const Batch& batch) {
  // A snapshot may have overtaken the batch, and has set newer members.
  if (batch.change && batch.entries.front().index > snapshots_.newest()) {
    identity_.SetMembers(batch.members, batch.entries.front().index);
  }
  for (const Entry& entry : batch.entries) {
    if (entry.type != EntryType::kNormal) continue;
    if (!IsLibraryEntry(entry.data.view())) continue;
    if (Result<void> applied = identity_.Apply(entry); !applied) return applied;
  }
  return {};
}

}  // namespace raft
