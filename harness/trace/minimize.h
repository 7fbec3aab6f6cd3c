// Minimize: a shorter trace under which the same thing falls.
#pragma once

#include "harness/trace/minimize/budget.h"
#include "harness/trace/trace.h"

namespace harness {

// Returns a trace with the same signature (trace.h) from which no single
// action can be left out, nor, if it is not very long, any pair of them, and
// whose setup and actions are as plain as they could be made: fewer nodes and
// clients, no unneeded switches, small numbers (see Plainer in setup.h), of
// what a crash may lose the first few things kept instead of others here and
// there. What falls inside the fault atlas is a bug, so that setup stays
// inside. Where leaving something out changes the terms and indexes that later
// messages have, these are named anew. The result is complete, with
// fingerprints. Deterministic; `watch` is called now and then, and ends it
// early by returning false (the result is then valid, and longer). REQUIRES:
// something falls under `trace`. If the calls of a state machine fail without
// their cluster, the result has only those.
Trace Minimize(const Trace& trace, const MinimizeWatch& watch = {});

// The same within a budget, which tells afterwards whether it sufficed. An
// error is the backend's, or kBadConfig if the trace has no violation that
// recurs.
raft::Result<Trace> Minimize(const Trace& trace, minimize::Budget& budget);

// Only tries to remove long stretches (minimize/splice.h), which takes few and
// short replays even if the trace is very long. Errors are those of Minimize.
raft::Result<Trace> Splice(const Trace& trace, minimize::Budget& budget);

}  // namespace harness
