// Recognizes unread fields that may change what an update does, such as
// `mode=NX` or `ttl=5`.
#pragma once

#include <string_view>

#include "harness/lin/calls/field_ledger.h"

namespace harness {

// Notes an unread value of a field, on an update or on a read. Returns whether
// it is the first one that makes IsModifier possible.
bool NoteModifier(std::string_view value, bool is_update, FieldUse& use);

// Judges all those values. `has_reads`: the history has completed reads.
bool IsModifier(const FieldUse& use, bool has_reads);

}  // namespace harness
