// Does to logs and snapshots what the lines of its standard input say, and
// prints what is there. steps.go does the same with etcd's own packages; a test
// holds what the two say against each other (ci/interop).
#include <fmt/format.h>

#include <cstdint>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <iostream>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "harness/flags/checked_output.h"
#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/in_order.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/wal/log.h"
#include "raft/durable/wal/record_data.h"
#include "raft/types.h"

namespace {

using raft::Entry;
using raft::EntryType;
using raft::HardState;
using raft::Index;
using raft::Result;
using raft::Term;
using raft::durable::DiskStorage;
using raft::durable::InOrder;
using raft::durable::OpenedDisk;
using raft::wal::Log;

constexpr const char* kMetadata = "node 1";

// The data of an entry, in both programs the same; every third one is zeros.
std::string Data(Index index, Term term, uint64_t bytes) {
  std::string data(bytes, '\0');
  if (index % 3 == 0) return data;
  for (uint64_t i = 0; i < bytes; ++i) {
    data[i] = static_cast<char>(7 * index + term + i);
  }
  return data;
}

// A change of this type always has data.
EntryType Kind(Index index, uint64_t bytes) {
  return index % 17 == 0 && bytes != 0 ? EntryType::kConfChange
                                       : EntryType::kNormal;
}

// The log that steps are about, and the snapshots beside it.
class Node {
 public:
  // Carries out a step.
  Result<void> Do(const std::string& line);

 private:
  Result<void> Open(std::istringstream& words);
  Result<void> Save(std::istringstream& words);
  Result<void> Snapshot(std::istringstream& words, bool record);
  Result<void> Show(const std::string& folder);
  Result<void> OpenExample(const std::string& log);

