// SnapshotInput: the data of a snapshot, for a Reader.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/cluster/state_machine.h"
#include "raft/example/kv/bytes.h"

namespace kv {

// A read error looks like the end of the data: check error() after parsing.
class SnapshotInput : public Source {
 public:
  // The argument outlives this object.
  explicit SnapshotInput(std::string_view data) : next_(data) {}
  explicit SnapshotInput(raft::SnapshotSource& data)
      : source_(&data), unread_bytes_(data.size()) {}

  // Consumes the first byte if it is `byte`. REQUIRES: nothing was read yet.
  bool Skip(char byte);
  std::string_view Extend(std::string_view rest, uint64_t bytes) override;
  bool AtEnd() const override { return next_.empty() && unread_bytes_ == 0; }
  const std::optional<raft::Error>& error() const { return error_; }

 private:
  // Returns the next piece; empty at the end.
  std::string_view Take();

  raft::SnapshotSource* source_ = nullptr;
  uint64_t unread_bytes_ = 0;  // Of `source_`.
  std::string_view next_;      // Read, and not handed out yet.
  std::string joined_;         // Holds what spans several pieces.
  std::optional<raft::Error> error_;
};

}  // namespace kv
