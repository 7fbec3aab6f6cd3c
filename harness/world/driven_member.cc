#include "harness/world/driven_member.h"

#include <fmt/format.h>

#include <algorithm>

#include "raft/base/inlining.h"
#include "raft/describe/describe.h"
#include "raft/tracker/tracker.h"
#include "raft/wire/encoded_size.h"

namespace harness {

DrivenMember::DrivenMember(const Setup& setup, raft::NodeId id,
                           const Disk& disk)
    : Member(id), setup_(setup.Of(id)), disk_(disk) {}

DrivenMember::DrivenMember(const DrivenMember& other)
    : Member(other),
      setup_(other.setup_),
      disk_(other.disk_),
      handed_out_(other.handed_out_),
      memory_(other.memory_),
      shown_membership_(other.shown_membership_),
      last_handed_out_change_(other.last_handed_out_change_),
      missed_ticks_(other.missed_ticks_) {
  if (other.shown_driver_ == nullptr) return;
  shown_driver_ = &driver_.emplace(other.driver(), disk_.node_storage());
}

bool DrivenMember::leads() const {
  return up() && driver().node().core().role() == raft::Role::kLeader;
}

const raft::Configuration& DrivenMember::configuration() const {
  return driver().node().core().tracker().configuration();
}

invariants::NodeView DrivenMember::View() const {
  if (!up()) return {};
  const raft::Raft& core = driver().node().core();
  return {.up = true,
          .term = core.term(),
          .vote = core.vote(),
          .role = core.role(),
          .lead = core.lead(),
          .commit = core.log().committed(),
          .applied = std::max(driver().applied(), last_handed_out_change_),
          .noted = core.log().applied(),
          .first_index = core.log().FirstIndex(),
          .last_index = core.log().LastIndex(),
          .transferee = core.lead_transferee(),
          .election_elapsed = core.election_elapsed()};
}

RAFT_INLINE void DrivenMember::Remember(const invariants::Step& step,
                                   const invariants::Ghost& ghost) {
  invariants::Remember(step, ghost, memory_);
  if (step.membership == nullptr) return;
  shown_membership_ = std::make_shared<raft::ConfState>(*step.membership);
}

invariants::DurableView DrivenMember::Durable() const {
  const raft::MemoryStorage& disk = disk_.durable();
  return {.term = disk.hard_state().term,
          .vote = disk.hard_state().vote,
          .last_index = disk_.durable_index(),
          .last_term = disk_.durable_term().value(),
          .snapshot_index = disk.snapshot_index()};
}

invariants::Limits DrivenMember::FindLimits() const {
  const auto limit = [](uint64_t size) {
    return size == 0 ? raft::kUnlimited : size;
  };
  return {.max_size_per_message = setup_.max_size_per_message,
          // With the drive atomic one action applies more than one batch.
          .max_committed_size =
              setup_.drive == static_cast<uint64_t>(Drive::kAtomic)
                  ? raft::kUnlimited
              : setup_.max_committed_size != 0 ? setup_.max_committed_size
                                               : setup_.max_size_per_message,
          .max_uncommitted_size = limit(setup_.max_uncommitted_size),
          .max_inflight = setup_.max_inflight,
          .max_inflight_bytes = limit(setup_.max_inflight_bytes)};
}

void DrivenMember::Peers(std::vector<invariants::PeerView>& peers) const {
  if (!leads()) return peers.clear();
  const raft::ProgressMap& all = driver().node().core().tracker().progress();
  peers.resize(all.size());
  auto next = peers.begin();
  for (const auto& [id, progress] : all) {
    invariants::PeerView& peer = *next++;
    peer.id = id;
    peer.match = progress.match;
    peer.next = progress.next;
    peer.replicates = progress.state == raft::ProgressState::kReplicate;
    peer.awaits_snapshot = progress.state == raft::ProgressState::kSnapshot;
    peer.active = progress.recent_active;
    peer.inflight = progress.inflights.count();
    peer.inflight_bytes = progress.inflights.bytes();
    peer.inflight_bytes_before_newest =
        progress.inflights.bytes_before_newest();
  }
}

bool DrivenMember::AwaitsSnapshot(raft::NodeId peer) const {
  if (!leads()) return false;
  const raft::Progress* progress =
      driver().node().core().tracker().progress().Find(peer);
  return progress != nullptr &&
         progress->state == raft::ProgressState::kSnapshot;
}

bool DrivenMember::HoldsLease() const {
  return leads() && driver().node().core().HoldsLease();
}

bool DrivenMember::Promises() const {
  return !up() || memory_.promise > 0;
}

bool DrivenMember::TellsOldLeader(raft::NodeId leader, raft::Term term) const {
  const raft::Raft& core = driver().node().core();
  const raft::Config& config = core.config();
  const raft::JointVoters& voters = configuration().voters;
  const bool led = leads() || memory_.hears_leader;
  const bool long_ago = !led && core.term() >= term + 3;
  return config.check_quorum || config.pre_vote || !voters.Contains(id_) ||
         !voters.Contains(leader) || long_ago;
}

raft::Index DrivenMember::AcceptedSnapshot() const {
  const raft::SnapshotPtr& snapshot =
      driver().node().core().log().unstable().snapshot();
  return snapshot == nullptr ? 0 : snapshot->index;
}

bool DrivenMember::CountsVoteOf(raft::NodeId voter) const {
  return driver().node().core().tracker().VoteOf(voter) == true;
}

std::optional<raft::ConfState> DrivenMember::NodeMembership() const {
  if (AwaitsRestore()) return std::nullopt;
  return raft::ToConfState(configuration());
}

raft::ConfState DrivenMember::SnapshotMembership() const {
  return (*disk_.storage().Snapshot())->conf_state;
}

uint64_t DrivenMember::UnappliedChanges() const {
  return ChangesIn(driver().applied() + 1,
                   driver().node().core().log().LastIndex() + 1);
}

uint64_t DrivenMember::ChangesIn(raft::Index low, raft::Index high) const {
  raft::EntryList entries;
  Entries(low, high, entries);
  return static_cast<uint64_t>(
      std::count_if(entries.begin(), entries.end(), [](const auto& entry) {
        return entry.type != raft::EntryType::kNormal;
      }));
}

uint64_t DrivenMember::ApplyingBytes() const {
  const std::vector<raft::Message>& batches = driver().applying();
  if (batches.size() < 2) return 0;
  uint64_t bytes = 0;
  uint64_t last = 0;
  for (const raft::Message& batch : batches) {
    for (const raft::Entry& entry : batch.entries) {
      bytes += last;
      last = raft::wire::EncodedSize(entry);
    }
  }
  return bytes;
}

std::optional<raft::Term> DrivenMember::DurableTermAt(raft::Index index) const {
  if (index == disk_.durable_index()) return disk_.durable_term();
  const auto term = disk_.durable().TermAt(index);
  if (!term) return std::nullopt;
  return *term;
}

raft::EntryId DrivenMember::LastEntry() const {
  return driver().node().core().log().LastEntryId();
}

raft::EntryId DrivenMember::LogEnd() const {
  if (up()) return LastEntry();
  const raft::Index last = disk_.durable_index();
  return {.term = DurableTermAt(last).value_or(0), .index = last};
}

std::optional<raft::Term> DrivenMember::TermAt(raft::Index index) const {
  const auto term = driver().node().core().log().TermAt(index);
  if (!term) return std::nullopt;
  return *term;
}

void DrivenMember::Entries(raft::Index low, raft::Index high,
                      raft::EntryList& entries) const {
  // With threads, what is on files may not be in memory, and is not to be read
  // for those who only look.
  const raft::Index end = std::min(high, UnstableFrom());
  const bool reads_back = threaded_ || (disk_.on_files() && setup_.threads != 0);
  if (reads_back && low < end && !AwaitsRestore()) {
    if (!disk_.seen().Entries(low, end, raft::kUnlimited, entries)) return;
    low = end;
  }
  if (low >= high) return;
  (void)driver().node().core().log().Slice(low, high, raft::kUnlimited,
                                           entries);
}

raft::Index DrivenMember::UnstableFrom() const {
  return driver().node().core().log().unstable().offset();
}

std::string DrivenMember::Describe() const {
  if (!up()) return fmt::format("{}: down", id_);
  const invariants::NodeView view = View();
  const bool voter = configuration().voters.Contains(id_);
  return fmt::format(
      "{}: {} ({}) Term:{} Lead:{} Vote:{} Commit:{} Applied:{} Log:[{},{}] {}",
      id_, raft::Name(view.role), voter ? "Voter" : "Non-Voter", view.term,
      view.lead, view.vote, view.commit, view.applied, view.first_index,
      view.last_index, raft::Describe(configuration()));
}

}  // namespace harness