  raft::durable::PosixFileSystem files_;
  std::string folder_;
  std::optional<Log> log_;
  // Whether records of snapshots do. Without marks the bytes are to be those of
  // etcd 3.4, where they do not.
  bool names_members_ = true;
};

Result<void> Node::Open(std::istringstream& words) {
  raft::wal::LogOptions options = {.number = 0x5eed0f10c};
  Index oldest = 0;
  words >> folder_ >> options.segment_bytes >> oldest;
  words >> options.marks >> options.preallocate;
  names_members_ = options.marks;
  const std::string path = folder_ + "/wal";
  if (std::filesystem::exists(path)) {
    Result<raft::wal::OpenedLog> opened =
        Log::Open(files_, path, options, oldest);
    if (!opened) return std::unexpected(opened.error());
    log_.emplace(std::move(opened->log));
    return {};
  }
  std::filesystem::create_directories(folder_ + "/snap");
  Result<Log> made =
      Log::Create(files_, path, options, {.metadata = kMetadata});
  if (!made) return std::unexpected(made.error());
  log_.emplace(std::move(*made));
  return {};
}

Result<void> Node::Save(std::istringstream& words) {
  Index first = 0;
  uint64_t count = 0;
  Term term = 0;
  uint64_t bytes = 0;
  HardState state;
  words >> first >> count >> term >> bytes;
  words >> state.term >> state.vote >> state.commit;
  std::vector<Entry> entries;
  for (Index index = first; index < first + count; ++index) {
    entries.push_back({.term = term,
                       .index = index,
                       .data = raft::Payload(Data(index, term, bytes)),
                       .type = Kind(index, bytes)});
  }
  const HardState* const written = state == HardState{} ? nullptr : &state;
  return InOrder([&] { return log_->Append(entries, written); },
                 [&] { return log_->Sync(); });
}

Result<void> Node::Snapshot(std::istringstream& words, bool record) {
  raft::Snapshot snapshot;
  words >> snapshot.index >> snapshot.term;
  snapshot.data = raft::Payload(Data(snapshot.index, snapshot.term, 100));
  snapshot.conf_state.voters = {1, 2, 3};
  const Result<void> saved =
      raft::durable::SaveSnapshot(files_, folder_ + "/snap", snapshot);
  if (!saved || !record) return saved;
  return InOrder(
      [&] {
        raft::wal::SnapshotRecord written = raft::wal::RecordOf(snapshot);
        if (!names_members_) written.conf_state.reset();
        return log_->AppendSnapshot(written);
      },
      [&] { return log_->Sync(); });
}

// Prints what a node starts from; returns the index of its snapshot.
Index PrintBeginning(const DiskStorage& storage) {
  const auto snapshot = storage.Snapshot();
  const bool none = !snapshot || *snapshot == nullptr;
  const Index index = none ? 0 : (*snapshot)->index;
  fmt::print("snapshot {} {}\n", index, none ? 0 : (*snapshot)->term);
  const HardState& state = storage.hard_state();
  fmt::print("state {} {} {}\n", state.term, state.vote, state.commit);
  return index;
}

// Opens a copy as a node does, whose log stays as it is.
Result<void> Node::Show(const std::string& folder) {
  const std::string copy = folder + ".copy";
  std::filesystem::remove_all(copy);
  std::filesystem::copy(folder, copy, std::filesystem::copy_options::recursive);
  Result<OpenedDisk> opened =
      DiskStorage::Open(files_, {.log_directory = copy + "/wal",
                                 .snapshot_directory = copy + "/snap",
                                 .metadata = kMetadata,
                                 .log = {.preallocate = false}});
  if (!opened) return std::unexpected(opened.error());
  DiskStorage& storage = opened->storage;
  const Index behind = PrintBeginning(storage);
  for (Index index = behind + 1; index <= storage.LastIndex(); ++index) {
    raft::EntryList entries;
    const Result<void> read =
        storage.Entries(index, index + 1, UINT64_MAX, entries);
    if (!read) return read;
    const Entry& entry = entries[0];
    const uint64_t size = entry.data.size();
    const bool good = entry.type == Kind(index, entry.data.size()) &&
                      entry.data.view() == Data(index, entry.term, size);
    fmt::print("entry {} {} {}{}\n", entry.index, entry.term, size,
               good ? "" : " wrong");
  }
  const Result<void> closed = storage.Close();
  std::filesystem::remove_all(copy);
  return closed;
}

// Opens the directories of a node of etcd's raftexample, where they are.
Result<void> Node::OpenExample(const std::string& log) {
  Result<OpenedDisk> opened = DiskStorage::Open(
      files_, {.log_directory = log, .snapshot_directory = log + "-snap"});
  if (!opened) return std::unexpected(opened.error());
  PrintBeginning(opened->storage);
  fmt::print("last {}\n", opened->storage.LastIndex());
  return opened->storage.Close();
}

Result<void> Node::Do(const std::string& line) {
  std::istringstream words(line);
  std::string step;
  words >> step;
  if (step == "open") return Open(words);
  if (step == "save") return Save(words);
  if (step == "snapshot") return Snapshot(words, true);
  if (step == "orphan") return Snapshot(words, false);
  if (step == "close") return log_->Close();
  if (step == "release") {
    Index index = 0;
    words >> index;
    return log_->Compact(index);
  }
  if (step == "show" || step == "example") {
    std::string folder;
    words >> folder;
    fmt::print("show {}\n", folder);
    return step == "show" ? Show(folder) : OpenExample(folder);
  }
  return raft::Fail(raft::ErrorCode::kBadState, "there is no such step");
}

}  // namespace

int main() {
  harness::CheckOutputAtExit();
  Node node;
  std::string line;
  while (std::getline(std::cin, line)) {
    try {
      const Result<void> done = node.Do(line);
      if (!done) fmt::print("{}: error: {}\n", line, done.error().Text());
    } catch (const std::exception& error) {  // Of the library, or the folders.
      fmt::print("{}: error: {}\n", line, error.what());
    }
  }
  return 0;
}
