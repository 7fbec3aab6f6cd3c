#include "raft/cluster/node/identity_keeper.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "raft/cluster/node/identity/cluster_mismatch.h"

namespace raft {
namespace {

// Any process that reaches the peer port can add to these two lists.
constexpr size_t kRefusalsMax = 8;
constexpr size_t kPeersMax = 256;

bool IsFromLeader(const Message& message) {
  return message.type == MessageType::kApp ||
         message.type == MessageType::kHeartbeat ||
         message.type == MessageType::kSnap;
}

Result<IdentityRecord> StoredIdentity(const NodeOptions& options,
                                      const std::string& stored,
                                      uint64_t directory) {
  Result<IdentityRecord> record = DecodeIdentityRecord(stored);
  if (!record) {
    return Fail(
        ErrorCode::kBadBytes,
        fmt::format("the file 'identity' in the snapshot directory of member "
                    "{} cannot be read: {}",
                    options.config.id, record.error().Text()));
  }
  if (!record->stop_reason.empty()) {
    return Fail(ErrorCode::kBadState, record->stop_reason);
  }
  if (record->directory == 0) record->directory = directory;  // Of a copy.
  // A copy of a log that was first started without joining can still join.
  if (options.identity == IdentityMode::kDerivedClusterId &&
      options.founders.empty() && !record->cluster &&
      !record->registry.directories.contains(options.config.id)) {
    record->joining = true;
  }
  return record;
}

}  // namespace

Result<IdentityRecord> InitialIdentity(const NodeOptions& options,
                                       const std::optional<std::string>& stored,
                                       bool fresh_log, uint64_t directory) {
  if (stored && !stored->empty())
    return StoredIdentity(options, *stored, directory);
  IdentityRecord record;
  record.directory = directory;
  if (options.identity == IdentityMode::kOff) return record;
  const bool derives = options.identity == IdentityMode::kDerivedClusterId;
  if (options.founders.empty()) {
    record.joining = derives;
  } else if (stored || fresh_log) {
    record.founders = HashOfFounders(
        options.founders, options.identity != IdentityMode::kExplicitClusterId);
    if (derives) record.cluster = record.founders;
  }
  return record;
}

IdentityKeeper::IdentityKeeper(NodeId self, IdentityRecord record,
                               uint64_t refusal_ticks)
    : self_(self), refusal_ticks_(refusal_ticks), record_(std::move(record)) {}

Result<void> IdentityKeeper::Enable(uint64_t cluster, bool is_explicit) {
  const std::lock_guard lock(mutex_);
  transport_cluster_ = cluster;
  if (!is_explicit || ClusterId() == cluster) return {};
  return Fail(ErrorCode::kBadConfig,
              fmt::format("this data directory was created without an explicit "
                          "cluster id and has the id {:#x}: start without one",
                          ClusterId()));
}

void IdentityKeeper::SetUnused(bool unused) {
  const std::lock_guard lock(mutex_);
  unused_ = unused && record_.term_floor == 0;
}

uint64_t IdentityKeeper::ClusterId() const {
  return record_.cluster.value_or(transport_cluster_.value_or(0));
}

IdentityKeeper::Contact IdentityKeeper::ContactOf(NodeId id) const {
  if (id == self_) return {kPeerVersion, record_.directory, true};
  const auto peer = peers_.find(id);
  return peer == peers_.end() ? Contact() : peer->second;
}

Index IdentityKeeper::PublishedAt() const {
  const auto& directories = record_.registry.directories;
  const auto own = directories.find(self_);
  if (own == directories.end() || own->second.id != record_.directory) return 0;
  return own->second.index;
}

PeerIdentity IdentityKeeper::IdentityFor(NodeId to) const {
  const std::lock_guard lock(mutex_);
  return IdentityForLocked(to);
}

PeerIdentity IdentityKeeper::IdentityForLocked(NodeId to) const {
  const auto& directories = record_.registry.directories;
  const auto known = directories.find(to);
  return {
      .from = self_,
      .to = to,
      .version = kPeerVersion,
      .cluster = ClusterId(),
      .joining = record_.joining,
      .founders = record_.founders,
      .history = record_.registry.history,
      .directory = record_.directory,
      .published_at = PublishedAt(),
      .receiver_directory = known == directories.end() ? 0 : known->second.id,
      .recovered = record_.recovered,
      .log = unused_ ? LogUse::kUnused : LogUse::kUsed};
}

// A later publication wins: this member has missed that the id was removed and
// given to a new member.
std::string IdentityKeeper::DirectoryMismatch(const PeerIdentity& peer) const {
  const auto& directories = record_.registry.directories;
  const auto known = directories.find(peer.from);
  if (known == directories.end() || known->second.id == peer.directory ||
      peer.published_at > known->second.index ||
      peer.directory == kCopiedDirectory) {
    return {};
  }
  return fmt::format(
      "it runs on another data directory than before, so it has lost its votes "
      "and acknowledged entries. Remove member {} and add a member with a new "
      "id",
      peer.from);
}

// A wiped founder may derive other ids than its cluster has. That cluster still
// connects to it, which a cluster that it reaches by a wrong address does not.
bool IdentityKeeper::ShowsWipe(const PeerIdentity& peer,
                               bool same_cluster) const {
  return peer.to == self_ && peer.receiver_directory != 0 &&
         peer.receiver_directory != record_.directory && PublishedAt() == 0 &&
         record_.directory != kCopiedDirectory &&
         (same_cluster || (unused_ && !peer.in_response));
}

Result<void> IdentityKeeper::CheckLocked(const PeerIdentity& peer) {
  std::string reason = ClusterMismatch(IdentityForLocked(peer.from), peer);
  if (!reason.empty() && unused_ && members_.contains(peer.from) &&
      IsRecovered(peer)) {
    defer_ticks_ = refusal_ticks_;
  }
  if (ShowsWipe(peer, reason.empty())) {
    StopLocked(fmt::format(
        "member {} knows it by another data directory, so this one is empty or "
        "a replacement",
        peer.from));
  }
  if (!record_.stop_reason.empty()) {
    return Fail(ErrorCode::kBadState, record_.stop_reason);
  }
  if (reason.empty()) reason = DirectoryMismatch(peer);
  if (reason.empty()) {
    if (peer.to == self_ &&
        (peers_.size() < kPeersMax || members_.contains(peer.from))) {
      Contact& contact = peers_[peer.from];
      if (contact.directory != peer.directory) contact.acknowledged = false;
      contact.version = peer.version;
      contact.directory = peer.directory;
    }
    return {};
  }
  reason = fmt::format("peer {} is refused: {}", peer.from, reason);
  if (refusals_.size() < kRefusalsMax || refusals_.contains(reason)) {
    refusals_[reason] = refusal_ticks_;
  }
  return Fail(ErrorCode::kBadState, std::move(reason));
}

Result<void> IdentityKeeper::Check(const PeerIdentity& peer) {
  const std::lock_guard lock(mutex_);
  return CheckLocked(peer);
}

Result<void> IdentityKeeper::Admit(const PeerIdentity& peer,
                                   const Message& message) {
  const std::lock_guard lock(mutex_);
  Result<void> checked = CheckLocked(peer);
  if (!checked || message.to != self_) return checked;
  // An empty member must learn the leader's ids before it stores entries.
  const bool has_no_ids = (record_.joining && peer.joining) ||
                          (unused_ && peer.log == LogUse::kUnused &&
                           record_.founders == 0 && peer.founders == 0);
  if (has_no_ids && IsFromLeader(message)) {
    return Fail(ErrorCode::kUnavailable,
                "the leader's ids date from before it joined: connect again");
  }
  Learn(peer, message);
  return checked;
}

// Only a leader has shown that a quorum shares its ids. The history id comes
// from a committed entry, so a member of a known cluster takes it from anyone.
void IdentityKeeper::Learn(const PeerIdentity& peer, const Message& message) {
  const auto learn = [this](uint64_t& own, uint64_t theirs) {
    if (own != 0 || theirs == 0) return;
    own = theirs;
    unsaved_ = true;
  };
  if (IsFromLeader(message)) {
    if (record_.joining) {
      record_.joining = false;
      record_.cluster = peer.cluster;
      unsaved_ = true;
    }
    if (record_.founders == 0) record_.recovered = peer.recovered;
    learn(record_.founders, peer.founders);
  }
  const auto contact = peers_.find(peer.from);
  if (message.type == MessageType::kAppResp && !message.reject &&
      message.index > 0 && contact != peers_.end()) {
    contact->second.acknowledged = true;
  }
  if (IsFromLeader(message) || !members_.empty()) {
    learn(record_.registry.history, peer.history);
  }
}

Result<void> IdentityKeeper::Apply(const Entry& entry) {
  const Result<IdRegistry> published = DecodeRegistryEntry(entry.data.view());
  if (!published) {
    return Fail(ErrorCode::kBadBytes,
                fmt::format("entry {} cannot be applied: {}", entry.index,
                            published.error().Text()));
  }
  const std::lock_guard lock(mutex_);
  IdRegistry& registry = record_.registry;
  if (entry.index <= registry.index) return {};
  registry.index = entry.index;
  if (registry.history == 0) registry.history = published->history;
  for (const auto& [id, directory] : published->directories) {
    if (!members_.contains(id)) continue;
    registry.directories.insert({id, {directory.id, entry.index}});
  }
  unsaved_ = true;
  return {};
}

void IdentityKeeper::SetMembers(const ConfState& members, Index index) {
  const std::lock_guard lock(mutex_);
  voters_ = {index, members.voters, members.voters_outgoing};
  const std::set<NodeId> before = std::exchange(members_, {});
  for (const IdList* ids :
       {&members.voters, &members.voters_outgoing, &members.learners}) {
    members_.insert(ids->begin(), ids->end());
  }
  for (const NodeId id : before) {
    if (!members_.contains(id)) peers_.erase(id);
  }
  // A voter on data of 0.3.0 that is started as a joiner has nothing to learn.
  // A learner may run on a copy of another member's log, and still has to.
  if (record_.joining && members_.contains(self_) &&
      std::ranges::count(members.learners, self_) == 0) {
    record_.joining = false;
    unsaved_ = true;
  }
  IdRegistry& registry = record_.registry;
  const auto removed = [this](const auto& member) {
    return !members_.contains(member.first);
  };
  if (index > registry.index &&
      std::erase_if(registry.directories, removed) > 0) {
    registry.index = index;
    unsaved_ = true;
  }
}

std::string IdentityKeeper::SnapshotContext() const {
  const std::lock_guard lock(mutex_);
  if (record_.registry.index == 0) return {};
  return EncodeRegistryEntry(record_.registry);
}

void IdentityKeeper::TakeSnapshotContext(std::string_view context) {
  Result<IdRegistry> sent = DecodeRegistryEntry(context);
  const std::lock_guard lock(mutex_);
  IdRegistry& registry = record_.registry;
  if (!sent || sent->index <= registry.index) return;
  if (registry.history != 0) sent->history = registry.history;
  registry = *std::move(sent);
  unsaved_ = true;
}

std::optional<std::string> IdentityKeeper::Proposal(uint64_t history) const {
  const std::lock_guard lock(mutex_);
  if (!transport_cluster_) return std::nullopt;
  const IdRegistry& registry = record_.registry;
  IdRegistry news{.history = registry.history};
  for (const NodeId id : members_) {
    if (registry.directories.contains(id)) continue;
    const Contact contact = ContactOf(id);
    if (contact.acknowledged && contact.directory != 0) {
      news.directories[id].id = contact.directory;
    }
  }
  if (news.directories.empty()) return std::nullopt;
  if (news.history == 0) news.history = history;
  return EncodeRegistryEntry(news);
}

void IdentityKeeper::StopLocked(const std::string& evidence) {
  if (!record_.stop_reason.empty()) return;
  record_.stop_reason = fmt::format(
      "member {0} has lost entries or votes and must not run: {1}. If its own "
      "data directory still exists, start it there. Otherwise remove member "
      "{0}, add a member with a new id, and let it join from a new directory. "
      "Keep this one until the members are compared, because it may have the "
      "only copy of some writes",
      self_, evidence);
  unsaved_ = true;
}

void IdentityKeeper::StopForGood(const std::string& evidence) {
  const std::lock_guard lock(mutex_);
  StopLocked(evidence);
}

std::string IdentityKeeper::StopReason() const {
  const std::lock_guard lock(mutex_);
  return record_.stop_reason;
}

std::optional<std::string> IdentityKeeper::TakeUnsaved() {
  const std::lock_guard lock(mutex_);
  if (!std::exchange(unsaved_, false)) return std::nullopt;
  return EncodeIdentityRecord(record_);
}

void IdentityKeeper::SetPromise(const LeasePromise& promise) {
  const std::lock_guard lock(mutex_);
  unsaved_ |= std::exchange(record_.promise, promise) != promise;
}

bool IdentityKeeper::DefersToRecovery() const {
  const std::lock_guard lock(mutex_);
  return unused_ && defer_ticks_ > 0;
}

void IdentityKeeper::Tick() {
  const std::lock_guard lock(mutex_);
  if (defer_ticks_ > 0) --defer_ticks_;
  for (auto& [reason, ticks] : refusals_) --ticks;
  std::erase_if(refusals_, [](const auto& one) { return one.second == 0; });
}

std::string IdentityKeeper::Refusals() const {
  const std::lock_guard lock(mutex_);
  std::string line;
  for (const auto& [reason, ticks] : refusals_) {
    line += (line.empty() ? "" : "; ") + reason;
  }
  return line;
}

IdentityStatus IdentityKeeper::Status() const {
  const std::lock_guard lock(mutex_);
  std::map<NodeId, uint64_t> versions;
  for (const NodeId id : members_) versions[id] = ContactOf(id).version;
  return {.enabled = transport_cluster_.has_value(),
          .cluster = ClusterId(),
          .directory = record_.directory,
          .registry = record_.registry,
          .versions = std::move(versions)};
}

}  // namespace raft
