// Interprets the results that events and operation records carry, and refuses a
// history in which one stays unread (docs/history-formats.md).
//
// Errors are kBadBytes with file, line, cause, and the option that resolves it.
#pragma once

#include <set>
#include <string_view>

#include "harness/lin/calls/calls.h"
#include "harness/lin/operations/initial.h"
#include "harness/lin/rules.h"
#include "invariants/linearizability/model.h"

namespace harness {

// Decides which field has the values that were read, and takes words such as
// `timeout` in their place as outcomes.
raft::Result<void> ResolveReads(CallLog& log, const Rules& rules,
                                const Initial& initial);

// Erases an argument from `words`, and the values in it if it is that of a cas
// or a transaction.
void EraseWritten(lin::Values& values, lin::Value written,
                  std::set<lin::Value>& words);

// Returns whether writes have versions.
raft::Result<bool> ResolveVersions(CallLog& log);

// Afterwards a completed update has a result only if the model checks it.
// Returns the model, which is extended-kv if deletes report a missing key.
raft::Result<const lin::Model*> ResolveUpdates(CallLog& log,
                                               const lin::Model& model,
                                               const Rules& rules);

// Lists the unread fields and the suspects among them, and settles each
// FieldUse::refusal.
void JudgeUnreadFields(CallLog& log);

// Applies --strict, and checks that the fields of --ok-if exist.
raft::Result<void> CheckOptions(CallLog& log, const Rules& rules);

// Redis answers a SET NX with OK or nil, and Go leaves out a false flag. Others
// leave the result out after a timeout. `what` is missing from the call.
raft::Result<void> ResolveMissing(const CallLog& log, const Rules& rules,
                                  std::string_view what, Call& call);

// Gives an outcome to the calls that lack a success flag of their function.
raft::Result<void> ResolveFlags(CallLog& log, const Rules& rules);

}  // namespace harness
