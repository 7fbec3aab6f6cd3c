// Snapshot files: their names and bytes, which are etcd's.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/base/byte_string.h"
#include "raft/base/error.h"
#include "raft/types.h"

namespace raft::durable {

// The longest encoded snapshot (data, membership, index and term) that etcd and
// release 0.3.0 can load, in bytes. This is protobuf's limit.
inline constexpr uint64_t kSnapshotBytesMax = (uint64_t{1} << 31) - 1;

// The size that kSnapshotBytesMax limits, for `head` with `data_bytes` of data.
uint64_t EncodedSnapshotBytes(const Snapshot& head, uint64_t data_bytes);

// `%016x-%016x.snap`: term and index of the entry that the snapshot ends with.
std::string SnapshotFileName(EntryId end);
// Nothing if it is no snapshot's name.
std::optional<EntryId> ParseSnapshotFileName(std::string_view file_name);

// The bytes of a snapshot file: a checksum, and the snapshot as etcd encodes
// it, which writes zeros that messages leave out.
std::string EncodeSnapshotFile(const Snapshot& snapshot);

// What those bytes say of the data before they have it.
struct DataSum {
  uint64_t size = 0;
  uint32_t crc = 0;
  void Add(std::string_view piece);
  friend bool operator==(const DataSum&, const DataSum&) = default;
};
// What stands before and behind the data in those bytes, so that nobody need
// have it as a whole.
struct SnapshotFrame {
  std::string before;
  std::string behind;
};
// Of a snapshot with this data, whatever is in `head`.
SnapshotFrame FrameOf(const Snapshot& head, const DataSum& data);
// The snapshot in `bytes`. kBadBytes, with a phrase that says why, unless the
// checksum is that of the rest and the snapshot is one that ends at `end`. Its
// data stay in the memory of `bytes`, of which nothing is said afterwards. kIo
// if the snapshot is intact, but its data does not fit in a Payload.
Result<Snapshot> DecodeSnapshotFile(ByteString&& bytes, EntryId end);

}  // namespace raft::durable
