// Finds stored keys by any spelling of their names (key_spelling.h).
#pragma once

#include <string>
#include <string_view>

#include "raft/example/kv/store.h"
#include "raft/example/kv_server/store/exchange.h"

namespace kv {

// Returns `spelling` if exactly that key is stored, and otherwise the canonical
// spelling. Log entries depend on this rule, so it must never change.
std::string ResolveKey(const Store& store, std::string_view spelling);

// Returns the response to a question of the kind kValue, kStoredKey or kPairs.
//
// A list has the keys whose decoded names start with the decoded prefix, in the
// order of their stored bytes.
std::string QueryKeys(const Store& store, const Question& question);

}  // namespace kv
