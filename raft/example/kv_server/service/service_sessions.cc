// Sessions while a member may run a release without the SessionHorizon.
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "raft/example/kv_server/service/responses.h"
#include "raft/example/kv_server/service/service.h"
#include "raft/example/kv_server/store/session_horizon.h"
#include "raft/transport/peer_identity.h"

namespace kv {

static_assert(raft::kPeerVersion >= kSessionChecksVersion);

void Service::ProposeUpgrade() {
  if (options_.compatible || options_.summary->checks_sessions() ||
      node_.GetGlance().soft_state.lead != options_.id) {
    return;
  }
  std::set<raft::NodeId> upgraded;
  for (const auto& [id, version] : node_.GetIdentity().versions) {
    if (version < kSessionChecksVersion) return;
    upgraded.insert(id);
  }
  if (upgrading_.exchange(true)) return;
  node_.Propose(raft::Payload(EncodeUpgrade(upgraded)), options_.patience_ticks,
                [this](raft::Answer&&) { upgrading_ = false; });
}

// The log cannot carry the check yet, so this member makes it after a
// linearizable read. It responds to a known retry without an entry, because
// the session could be evicted before that entry is applied.
void Service::CheckSessionThenWrite(Call call, AnswerPtr answer) {
  const Command session = {.client = call.command.client,
                           .sequence = call.command.sequence,
                           .since = call.command.since};
  node_.Read(EncodeQuestion(
                 {.kind = Question::Kind::kSession, .text = Encode(session)}),
             options_.patience_ticks,
             [this, call = std::move(call),
              answer = std::move(answer)](raft::Answer&& came) mutable {
               if (came.outcome != raft::Outcome::kApplied) {
                 ++counters_.proposals_failed;
                 return answer->Send(FailureOf(came));
               }
               std::optional<uint64_t>& since = call.command.since;
               if (since != kNoPosition && since > came.place.index) {
                 came.value =
                     EncodeSessionRefusal(SessionRefusal::kFuturePosition);
               }
               if (!came.value.empty())
                 return answer->Send(ResponseTo(call, came));
               if (!options_.summary->checks_sessions()) since.reset();
               WriteWithinQuota(std::move(call), std::move(answer));
             });
}

std::string Service::VersionAdvice() const {
  if (!options_.summary->checks_sessions()) return {};
  for (const auto& [id, version] : node_.GetIdentity().versions) {
    if (version != 0 && version < kSessionChecksVersion) {
      return UpgradeAdvice(id);
    }
  }
  return {};
}

}  // namespace kv
