// Occasions: what a step must show for an invariant to have anything to say.
// To add one: a bit here, its condition in occasions.cc, and the rows of all.cc
// that wait for it.
#pragma once

#include <cstdint>

#include "invariants/view.h"

namespace invariants {

// A set of those below. They are read off the views of one step: the library
// tells none, and none counts on what held in steps before.
using Occasions = uint32_t;

namespace on {

inline constexpr Occasions kEveryStep = 1 << 0;
// A panic, an impossible message, the end of a settle phase or of a history.
inline constexpr Occasions kVerdict = 1 << 1;
inline constexpr Occasions kLeadersTicks = 1 << 2;  // Time passed on who led.
inline constexpr Occasions kCallAnswered = 1 << 3;

// The node came or went, or has another term, vote or role.
inline constexpr Occasions kStanding = 1 << 4;
// It has another commit index; its disk has another hard state.
inline constexpr Occasions kCommit = 1 << 5;
inline constexpr Occasions kHardState = 1 << 6;
// Its log lost or got entries, or more of it counts as durable.
inline constexpr Occasions kLog = 1 << 7;
// Its state machine moved, or has several batches before it.
inline constexpr Occasions kApplying = 1 << 8;
// It has other peers, or believes another match or snapshot of one.
inline constexpr Occasions kPeers = 1 << 9;

// What it is after the step, changed or not.
inline constexpr Occasions kLeading = 1 << 10;
inline constexpr Occasions kCampaigning = 1 << 11;
inline constexpr Occasions kHoldingLease = 1 << 12;
inline constexpr Occasions kHandingOver = 1 << 13;
inline constexpr Occasions kOwing = 1 << 14;  // An answer, since before it.
// Not so: noted before <= noted <= applied <= commit <= last index.
inline constexpr Occasions kOutOfOrder = 1 << 15;

// It got entries, a snapshot or a heartbeat.
inline constexpr Occasions kGotLeadersWord = 1 << 16;
inline constexpr Occasions kGotAppendAnswer = 1 << 17;
// A request for a vote or a pre-vote, or a vote that counts.
inline constexpr Occasions kGotBallot = 1 << 18;
inline constexpr Occasions kGotOlderTerm = 1 << 19;

inline constexpr Occasions kSentAppend = 1 << 20;
inline constexpr Occasions kSentAppendAnswer = 1 << 21;
inline constexpr Occasions kSentVoteAnswer = 1 << 22;
// A request for a vote or a pre-vote, or the order to make one.
inline constexpr Occasions kSentCampaign = 1 << 23;
inline constexpr Occasions kSentResponse = 1 << 24;  // To any request.
// A forwarded message, or one with an unusual sender or addressee.
inline constexpr Occasions kSentIndirectly = 1 << 25;

inline constexpr Occasions kReads = 1 << 26;      // Step::reads is set.
inline constexpr Occasions kResources = 1 << 27;  // Step::resources is.

}  // namespace on

Occasions OccasionsOf(const Step& step);

}  // namespace invariants
