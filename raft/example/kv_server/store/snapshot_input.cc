#include "raft/example/kv_server/store/snapshot_input.h"

#include <algorithm>
#include <utility>

namespace kv {

std::string_view SnapshotInput::Take() {
  if (!next_.empty() || unread_bytes_ == 0) return std::exchange(next_, {});
  const raft::Result<std::string_view> piece = source_->Next();
  if (!piece || piece->empty()) {
    if (!piece) error_ = piece.error();
    unread_bytes_ = 0;
    return {};
  }
  unread_bytes_ -= piece->size();
  return *piece;
}

bool SnapshotInput::Skip(char byte) {
  next_ = Take();
  const bool found = next_.starts_with(byte);
  if (found) next_.remove_prefix(1);
  return found;
}

std::string_view SnapshotInput::Extend(std::string_view rest, uint64_t bytes) {
  if (bytes > rest.size() + next_.size() + unread_bytes_) return rest;
  if (rest.empty()) rest = Take();
  if (rest.size() >= bytes) return rest;
  // `rest` may be part of `joined_`, or of a piece that Take invalidates.
  joined_ = std::string(rest);
  while (joined_.size() < bytes && !AtEnd()) {
    next_ = Take();
    const uint64_t used = std::min(next_.size(), bytes - joined_.size());
    joined_ += next_.substr(0, used);
    next_.remove_prefix(used);
  }
  return joined_;
}

}  // namespace kv
