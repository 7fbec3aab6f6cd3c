// KeyLists: compares the lists of keys with the clients' history.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "harness/backends/server/call.h"
#include "harness/backends/server/checks/http_history.h"
#include "harness/backends/server/run.h"

namespace harness::server_sim {

// Of all pairs in the store.
struct StoreSize {
  uint64_t keys = 0;
  uint64_t bytes = 0;  // Of the keys and the values.
};

// A list counts as a read of each key up to kConditionalKey that its page
// covers.
class KeyLists {
 public:
  using Reads = std::map<uint64_t, size_t>;  // The operations, by key.

  // The references outlive it.
  KeyLists(Run& run, HttpHistory& history) : run_(run), history_(history) {}

  // REQUIRES for all three: `call` is a kListKeys.
  static std::string TargetOf(const Call& call);
  Reads Begin(const Call& call);
  // `json` is the body of a response with status 200, which has read at
  // `index`.
  void Check(const Call& call, const Reads& reads, raft::Index index,
             std::string_view json);

  // Nothing unless a list has had the whole store at `index`.
  std::optional<StoreSize> SizeAt(raft::Index index) const;

 private:
  Run& run_;
  HttpHistory& history_;
  std::map<raft::Index, StoreSize> sizes_;
};

}  // namespace harness::server_sim
