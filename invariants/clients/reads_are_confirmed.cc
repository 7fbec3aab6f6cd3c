#include "invariants/clients/reads_are_confirmed.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "invariants/checks.h"

namespace invariants {
namespace {

class ReadTracker {
 public:
  ReadTracker(const Step& step, ReadMemory& memory)
      : step_(step), activity_(*step.reads), memory_(memory) {}

  std::optional<Violation> Run() {
    if (step_.before.role == raft::Role::kLeader || leads_) {
      NoteEcho();
      NoteRequest();
      NoteRounds();
    }
    NoteGrant();
    for (const ReadId& read : activity_.confirmed) {
      if (auto violation = Confirm(read)) return violation;
    }
    if (leads_) return FindHeldRead();
    // Reads that have not started wait for the node's next term as leader.
    std::erase_if(memory_.waiting,
                  [](const Waiting& read) { return read.first_round != 0; });
    memory_.rounds.clear();
    memory_.echoed.clear();
    return std::nullopt;
  }

 private:
  using Waiting = ReadMemory::Waiting;

  // Returns the number of the round with this context, or 0.
  size_t RoundOf(uint64_t context) const {
    size_t round = memory_.rounds.size();
    while (round > 0 && memory_.rounds[round - 1] != context) --round;
    return round;
  }

  bool IsGranted(const ReadId& read) const {
    return std::ranges::find(memory_.granted, read) != memory_.granted.end();
  }

  void NoteEcho() {
    if (activity_.echo == 0 || !step_.delivered) return;
    const raft::NodeId from = step_.delivered->from;
    if (step_.delivered->term != step_.before.term ||
        std::ranges::count(step_.peers_before, from, &PeerView::id) == 0) {
      return;
    }
    std::vector<size_t>& echoed = memory_.echoed;
    if (from >= echoed.size()) echoed.resize(from + 1);
    echoed[from] = std::max(echoed[from], RoundOf(activity_.echo));
  }

  void NoteRequest() {
    if (activity_.requested && !IsGranted(*activity_.requested)) {
      memory_.waiting.push_back({*activity_.requested});
    }
  }

  // Reads start once the leader has committed an entry of its term.
  void NoteRounds() {
    if (memory_.waiting.empty()) return;
    for (const raft::Message& message : step_.sent) {
      if (message.type != raft::MessageType::kHeartbeat) continue;
      const uint64_t context = message.context.Hash();
      if (RoundOf(context) == 0) memory_.rounds.push_back(context);
    }
    if (memory_.waiting.back().first_round != 0) return;
    const raft::Term term = leads_ ? step_.after.term : step_.before.term;
    if (step_.log->TermAt(step_.after.commit) != term) return;
    for (Waiting& read : memory_.waiting) {
      if (read.first_round != 0) continue;
      read.first_round = old_rounds_ + 1;
      read.own_round = std::max(read.first_round, memory_.rounds.size());
      started_ = true;
    }
  }

  // A granted read is served when its index is applied, in whatever role. That
  // cannot be told from the confirmation of a retry, so retries go unchecked.
  void NoteGrant() {
    if (!activity_.granted) return;
    const ReadId& read = *activity_.granted;
    if (std::ranges::count(activity_.confirmed, read) > 0 || IsGranted(read)) {
      return;
    }
    memory_.granted.push_back(read);
    std::erase_if(memory_.waiting,
                  [&](const Waiting& each) { return each.id == read; });
  }

  bool HasMajority(std::span<const raft::NodeId> voters, size_t round) const {
    size_t count = 0;
    for (const raft::NodeId id : voters) {
      count += id == step_.node ||
               (id < memory_.echoed.size() && memory_.echoed[id] >= round);
    }
    return voters.empty() || 2 * count > voters.size();
  }

  bool HasQuorum(const raft::ConfState* members, size_t round) const {
    return members != nullptr && HasMajority(members->voters, round) &&
           HasMajority(members->voters_outgoing, round);
  }

  bool MayConfirm(const Waiting& read) const {
    if (read.first_round == 0) return false;
    // A step that commits can use the lease and then lose it.
    const bool commits = step_.after.commit != step_.before.commit;
    if (step_.holds_lease || (step_.by_lease && started_ && commits)) {
      return true;
    }
    // The memberships between two changes of one step are not known.
    return step_.asked_changes.size() > 1 ||
           HasQuorum(step_.membership_before, read.first_round) ||
           HasQuorum(step_.membership, read.first_round);
  }

  std::optional<Violation> Confirm(const ReadId& id) {
    if (activity_.granted == id || IsGranted(id)) return std::nullopt;
    std::vector<Waiting>& waiting = memory_.waiting;
    // A request that is confirmed at once overtakes its earlier copies.
    const auto read =
        activity_.requested == id && !waiting.empty() && waiting.back().id == id
            ? waiting.end() - 1
            : std::ranges::find(waiting, id, &Waiting::id);
    if (read == waiting.end()) {
      return Report("not_leader", id,
                    "was confirmed without a request to a leader");
    }
    if (!MayConfirm(*read)) {
      return Report("no_quorum", id,
                    "was confirmed, but no quorum has answered a heartbeat "
                    "that was sent after the read started");
    }
    waiting.erase(read);
    return std::nullopt;
  }

  std::optional<Violation> FindHeldRead() const {
    if (memory_.waiting.empty()) return std::nullopt;
    const Waiting& oldest = memory_.waiting.front();
    const raft::ConfState* members = step_.membership != nullptr
                                         ? step_.membership
                                         : step_.membership_before;
    if (oldest.own_round == 0 || !HasQuorum(members, oldest.own_round)) {
      return std::nullopt;
    }
    return Report("held", oldest.id,
                  "is still waiting, but a quorum has confirmed it");
  }

  Violation Report(const char* key, const ReadId& read,
                   std::string_view text) const {
    return {"reads_are_confirmed",
            fmt::format("on node {}, read {} of client {} {}", step_.node,
                        read.sequence, read.client, text),
            key};
  }

  const Step& step_;
  const ReadActivity& activity_;
  ReadMemory& memory_;
  const bool leads_ = step_.after.role == raft::Role::kLeader;
  const size_t old_rounds_ = memory_.rounds.size();
  bool started_ = false;  // A read started in this step.
};

}  // namespace

std::optional<Violation> TrackReads(const Step& step, ReadMemory& memory) {
  return ReadTracker(step, memory).Run();
}

std::optional<Violation> ReadsAreConfirmed(const Step& step,
                                           const Ghost& /*ghost*/) {
  if (step.reads == nullptr || !step.after.up) return std::nullopt;
  thread_local ReadMemory copy;  // Keeps its capacity.
  copy = step.memory->reads;
  return TrackReads(step, copy);
}

}  // namespace invariants
