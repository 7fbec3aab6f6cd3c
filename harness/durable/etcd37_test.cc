// A data directory as etcd 3.7 writes it: fields that are not set are omitted.
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>

#include "harness/durable/trial_disk.h"
#include "raft/base/payload.h"
#include "raft/durable/crc32c.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/record.h"
#include "raft/durable/wal/segment_writer.h"
#include "raft/types.h"
#include "raft/wire/conf_change_codec.h"

namespace harness {
namespace {

using raft::wal::RecordType;

std::string Varint(uint64_t value) {
  std::string bytes;
  for (; value >= 0x80; value >>= 7) bytes += static_cast<char>(value | 0x80);
  return bytes + static_cast<char>(value);
}

std::string Number(uint64_t field, uint64_t value) {
  return Varint(field << 3) + Varint(value);
}

std::string Bytes(uint64_t field, const std::string& bytes) {
  return Varint(field << 3 | 2) + Varint(bytes.size()) + bytes;
}

// Entry 1 adds node 1, 2 is empty, 3 is a command, 4 leaves a joint
// configuration, and 5 adds node 2. A snapshot ends at 2.
std::string Segment(const std::string& command) {
  raft::wal::SegmentWriter writer(std::nullopt, 0, 0);
  std::string out;
  const auto add = [&](RecordType type, const std::string& data) {
    writer.Append(type, data, out);
  };
  writer.AppendHead(out);
  writer.Append(RecordType::kMetadata, std::nullopt, out);
  add(RecordType::kSnapshot, "");
  add(RecordType::kEntry,
      Number(1, 1) + Number(2, 1) + Number(3, 1) + Bytes(4, Number(3, 1)));
  add(RecordType::kState, Number(1, 1) + Number(3, 1));
  add(RecordType::kState, Number(1, 2) + Number(2, 1) + Number(3, 1));
  add(RecordType::kEntry, Number(2, 2) + Number(3, 2));
  add(RecordType::kEntry, Number(2, 2) + Number(3, 3) + Bytes(4, command));
  add(RecordType::kEntry, Number(1, 2) + Number(2, 2) + Number(3, 4));
  add(RecordType::kEntry,
      Number(1, 1) + Number(2, 2) + Number(3, 5) + Bytes(4, Number(3, 2)));
  add(RecordType::kState, Number(1, 2) + Number(2, 1) + Number(3, 5));
  add(RecordType::kSnapshot,
      Number(1, 2) + Number(2, 2) + Bytes(3, Number(1, 1)));
  return out + std::string(4096, '\0');
}

std::string SnapshotFile() {
  const std::string snapshot =
      Bytes(2, Bytes(1, Number(1, 1)) + Number(2, 2) + Number(3, 2));
  return Number(1, raft::durable::ExtendCrc32c(0, snapshot)) +
         Bytes(2, snapshot);
}

void ExpectToOpen(const std::string& command) {
  TrialDisk disk;
  disk.Kill();
  disk.SetBytes(disk.Segments().front(), Segment(command));
  disk.SetBytes("d/snap/" + raft::durable::SnapshotFileName({2, 2}),
                SnapshotFile());
  ASSERT_EQ(disk.Start(), "");
  EXPECT_TRUE(disk.warnings().empty());
  EXPECT_EQ(disk.storage().hard_state(), (raft::HardState{2, 1, 5}));
  const raft::SnapshotPtr snapshot = disk.storage().Snapshot().value();
  EXPECT_EQ(snapshot->index, 2);
  EXPECT_EQ(snapshot->conf_state.voters, raft::IdList{1});

  raft::EntryList entries;
  ASSERT_TRUE(disk.storage().Entries(3, 6, raft::kUnlimited, entries));
  ASSERT_EQ(entries.size(), 3);
  EXPECT_EQ(entries[0].type, raft::EntryType::kNormal);
  EXPECT_TRUE(entries[0].data.view() == command);
  EXPECT_EQ(raft::wire::DecodeConfChangeEntry(entries[1]),
            raft::ConfChangeV2{});
  const auto added = raft::wire::DecodeConfChangeEntry(entries[2]).value();
  ASSERT_EQ(added.changes.size(), 1);
  EXPECT_EQ(added.changes[0].type, raft::ConfChangeType::kAddNode);
  EXPECT_EQ(added.changes[0].node_id, 2);
}

TEST(Etcd37, ADirectoryWithOmittedFieldsOpens) { ExpectToOpen("hello"); }

TEST(Etcd37, ADirectoryWithARecordOver10MiBOpens) {
  ExpectToOpen(std::string(size_t{11} << 20, 'x'));
}

}  // namespace
}  // namespace harness
