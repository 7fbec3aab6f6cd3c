#include "raft/cluster/node/save_picture.h"

#include <fmt/format.h>

#include <exception>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "raft/base/check.h"
#include "raft/cluster/state_machine.h"

namespace raft {

StateMachine::Pieces PiecesOf(const StateMachine::Picture& picture) {
  const auto* const bytes = std::get_if<StateMachine::Bytes>(&picture);
  if (bytes == nullptr) {
    return std::cref(std::get<StateMachine::Pieces>(picture));
  }
  return [all = (*bytes)()](const StateMachine::Put& put) -> Result<void> {
    if (!all) return std::unexpected(all.error());
    put(*all);
    return {};
  };
}

Snapshot HeadOf(const PictureAt& taken) {
  return {.conf_state = taken.members,
          .index = taken.place.index,
          .term = taken.place.term};
}

Result<SavedSnapshot> SavePicture(LogStore& log, const PictureAt& taken,
                                  uint64_t bytes_max) {
  RAFT_CHECK(taken.place.index != 0, "cannot save a snapshot at index 0");
  Snapshot head = HeadOf(taken);
  const StateMachine::Pieces pieces = PiecesOf(taken.picture);
  uint64_t bytes = 0;
  std::exception_ptr thrown;
  const auto bounded = [&](const StateMachine::Put& put) -> Result<void> {
    bytes = 0;
    try {
      Result<void> done = pieces([&](std::string_view piece) {
        bytes += piece.size();
        if (bytes <= bytes_max) put(piece);
      });
      if (!done || bytes <= bytes_max) return done;
    } catch (...) {
      thrown = std::current_exception();
      return Fail(ErrorCode::kBadState);
    }
    return Fail(
        ErrorCode::kBadState,
        fmt::format(
            "cannot create a snapshot to compact the log or for a member "
            "that lags: the state has {} bytes, and at most {} can be "
            "loaded and sent",
            bytes, bytes_max));
  };
  Result<SnapshotPtr> saved = log.Save(std::move(head), bounded);
  if (thrown) std::rethrow_exception(thrown);
  if (!saved) return std::unexpected(std::move(saved.error()));
  return SavedSnapshot{*std::move(saved), bytes};
}

}  // namespace raft
