#include "raft/example/kv_server/store/session_horizon.h"

#include <utility>

namespace kv {

SessionHorizon SessionHorizon::Assumed(const Sessions& sessions,
                                       raft::Index index, bool replicated) {
  SessionHorizon horizon;
  horizon.replicated_ = replicated;
  if (sessions.ever_rotated()) horizon.evicted_ = horizon.older_ = index;
  return horizon;
}

SessionHorizon SessionHorizon::Read(Reader& reader) {
  SessionHorizon horizon;
  horizon.replicated_ = true;
  horizon.evicted_ = reader.Number();
  horizon.older_ = reader.Number();
  return horizon;
}

void SessionHorizon::AppendTo(std::string& bytes) const {
  AppendNumber(bytes, evicted_);
  AppendNumber(bytes, older_);
}

std::optional<SessionRefusal> SessionHorizon::Refusal(const Command& command,
                                                      const Sessions& sessions,
                                                      raft::Index index) const {
  if (!command.since || command.sequence == 0) return std::nullopt;
  const bool has_position = *command.since != kNoPosition;
  if (has_position && *command.since >= index) {
    return SessionRefusal::kFuturePosition;
  }
  if (sessions.Find(command.client) != nullptr) return std::nullopt;
  const bool is_new =
      has_position ? *command.since >= evicted_ : command.sequence == 1;
  if (is_new) return std::nullopt;
  return SessionRefusal::kMayBeEvicted;
}

void SessionHorizon::OnRotation(raft::Index index) {
  evicted_ = std::exchange(older_, index);
}

}  // namespace kv
