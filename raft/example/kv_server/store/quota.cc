#include "raft/example/kv_server/store/quota.h"

#include <algorithm>

namespace kv {
namespace {

constexpr uint64_t kJsonEscapeBytes = 6;  // \u0000
// Two lengths of up to 9 bytes, or JSON's quotes, colon and comma.
constexpr uint64_t kPairOverheadBytes = 18;

uint64_t JsonBytes(std::string_view text) {
  uint64_t bytes = text.size();
  for (const char c : text) {
    if (c == '"' || c == '\\') ++bytes;
    if (static_cast<uint8_t>(c) < ' ') bytes += kJsonEscapeBytes - 1;
  }
  return bytes;
}

}  // namespace

uint64_t PairBytes(std::string_view key, std::string_view value,
                   bool compatible) {
  return kPairOverheadBytes + (compatible ? JsonBytes(key) + JsonBytes(value)
                                          : key.size() + value.size());
}

// A snapshot and a backup in progress can each keep an overwritten version of
// every value. raftexample's snapshots are also encoded and sent as a whole.
Quota QuotaForMemory(uint64_t memory_bytes, bool compatible) {
  // The 256 MiB of docs/size-limits.md, and the stacks of the threads.
  constexpr uint64_t kReservedBytes = 384 << 20;
  // A slot in the map, and the headers of two allocations.
  constexpr uint64_t kKeyMemoryBytes = 96;
  // A process below the reserve still serves a small store.
  constexpr uint64_t kSmallestShare = 16;
  const uint64_t copies = compatible ? 5 : 3;
  const uint64_t usable = memory_bytes - std::min(memory_bytes, kReservedBytes);
  return {.bytes = std::max(usable / copies, memory_bytes / kSmallestShare),
          .bytes_per_key = kKeyMemoryBytes};
}

uint64_t EffectiveQuota(const Quota& quota, uint64_t keys,
                        const raft::LogLoad& load) {
  const uint64_t bytes =
      quota.bytes - std::min(quota.bytes - 1, keys * quota.bytes_per_key);
  return load.large_snapshots ? bytes : std::min(bytes, kQuotaBytesMax);
}

bool IsDelete(Command::Kind kind) {
  return kind == Command::Kind::kDelete || kind == Command::Kind::kDeleteEqual;
}

uint64_t PairBytesAfter(uint64_t pair_bytes, const raft::LogLoad& load,
                        uint64_t command_bytes, bool compatible) {
  return pair_bytes + kPairOverheadBytes +
         (load.unapplied_bytes + command_bytes) *
             (compatible ? kJsonEscapeBytes : 1);
}

}  // namespace kv
