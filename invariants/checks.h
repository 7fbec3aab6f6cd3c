// Declares the check of every invariant. Each has a source file and a test in
// the folder of its topic, and a row in all.cc.
#pragma once

#include <optional>

#include "invariants/ghost.h"
#include "invariants/view.h"

namespace invariants {

using CheckFunction = std::optional<Violation>(const Step& step,
                                               const Ghost& ghost);

// general/
CheckFunction MessagesAreAddressed;
CheckFunction NoImpossible;
CheckFunction NoPanic;
CheckFunction Progress;

// elections/
CheckFunction CampaignsHaveACause;
CheckFunction ElectedByItsLog;
CheckFunction ElectionSafety;
CheckFunction HeartbeatsAreRegular;
CheckFunction LeadersAreHeard;
CheckFunction LongerLogsGetTime;
CheckFunction OlderTermsChangeNothing;
CheckFunction OneVotePerTerm;
CheckFunction RolesAreClear;
CheckFunction StragglersAreTold;
CheckFunction TermNeverRetreats;
CheckFunction VotesAreForTheLog;

// replication/
CheckFunction AcknowledgesItsCommit;
CheckFunction LeaderAppendOnly;
CheckFunction LeadersAreAnswered;
CheckFunction LimitsAreKept;
CheckFunction LogMatching;
CheckFunction LogsGrowInATerm;
CheckFunction MatchIsAcknowledged;
CheckFunction MatchNeverRetreats;
CheckFunction ProgressIsConsistent;
CheckFunction ResponsesMatchRequests;
CheckFunction SnapshotsGoToActivePeers;

// commitment/
CheckFunction ClaimsAreHeard;
CheckFunction CommitNeverRetreats;
CheckFunction CommitsOwnTerm;
CheckFunction CommitsWhatItMay;
CheckFunction CommitsWhatItWasTold;
CheckFunction CommittedNeverDiffers;
CheckFunction LeaderCompleteness;

// applying/
CheckFunction AppliedContiguous;
CheckFunction AppliedNeverRetreats;
CheckFunction SnapshotsCoverEntries;
CheckFunction StateMachineSafety;
CheckFunction StateMachinesAgree;

// durability/
CheckFunction HardStatesNeverRetreat;
CheckFunction MatchIsDurable;
CheckFunction OlderWritesCountForNothing;
CheckFunction PersistsBeforeSending;
CheckFunction ResourcesAreBounded;
CheckFunction StableIsDurable;

// membership/
CheckFunction CampaignsByItsMembership;
CheckFunction ChangesAreMade;
CheckFunction ChangesAreTaken;
CheckFunction MembershipAgrees;
CheckFunction OneChangeAtATime;
CheckFunction OnlyVotersAreElected;
CheckFunction RemovedLeadersStepDown;

// leases/
CheckFunction LeasesAreExclusive;
CheckFunction LeasesAreHonoured;
CheckFunction LeasesRestOnPromises;
CheckFunction QuorumIsChecked;

// transfer/
CheckFunction TransfersAreAskedFor;
CheckFunction TransfersEnd;
CheckFunction TransfersFollowTheLog;

// clients/
CheckFunction AcknowledgedWritesSurvive;
CheckFunction Linearizable;
CheckFunction ReadsAreConfirmed;
CheckFunction ReadsAreFresh;

}  // namespace invariants
