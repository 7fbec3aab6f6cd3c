#include "harness/wal/find_log.h"

#include <algorithm>
#include <string>
#include <vector>

#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/wal/directory.h"
#include "raft/durable/wal/segment_name.h"

namespace harness {

namespace {

using raft::durable::FileSystem;
using raft::durable::Join;
using raft::durable::PathKind;
using Names = std::vector<std::string>;

bool HasSegment(const Names& names) {
  return std::ranges::any_of(names, [](const std::string& name) {
    return raft::wal::ParseSegmentName(name).has_value();
  });
}

raft::Result<bool> IsDirectory(FileSystem& files, std::string_view path) {
  const auto kind = files.Kind(path);
  if (!kind) return std::unexpected(kind.error());
  return *kind == PathKind::kDirectory;
}

// Which of `names`, of what is in `directory`, is the log of a node; empty if
// none is. A file may well be called "log".
raft::Result<std::string> LogAmong(FileSystem& files,
                                   std::string_view directory,
                                   const Names& names) {
  for (const char* log : {"wal", "log"}) {
    if (std::ranges::find(names, log) == names.end()) continue;
    const auto is_log = IsDirectory(files, Join(directory, log));
    if (!is_log) return std::unexpected(is_log.error());
    if (*is_log) return log;
  }
  return "";
}

raft::Result<bool> HasLog(FileSystem& files, std::string_view directory) {
  const auto names = files.List(directory);
  if (!names) return std::unexpected(names.error());
  if (HasSegment(*names)) return true;
  const auto log = LogAmong(files, directory, *names);
  if (!log) return std::unexpected(log.error());
  return !log->empty();
}

}  // namespace

raft::Result<NodeFiles> FindLog(FileSystem& files, std::string_view directory,
                                std::string_view snapshots) {
  const auto names = files.List(directory);
  if (!names) return std::unexpected(names.error());
  NodeFiles found = {std::string(directory), std::string(snapshots)};
  if (HasSegment(*names)) return found;
  const auto log = LogAmong(files, directory, *names);
  if (!log) return std::unexpected(log.error());
  if (log->empty()) return found;
  found.log = Join(directory, *log);
  const bool has_snapshots = std::ranges::find(*names, "snap") != names->end();
  if (found.snapshots.empty() && has_snapshots) {
    found.snapshots = Join(directory, "snap");
  }
  return found;
}

raft::Result<std::vector<std::string>> FindNodes(FileSystem& files,
                                                 std::string_view directory) {
  const auto here = HasLog(files, directory);
  if (!here) return std::unexpected(here.error());
  if (*here) return Names{std::string(directory)};
  const auto names = files.List(directory);
  if (!names) return std::unexpected(names.error());
  // So that paths are printed as one would write them.
  const bool has_slash = directory.size() > 1 && directory.ends_with('/');
  const auto parent = directory.substr(0, directory.size() - has_slash);
  Names nodes;
  for (const std::string& name : *names) {
    if (name == raft::durable::kLostAndFound) continue;  // Only root reads it.
    const std::string path = Join(parent, name);
    const auto is_directory = IsDirectory(files, path);
    if (!is_directory) return std::unexpected(is_directory.error());
    if (!*is_directory) continue;
    const auto is_node = HasLog(files, path);
    if (!is_node) return std::unexpected(is_node.error());
    if (*is_node) nodes.push_back(path);
  }
  if (nodes.empty()) nodes.emplace_back(directory);
  return nodes;
}

raft::Result<raft::Index> OldestSnapshot(FileSystem& files,
                                         std::string_view log,
                                         std::string_view snapshots) {
  const auto directory = raft::wal::ReadDirectory(files, log);
  if (!directory) return std::unexpected(directory.error());
  if (!snapshots.empty()) {
    const auto names = raft::durable::ListSnapshots(files, snapshots);
    if (!names) return std::unexpected(names.error());
    const raft::Index oldest =
        raft::wal::OldestReached(directory->segments, names->snapshots);
    if (oldest != 0) return oldest;
  }
  return directory->segments.front().index;
}

}  // namespace harness
