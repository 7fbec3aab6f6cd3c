// SessionHorizon: tells a new client from one whose session was evicted, so
// that a late retry is not applied again (Raft thesis §6.3).
//
// A client names a log index that it saw before it first sent a write, so each
// copy of that write has a higher index. If no session with such a high index
// was evicted, an unknown client has had no copy applied.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "raft/example/kv/bytes.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv/sessions.h"
#include "raft/types.h"

namespace kv {

enum class SessionRefusal : uint8_t {
  kMayBeEvicted,  // The write may have been applied before.
  kFuturePosition,
};

// A value. Its bounds always hold. Members have the same ones only once the
// horizon is `replicated`, because older snapshots do not store them.
class SessionHorizon {
 public:
  // For `sessions` as of entry `index`, whose history is not known.
  static SessionHorizon Assumed(const Sessions& sessions, raft::Index index,
                                bool replicated);
  // Of a replicated one. A truncated one fails the reader.
  static SessionHorizon Read(Reader& reader);
  void AppendTo(std::string& bytes) const;

  bool replicated() const { return replicated_; }

  // Returns why `command` must not be applied as entry `index`, if so.
  std::optional<SessionRefusal> Refusal(const Command& command,
                                        const Sessions& sessions,
                                        raft::Index index) const;
  // Entry `index` has rotated the sessions, which evicts the older ones.
  void OnRotation(raft::Index index);

 private:
  bool replicated_ = false;
  raft::Index evicted_ = 0;  // No evicted session has a later write.
  raft::Index older_ = 0;    // The same for those that are evicted next.
};

}  // namespace kv
