#include "harness/wal/find_log.h"

#include <algorithm>
#include <string>
#include <vector>

#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/wal/directory.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/durable/wal/tail_file.h"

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

// Whether a directory named "log" has files, but none of a write-ahead log.
bool IsForTextLogs(const Names& names) {
  const auto is_foreign = [](const std::string& name) {
    return name != raft::durable::kLostAndFound &&
           name != raft::durable::kReserveFile && !name.ends_with(".tmp");
  };
  return !HasSegment(names) && std::ranges::any_of(names, is_foreign) &&
         std::ranges::find(names, raft::wal::kTailFile) == names.end();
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
    if (!*is_log) continue;
    const auto inner = files.List(Join(directory, log));
    if (!inner) return std::unexpected(inner.error());
    if (std::string_view(log) == "wal" || !IsForTextLogs(*inner)) return log;
  }
  return "";
}

// Collects the nodes at and below `path`.
raft::Result<void> AddNodes(FileSystem& files, const std::string& path,
                            int depth, Names& nodes, Names* unsearched) {
  const auto names = files.List(path);
  if (!names) return std::unexpected(names.error());
  const auto has = [&](std::string_view name) {
    return std::ranges::find(*names, name) != names->end();
  };
  std::string log;
  bool is_node = HasSegment(*names);
  if (!is_node) {
    const auto found = LogAmong(files, path, *names);
    if (!found) return std::unexpected(found.error());
    log = *found;
    // A member of etcd that has lost its log must be reported, too.
    is_node = !log.empty() || (has("snap") && path.ends_with("/member"));
  }
  if (is_node) nodes.push_back(path);
  for (const std::string& name : *names) {
    // Only root reads lost+found. A log is built in a directory named *.tmp.
    if (name == log || name == raft::durable::kLostAndFound ||
        (is_node && name.ends_with(".tmp"))) {
      continue;
    }
    // A repair or a force has set these files aside. They are no member.
    if ((name.starts_with("damaged-") || name.starts_with("forced-")) &&
        (has(raft::durable::kIdentityFile) || path.ends_with("/snap")))
      continue;
    const std::string inner = Join(path, name);
    const auto kind = files.Kind(inner);
    if (!kind) return std::unexpected(kind.error());
    // A running node removes its own files at any time.
    if (*kind == PathKind::kNothing && !is_node) {
      return raft::Fail(raft::ErrorCode::kIo,
                        inner +
                            " is a broken link or has just been removed; it "
                            "may be a member's directory, so repair it or "
                            "name each member");
    }
    if (*kind != PathKind::kDirectory) continue;
    if (depth == kNodeDepthMax) {
      const bool is_checked = is_node && name == "snap";
      if (unsearched != nullptr && !is_checked) unsearched->push_back(inner);
      continue;
    }
    if (auto added = AddNodes(files, inner, depth + 1, nodes, unsearched);
        !added) {
      return added;
    }
  }
  return {};
}

}  // namespace

raft::Result<NodeFiles> FindLog(FileSystem& files, std::string_view directory,
                                std::string_view snapshots) {
  const auto names = files.List(directory);
  if (!names) return std::unexpected(names.error());
  NodeFiles found = {std::string(directory), std::string(snapshots)};
  if (HasSegment(*names)) {
    // etcd keeps member/snap next to member/wal.
    const std::string path(raft::durable::WithoutLastSlashes(directory));
    const std::string snap = Join(raft::durable::ParentOf(path), "snap");
    if (snapshots.empty() && path.ends_with("member/wal") &&
        files.Kind(snap) == PathKind::kDirectory) {
      found.snapshots = snap;
    }
    return found;
  }
  const auto log = LogAmong(files, directory, *names);
  if (!log) return std::unexpected(log.error());
  // A member that has lost its log directory still has its identity.
  if (log->empty() &&
      (std::ranges::count(*names, "log") != 0 ||
       files.Kind(Join(Join(directory, "snap"), raft::durable::kIdentityFile)) != PathKind::kFile))
    return found;
  found.log = Join(directory, log->empty() ? "log" : *log);
  const bool has_snapshots = std::ranges::find(*names, "snap") != names->end();
  if (found.snapshots.empty() && has_snapshots) {
    found.snapshots = Join(directory, "snap");
  }
  return found;
}

raft::Result<std::vector<std::string>> FindNodes(FileSystem& files,
                                                 std::string_view directory,
                                                 Names* unsearched) {
  Names nodes;
  const std::string top(raft::durable::WithoutLastSlashes(directory));
  if (auto added = AddNodes(files, top, 0, nodes, unsearched); !added) {
    return std::unexpected(added.error());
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
