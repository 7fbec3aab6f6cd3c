#include "raft/example/kv_server/store/quota.h"

#include <fmt/format.h>

#include <algorithm>

#include "raft/example/kv_server/store/exchange.h"
#include "raft/example/kv_server/store/key_write.h"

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

uint64_t EffectiveQuota(uint64_t quota_bytes, const raft::LogLoad& load) {
  return load.large_snapshots ? quota_bytes
                              : std::min(quota_bytes, kQuotaBytesMax);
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

raft::Result<void> AdmitCommand(std::string_view command,
                                const raft::LogLoad& load, uint64_t pair_bytes,
                                bool compatible) {
  if (command.empty() || command.front() == kAnnouncementByte ||
      command.front() == kKeyDeleteByte ||
      IsDelete(static_cast<Command::Kind>(command.front()))) {
    return {};
  }
  if (load.low_on_space) {
    return raft::Fail(raft::ErrorCode::kIo,
                      "the disk of this member is nearly full: delete keys or "
                      "free disk space");
  }
  if (!load.large_snapshots && PairBytesAfter(pair_bytes, load, command.size(),
                                              compatible) > kPairBytesMax) {
    return raft::Fail(
        raft::ErrorCode::kIo,
        fmt::format("the store holds {} bytes, and a snapshot of more than {} "
                    "could not be loaded: delete keys",
                    pair_bytes, kPairBytesMax));
  }
  return {};
}

}  // namespace kv
