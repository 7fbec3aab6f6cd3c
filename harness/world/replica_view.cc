// What can be seen of a replica; what it does is in replica.cc.
#include <fmt/format.h>

#include <algorithm>

#include "harness/world/replica.h"
#include "raft/base/inlining.h"
#include "raft/describe/describe.h"
#include "raft/tracker/tracker.h"
#include "raft/wire/encoded_size.h"

namespace harness {

raft::Config Replica::ConfigOf(raft::Index applied) const {
  const auto flag = [this](uint64_t mask) { return mask >> (id_ - 1) & 1; };
  raft::Config config;
  config.id = id_;
  config.election_tick = setup_.election_tick;
  config.heartbeat_tick = setup_.heartbeat_tick;
  config.applied = applied;
  config.async_storage_writes =
      setup_.drive >= static_cast<uint64_t>(Drive::kAsync);
  config.max_size_per_message = setup_.max_size_per_message;
  config.max_committed_size_per_ready = setup_.max_committed_size;
  config.max_uncommitted_entries_size = setup_.max_uncommitted_size;
  config.max_inflight_messages = setup_.max_inflight;
  config.max_inflight_bytes = setup_.max_inflight_bytes;
  config.check_quorum = flag(setup_.check_quorum);
  config.pre_vote = flag(setup_.pre_vote);
  config.lease_margin = setup_.lease_margin;
  config.read_only_option = setup_.lease_reads != 0
                                ? raft::ReadOnlyOption::kLeaseBased
                                : raft::ReadOnlyOption::kSafe;
  config.disable_proposal_forwarding = flag(setup_.no_proposal_forwarding);
  config.disable_conf_change_validation =
      flag(setup_.disable_conf_change_validation);
  config.batch_appends = flag(setup_.batch_appends);
  config.merge_acknowledgements = flag(setup_.merge_acknowledgements);
  config.step_down_on_removal = flag(setup_.step_down_on_removal);
  config.jitter_seed = setup_.jitter_seed;
  config.jitter = setup_.jitter != 0 ? raft::HashJitter : raft::NoJitter;
  return config;
}

bool Replica::leads() const {
  return up() && driver_->node().core().role() == raft::Role::kLeader;
}

const raft::Configuration& Replica::configuration() const {
  return driver_->node().core().tracker().configuration();
}

invariants::NodeView Replica::View() const {
  if (!up()) return {};
  const raft::Raft& core = driver_->node().core();
  return {.up = true,
          .term = core.term(),
          .vote = core.vote(),
          .role = core.role(),
          .lead = core.lead(),
          .commit = core.log().committed(),
          .applied = driver_->applied(),
          .noted = core.log().applied(),
          .first_index = core.log().FirstIndex(),
          .last_index = core.log().LastIndex(),
          .transferee = core.lead_transferee(),
          .election_elapsed = core.election_elapsed()};
}

uint64_t Replica::TicksToTimeout() const {
  if (!up()) return 0;
  const raft::Raft& core = driver_->node().core();
  const uint64_t timeout = core.role() == raft::Role::kLeader
                               ? setup_.election_tick
                               : core.drawn_election_timeout();
  return timeout > core.election_elapsed() ? timeout - core.election_elapsed()
                                           : 1;
}

uint64_t Replica::TicksToBeat() const {
  if (!leads()) return 0;
  const raft::Raft& core = driver_->node().core();
  return setup_.heartbeat_tick > core.heartbeat_elapsed()
             ? setup_.heartbeat_tick - core.heartbeat_elapsed()
             : 1;
}

bool Replica::IsShownTruly() const {
  if (!up()) return work_ == 0;
  return work_ == FindWork() && *shown_membership_ == membership();
}

int Replica::FindWork() const {
  return (driver_->CanTake() ? kTake : 0) | (driver_->CanSync() ? kSync : 0) |
         (driver_->CanHear() ? kHear : 0) |
         (driver_->CanFinishApplying() || driver_->CanApply() ? kApply : 0);
}

RAFT_INLINE void Replica::Remember(const invariants::Step& step,
                                   const invariants::Ghost& ghost) {
  invariants::Remember(step, ghost, memory_);
  if (step.membership == nullptr) return;
  shown_membership_ = std::make_shared<raft::ConfState>(*step.membership);
}

invariants::DurableView Replica::Durable() const {
  const raft::MemoryStorage& disk = disk_.durable();
  return {.term = disk.hard_state().term,
          .vote = disk.hard_state().vote,
          .last_index = disk_.durable_index(),
          .last_term = disk_.durable_term().value(),
          .snapshot_index = disk.snapshot_index()};
}

invariants::Limits Replica::FindLimits() const {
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

void Replica::Peers(std::vector<invariants::PeerView>& peers) const {
  if (!leads()) return peers.clear();
  const raft::ProgressMap& all = driver_->node().core().tracker().progress();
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

bool Replica::AwaitsSnapshot(raft::NodeId peer) const {
  if (!leads()) return false;
  const raft::Progress* progress =
      driver_->node().core().tracker().progress().Find(peer);
  return progress != nullptr &&
         progress->state == raft::ProgressState::kSnapshot;
}

bool Replica::HoldsLease() const {
  return leads() && driver_->node().core().HoldsLease();
}

bool Replica::Promises() const {
  return !up() || memory_.promise > 0;
}

bool Replica::TellsOldLeader(raft::NodeId leader, raft::Term term) const {
  const raft::Raft& core = driver_->node().core();
  const raft::Config& config = core.config();
  const raft::JointVoters& voters = configuration().voters;
  const bool led = leads() || memory_.hears_leader;
  const bool long_ago = !led && core.term() >= term + 3;
  return config.check_quorum || config.pre_vote || !voters.Contains(id_) ||
         !voters.Contains(leader) || long_ago;
}

raft::Index Replica::AcceptedSnapshot() const {
  const raft::SnapshotPtr& snapshot =
      driver_->node().core().log().unstable().snapshot();
  return snapshot == nullptr ? 0 : snapshot->index;
}

bool Replica::CountsVoteOf(raft::NodeId voter) const {
  return driver_->node().core().tracker().VoteOf(voter) == true;
}

std::optional<raft::ConfState> Replica::NodeMembership() const {
  if (AwaitsRestore()) return std::nullopt;
  return raft::ToConfState(configuration());
}

raft::ConfState Replica::SnapshotMembership() const {
  return (*disk_.storage().Snapshot())->conf_state;
}

uint64_t Replica::UnappliedChanges() const {
  return ChangesIn(driver_->applied() + 1,
                   driver_->node().core().log().LastIndex() + 1);
}

uint64_t Replica::ChangesIn(raft::Index low, raft::Index high) const {
  raft::EntryList entries;
  Entries(low, high, entries);
  return static_cast<uint64_t>(
      std::count_if(entries.begin(), entries.end(), [](const auto& entry) {
        return entry.type != raft::EntryType::kNormal;
      }));
}

uint64_t Replica::ApplyingBytes() const {
  const std::vector<raft::Message>& batches = driver_->applying();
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

std::optional<raft::Term> Replica::DurableTermAt(raft::Index index) const {
  if (index == disk_.durable_index()) return disk_.durable_term();
  const auto term = disk_.durable().TermAt(index);
  if (!term) return std::nullopt;
  return *term;
}

uint64_t Replica::StateHash() const {
  raft::Fingerprint fingerprint;
  store_.AddTo(fingerprint);
  fingerprint.Add(last_change_);
  if (sessions_) sessions_->AddTo(fingerprint);
  return fingerprint.Get() | 1;
}

raft::EntryId Replica::LastEntry() const {
  return driver_->node().core().log().LastEntryId();
}

raft::EntryId Replica::LogEnd() const {
  if (up()) return LastEntry();
  const raft::Index last = disk_.durable_index();
  return {.term = DurableTermAt(last).value_or(0), .index = last};
}

std::optional<raft::Term> Replica::TermAt(raft::Index index) const {
  const auto term = driver_->node().core().log().TermAt(index);
  if (!term) return std::nullopt;
  return *term;
}

void Replica::Entries(raft::Index low, raft::Index high,
                      raft::EntryList& entries) const {
  // With threads, what is on files may not be in memory, and is not to be read
  // for those who only look.
  const raft::Index end = std::min(high, UnstableFrom());
  if (disk_.on_files() && HasThreads() && low < end && !AwaitsRestore()) {
    if (!disk_.seen().Entries(low, end, raft::kUnlimited, entries)) return;
    low = end;
  }
  if (low >= high) return;
  (void)driver_->node().core().log().Slice(low, high, raft::kUnlimited,
                                           entries);
}

raft::Index Replica::UnstableFrom() const {
  return driver_->node().core().log().unstable().offset();
}

void Replica::AddTo(raft::Fingerprint& fingerprint) const {
  fingerprint.AddId(id_);
  fingerprint.Add(uint64_t{up()} | uint64_t{broken()} << 1 |
                  uint64_t{disk_.failing()} << 2);
  disk_.AddTo(fingerprint);
  store_.AddTo(fingerprint);
  fingerprint.Add(last_change_);
  if (sessions_) sessions_->AddTo(fingerprint);
  memory_.AddTo(fingerprint);
  if (driver_) driver_->AddTo(fingerprint);
  for (const HandedOut::Batch& batch : handed_out_.batches) {
    fingerprint.Add(batch.entries.size());
  }
}

std::string Replica::Describe() const {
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
