// Store: a key-value state machine with client sessions.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/base/fingerprint.h"
#include "raft/base/payload.h"
#include "raft/example/kv/bytes.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv/sessions.h"
#include "raft/example/kv/shared_map.h"

namespace kv {

// A value: copies are independent, share the bytes of their values and are cheap
// also of a large store. Applying the same commands in the same order gives
// equal stores, equal outcomes and equal snapshots. One store is used from one
// thread at a time; copies may be used from different threads.
class Store {
 public:
  // Remembers the last command of the last `clients_kept` clients (and of some
  // others): what an older client sends again may take effect again. All nodes
  // must have the same number.
  explicit Store(size_t clients_kept = Sessions::kUnbounded,
                 SessionValues values = SessionValues::kKept)
      : sessions_(clients_kept, values) {}

  // Applies a command, unless its client has a later one applied already; a
  // repetition of the last one changes nothing and has the same outcome, but no
  // value with SessionValues::kDropped. One with the sequence 0 is applied each
  // time, and not remembered.
  Outcome Apply(const Command& command);
  // The value under `key`; nothing if there is no such key.
  std::optional<raft::Payload> Get(std::string_view key) const;

  // Calls `each` with the keys that begin with `prefix` and their values, in
  // order, from the key `first` on, until it returns false.
  template <typename Each>
  void ForEachWith(std::string_view prefix, const Each& each,
                   std::string_view first = {}) const {
    pairs_.ForEachFrom(std::max(prefix, first), [&](const Pair& pair) {
      return pair.key.starts_with(prefix) && each(pair.key, pair.value);
    });
  }
  size_t size() const { return pairs_.size(); }

  // The sequence of the last command of a client; 0 if it had none.
  uint64_t LastOf(uint64_t client) const;
  const Sessions& sessions() const { return sessions_; }

  // All of it, sessions included: equal stores and no others have equal bytes.
  raft::Payload Snapshot() const;
  // Hands the same bytes to `put`, a pair or a session at a time.
  void WriteTo(const Sink& put) const;
  // The reverse, for a store that keeps as many clients. kBadBytes, saying what
  // is wrong, for anything else.
  static raft::Result<Store> Restore(std::string_view snapshot,
                                     size_t clients_kept = Sessions::kUnbounded);
  // The same for all that `reader` has left.
  static raft::Result<Store> Restore(Reader& reader, size_t clients_kept,
                                     SessionValues values = SessionValues::kKept);

  // Adds all of it, sessions included.
  void AddTo(raft::Fingerprint& fingerprint) const;
  friend bool operator==(const Store&, const Store&) = default;

 private:
  struct Pair {
    std::string key;
    raft::Payload value;
    friend bool operator==(const Pair&, const Pair&) = default;
  };

  Outcome Execute(const Command& command);

  SharedMap<Pair, &Pair::key> pairs_;
  Sessions sessions_;
};

}  // namespace kv
