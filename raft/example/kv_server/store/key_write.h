// KeyWrite: the log entry of a write that a Command cannot express.
//
// A Command names its key exactly, so old logs replay to the same state.
// raftexample cannot apply a KeyWrite.
#pragma once

#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv/store.h"
#include "raft/example/kv_server/store/conditions.h"

namespace kv {

// The first byte of the entry. No Command::Kind has these values.
inline constexpr char kKeyPutByte = 0x0e;
inline constexpr char kKeyDeleteByte = 0x0f;

struct KeyWrite {
  Command command = {};
  bool resolves = false;  // The key is a spelling, for ResolveKey.
  Conditions conditions = {};
  friend bool operator==(const KeyWrite&, const KeyWrite&) = default;
};

inline bool IsKeyWrite(std::string_view data) {
  return data.starts_with(kKeyPutByte) || data.starts_with(kKeyDeleteByte);
}
std::string EncodeKeyWrite(const KeyWrite& write);
// The reverse; kBadBytes for anything else.
raft::Result<KeyWrite> DecodeKeyWrite(std::string_view data);

// Returns the command that has the effect of `write` on `store` as it is.
Command CommandFor(KeyWrite write, const Store& store, Digest digest);

// True for deletes and announcements, which need neither quota nor free space.
bool IsAlwaysAdmitted(std::string_view command);

}  // namespace kv
