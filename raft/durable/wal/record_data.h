// What the data of records say: entries, hard states and snapshots, in the
// bytes in which etcd stores them, which write zeros that messages leave out.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/types.h"

namespace raft::wal {

// That a snapshot was taken or has arrived: where it ends. The snapshot itself
// is a file of its own.
struct SnapshotRecord {
  Index index = 0;
  Term term = 0;
  // The membership there, which etcd writes from 3.5 on, and demands unless the
  // index is 0; absent in logs of 3.4, whose readers pass over it.
  std::optional<ConfState> conf_state = {};
  friend bool operator==(const SnapshotRecord&,
                         const SnapshotRecord&) = default;
};

// What a log records of `snapshot`.
SnapshotRecord RecordOf(const Snapshot& snapshot);

// An entry takes at most kEntryFieldsMax bytes besides its data.
inline constexpr uint64_t kEntryFieldsMax = 34;
void AppendEntry(const Entry& entry, std::string& out);
void AppendState(const HardState& state, std::string& out);
void AppendConfState(const ConfState& state, std::string& out);
void AppendSnapshotRecord(const SnapshotRecord& snapshot, std::string& out);

// What `bytes` say; nothing unless they are what the functions above append for
// it. (An entry may also have data of no bytes, which Go tells from none.)
// etcd 3.7 omits fields that are not set, so a missing number reads as 0. Only
// an entry's index and a state's term must be present.
std::optional<Entry> ParseEntry(std::string_view bytes);
std::optional<HardState> ParseState(std::string_view bytes);
std::optional<SnapshotRecord> ParseSnapshotRecord(std::string_view bytes);

}  // namespace raft::wal
