#include "invariants/server_invariants.h"

#include <array>

namespace invariants {
namespace {

constexpr auto kServerInvariants = std::to_array<Invariant>({
    {"messages_arrive_once",
     "Each delivered message equals one that was sent, and is delivered once. "
     "Forwarded proposals keep their order unless a loss is reported.",
     nullptr, 0, Topic::kClients, Level::kBlackBox},
    {"losses_are_reported",
     "The transport reports the peer of a lost message as unreachable, and "
     "reports the true outcome of each snapshot.",
     nullptr, 0, Topic::kClients, Level::kBlackBox},
    {"connections_are_managed",
     "A silent connection is closed within its time limit, and none is used "
     "again after an unanswered request. No connection outlives Stop.",
     nullptr, 0, Topic::kClients, Level::kBlackBox},
    {"responses_are_valid",
     "A running server responds to every request in time, with a documented "
     "status. A write that got 413, 503 or 507 never takes effect.",
     nullptr, 0, Topic::kClients, Level::kBlackBox},
    {"members_match_requests",
     "An acknowledged membership change has the requested effect and no other. "
     "The list of members matches the committed changes. A member takes itself "
     "for removed only after its removal is committed.",
     nullptr, 0, Topic::kMembership, Level::kBlackBox},
    {"progress_under_load",
     "Under steady load within the premise, catching up, membership changes, "
     "transfers and failover stay within their bounds.",
     nullptr, 0, Topic::kClients, Level::kBlackBox},
    {"stalled_leaders_yield",
     "A leader that cannot replicate to a healthy quorum reports it and steps "
     "down.",
     nullptr, 0, Topic::kClients, Level::kBlackBox},
    {"heartbeats_pass_bulk_data",
     "A value that takes several election timeouts to cross a link delays no "
     "heartbeat, and causes no election.",
     nullptr, 0, Topic::kClients, Level::kBlackBox},
});

}  // namespace

std::span<const Invariant> ServerInvariants() { return kServerInvariants; }

}  // namespace invariants
