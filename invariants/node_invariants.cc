#include "invariants/node_invariants.h"

#include <algorithm>
#include <array>
#include <vector>

#include "invariants/checks.h"

namespace invariants {
namespace {

constexpr auto kNodeInvariants = std::to_array<Invariant>({
    {"calls_end_once",
     "Every call on a node ends exactly once, by its deadline or when the node "
     "stops. Unless it is idempotent, it is forwarded and committed at most "
     "once. An entry completes at most one call, which began before it. A "
     "refused call has no effect.",
     nullptr, 0, Topic::kClients, Level::kBlackBox},
    {"refusals_have_a_cause",
     "A call or a snapshot fails only for a cause that the simulator has "
     "injected or seen. A node refuses a message for a limit, or drops entries "
     "that it is to keep, only if that limit is reached.",
     nullptr, 0, Topic::kClients, Level::kBlackBox},
    {"costs_have_a_cause",
     "A change of term, a wait, a lost message or connection, and a snapshot "
     "for a member each have a cause that the simulator has injected or seen.",
     nullptr, 0, Topic::kClients, Level::kBlackBox},
    {"failures_stop_the_node",
     "A node whose disk or state machine has failed calls on_failure once and "
     "does nothing more. Stop reports a failed write. No error that "
     "affects the disk is ignored, and a node that cannot read a file for a "
     "follower stops.",
     nullptr, 0, Topic::kDurability, Level::kBlackBox},
    {"lost_members_stop",
     "A member that receives evidence of its lost data stops, and does not "
     "start again. A member knows the directory ids that its applied log has "
     "published, and refuses a peer with another one.",
     nullptr, 0, Topic::kDurability, Level::kBlackBox},
    {"repaired_members_abstain",
     "A repaired member starts in a term above all that it had stored. It "
     "supports no candidate, itself included, whose log ends in an earlier "
     "term.",
     nullptr, 0, Topic::kDurability, Level::kBlackBox},
    {"repairs_need_a_quorum",
     "A damaged member with a term bound and a published id is repaired if, "
     "and only if, the other voters of the membership that it had durably "
     "applied are a quorum.",
     nullptr, 0, Topic::kDurability, Level::kBlackBox},
    {"changes_keep_a_quorum",
     "Unless its caller has waived that, a leader appends a membership change "
     "only after each promoted learner and a quorum of the new voters have "
     "responded since the request, and have acknowledged all that was "
     "committed then. A change that gives up a healthy voter leaves a healthy "
     "quorum.",
     nullptr, 0, Topic::kMembership, Level::kBlackBox},
    {"foreign_peers_are_refused",
     "A node accepts no message from a member of another cluster.", nullptr, 0,
     Topic::kMembership, Level::kBlackBox},
    {"snapshots_match_the_log",
     "A restored snapshot has the data that a state machine wrote at its "
     "index, and the membership at that index.",
     nullptr, 0, Topic::kApplying, Level::kBlackBox},
    {"threading_contract",
     "Each function of a state machine and each callback runs on its "
     "documented thread. Accepts runs only while the apply thread is idle.",
     nullptr, 0, Topic::kApplying, Level::kBlackBox},
    {"replicas_match_reference",
     "Every command and query returns the same on each replica as on a "
     "reference instance that applies each committed command once and never "
     "restarts. After a crash, a state on disk matches the index that it "
     "reports, and has all that it has flushed.",
     nullptr, 0, Topic::kApplying, Level::kBlackBox},
    {"workload_check",
     "The workload's own check holds after every Apply and Restore.", nullptr,
     0, Topic::kApplying, Level::kBlackBox},
    {"user_property",
     "Each Always of a workload or a scenario holds after every action.",
     nullptr, 0, Topic::kApplying, Level::kBlackBox},
    {"no_machine_failure",
     "Without an injected fault, a state machine neither throws nor returns an "
     "error, and a snapshot writes the same bytes each time.",
     nullptr, 0, Topic::kApplying, Level::kBlackBox},
});

}  // namespace

std::span<const Invariant> NodeInvariants() { return kNodeInvariants; }

std::string_view WhyNotForNode(std::string_view name) {
  if (name != "state_machines_agree") return {};
  return "A StateMachine need not have a digest. replicas_match_reference "
         "compares its results instead.";
}

std::span<const Invariant* const> CauseInvariants() {
  static const std::vector<const Invariant*> rows = [] {
    std::vector<const Invariant*> found;
    for (const auto check :
         {LeasesAreHonoured, AcknowledgesItsCommit, StragglersAreTold,
          TransfersAreAskedFor, MessagesAreAddressed, TransfersFollowTheLog,
          ReadsAreConfirmed, HeartbeatsAreRegular}) {
      found.push_back(&*std::ranges::find(All(), check, &Invariant::check));
    }
    return found;
  }();
  return rows;
}

}  // namespace invariants
