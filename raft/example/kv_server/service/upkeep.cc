#include "raft/example/kv_server/service/upkeep.h"

#include <algorithm>
#include <utility>

#include "raft/example/kv_server/store/exchange.h"
#include "raft/transport/peer_identity.h"

namespace kv {

static_assert(raft::kPeerVersion >= kMemberSettingsVersion);

raft::Done Upkeep::Occupy(std::atomic<bool>& busy) {
  if (busy.exchange(true)) return nullptr;
  return [&busy](raft::Answer&&) { busy = false; };
}

void Upkeep::Look(const Report& report, const std::string& client_url) {
  const raft::NodeId leader = report.status.soft_state.lead;
  const auto self = report.members.there.find(id_);
  if (leader == raft::kNone || self == report.members.there.end()) return;
  if (leader == id_) {
    if (DueFormats().version > summary_.format_version()) {
      if (auto done = Occupy(beginning_formats_)) BeginFormats(std::move(done));
    }
    PromoteLearners(report);
  }
  AnnounceQuota(report, self->second);
  if (self->second.clients == client_url) return;
  if (auto done = Occupy(announcing_url_)) {
    node_.Propose(raft::Payload(EncodeAnnouncement({id_, client_url})),
                  patience_ticks_, std::move(done));
  }
}

FormatNotice Upkeep::DueFormats() const {
  FormatNotice notice = {.version = kMemberSettingsVersion};
  for (const auto& [id, version] : node_.GetIdentity().versions) {
    if (version < kMemberSettingsVersion)
      notice.version = kSessionChecksVersion;
    notice.members.insert(id);
  }
  return notice;
}

void Upkeep::BeginFormats(raft::Done done) {
  node_.ProposeIdempotent(raft::Payload(EncodeNotice(DueFormats())),
                          patience_ticks_, std::move(done));
}

// Until snapshots keep the quotas, a new leader may have lost them. So may any
// member at the moment when that begins.
void Upkeep::AnnounceQuota(const Report& report, const Member& self) {
  const raft::Term term = summary_.format_version() < kMemberSettingsVersion
                              ? report.status.hard_state.term
                              : 0;
  if (self.quota == quota_ && (quota_ == Quota() || quota_term_ == term))
    return;
  raft::Done done = Occupy(announcing_quota_);
  if (done == nullptr) return;
  node_.Propose(raft::Payload(EncodeNotice(QuotaNotice{id_, quota_})),
                patience_ticks_,
                [this, term, done = std::move(done)](raft::Answer&& answer) {
                  if (answer.outcome == raft::Outcome::kApplied)
                    quota_term_ = term;
                  done(std::move(answer));
                });
}

// The node checks the learner too, but refuses other changes meanwhile.
void Upkeep::PromoteLearners(const Report& report) {
  const raft::Index commit =
      std::exchange(last_commit_, report.status.hard_state.commit);
  for (const raft::http::PeerStatus& peer : report.peers) {
    const auto member = report.members.there.find(peer.id);
    const raft::Progress* const progress = report.status.progress.Find(peer.id);
    if (member == report.members.there.end() ||
        !member->second.awaits_promotion || !peer.heard ||
        progress == nullptr || !progress->is_learner ||
        !progress->recent_active || progress->match < commit) {
      continue;
    }
    raft::ConfChangeV2 change;
    change.changes.push_back({raft::ConfChangeType::kAddNode, peer.id});
    if (auto done = Occupy(promoting_))
      node_.Change(std::move(change), patience_ticks_, std::move(done));
  }
}

std::string Upkeep::VersionAdvice() const {
  for (const auto& [id, version] : node_.GetIdentity().versions) {
    if (version != 0 && version < summary_.format_version())
      return UpgradeAdvice(id);
  }
  return {};
}

}  // namespace kv
