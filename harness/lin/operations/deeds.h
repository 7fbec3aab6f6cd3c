// Deeds: what a transaction did, as `[[:r :x 1] [:append :y 2]]` tells it.
#pragma once

#include <vector>

#include "harness/lin/calls/calls.h"
#include "invariants/linearizability/transaction.h"

namespace harness {

// Of a transaction what it did, and of a read, write or append alone that. Of
// one that is ok reads have their results, of others nobody knows them. An
// error's text is one line without a place.
raft::Result<void> ReadDeeds(CallLog& log, Function function, const Call& call,
                             std::vector<lin::Deed>& deeds);

// Whether a transaction appends something: then keys hold lists.
bool HaveAppends(CallLog& log);

// Makes transactions of all reads and writes if the first read asks as one does,
// `[[:r :x nil]]`, with a key before that or without. True if so.
bool MakeTransactions(CallLog& log);

// Makes a plain read, write or append of each transaction that is one alone, if
// there are some and all of them are. True if so.
bool MakePlain(CallLog& log);

}  // namespace harness
