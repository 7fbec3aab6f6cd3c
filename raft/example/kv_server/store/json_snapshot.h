// The snapshots of etcd's raftexample: a JSON object with all pairs.
#pragma once

#include <cstddef>
#include <string_view>

#include "raft/base/error.h"
#include "raft/example/kv/bytes.h"
#include "raft/example/kv/store.h"

namespace kv {

// Hands the snapshot of `store` to `put`, a pair at a time. kBadBytes, naming a
// key, if what is there is not UTF-8, which JSON cannot hold.
raft::Result<void> WriteJson(const Store& store, const Sink& put);

// The store in such a snapshot. kBadBytes, saying what is wrong, if `text` is
// no JSON object, or holds something else than texts.
raft::Result<Store> ReadJson(std::string_view text, size_t clients_kept);
raft::Result<Store> ReadJson(Source& text, size_t clients_kept);

}  // namespace kv
