// What the records of a log say, in words.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/durable/wal/record.h"
#include "raft/durable/wal/segment_reader.h"
#include "raft/types.h"

namespace harness {

struct EtcdMetadata {
  uint64_t node = 0;
  uint64_t cluster = 0;
};
// Nothing unless `data` is an etcdserverpb.Metadata.
std::optional<EtcdMetadata> DecodeEtcdMetadata(std::string_view data);

const char* NameOf(raft::wal::RecordType type);
std::string TextOf(const raft::wal::SegmentRecord& read);
// `commit 5, term 2, vote 1`.
std::string TextOf(const raft::HardState& state);

}  // namespace harness
