#include "raft/durable/wal/directory.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <string>

#include "raft/base/check.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/wal/synced_file.h"
#include "raft/durable/wal/tail_file.h"

namespace raft::wal {
namespace {

constexpr std::string_view kBroken = ".broken";
constexpr std::string_view kTemporary = ".tmp";
constexpr std::string_view kFirst = "first.";

bool IsIgnored(std::string_view name) {
  return name == durable::kLostAndFound || name == durable::kReserveFile;
}

// What a crash may have left of a segment, of `tail` or of a repair.
bool IsLeftOver(std::string_view name) {
  if (name == "0.tmp" || name == "1.tmp") return true;
  if (IsFirstSegmentTemporary(name)) return true;
  if (!name.ends_with(kTemporary)) return false;
  name.remove_suffix(kTemporary.size());
  if (name == kTailFile) return true;
  if (!name.ends_with(kBroken)) return false;
  name.remove_suffix(kBroken.size());
  return ParseSegmentName(name).has_value();
}

// A copy that a repair has kept.
bool IsBroken(std::string_view name) {
  if (!name.ends_with(kBroken)) return false;
  name.remove_suffix(kBroken.size());
  return ParseSegmentName(name).has_value();
}

std::unexpected<Error> Damaged(std::string_view path, std::string_view what) {
  return Fail(ErrorCode::kBadBytes, fmt::format("{}: {}", path, what));
}

// What `tail` shows to be missing; empty if nothing is.
std::string JudgeTail(const Directory& directory) {
  if (!directory.tail) return "";
  const SegmentName& last = directory.segments.back();
  const SegmentName& tail = *directory.tail;
  const bool missing = tail.sequence > last.sequence ||
                       (tail.sequence == last.sequence && tail != last);
  if (!missing) return "";
  return fmt::format("segment {} is missing, but the file `tail` names it",
                     FileName(tail));
}

}  // namespace

Result<Directory> ReadDirectory(durable::FileSystem& files,
                                std::string_view path) {
  const Result<std::vector<std::string>> names = files.List(path);
  if (!names) return std::unexpected(names.error());
  Directory directory;
  bool has_tail = false;
  for (const std::string& name : *names) {
    if (const auto segment = ParseSegmentName(name)) {
      directory.segments.push_back(*segment);
    } else if (name == kTailFile) {
      has_tail = true;
    } else if (IsLeftOver(name)) {
      directory.left_overs.push_back(name);
    } else if (!IsBroken(name) && !IsIgnored(name) && name != kSyncedFile) {
      directory.others.push_back(name);
    }
  }
  std::ranges::sort(directory.segments);
  if (has_tail) {
    const Result<SegmentName> tail = ReadTail(files, path);
    if (!tail && (tail.error().code != ErrorCode::kBadBytes ||
                  directory.segments.empty())) {
      return std::unexpected(tail.error());
    }
    if (tail) directory.tail = *tail;
    directory.tail_is_damaged = !tail;
  }
  if (!directory.segments.empty()) return directory;
  if (!directory.tail) return Damaged(path, "the directory contains no log");
  return Damaged(
      path, fmt::format("segment {} is missing, but the file `tail` names it",
                        FileName(*directory.tail)));
}

std::string FirstSegmentTemporary(uint64_t number) {
  return fmt::format("{}{:016x}{}", kFirst, number, kTemporary);
}

bool IsFirstSegmentTemporary(std::string_view name) {
  if (!name.starts_with(kFirst)) return false;
  uint64_t number = 0;
  std::from_chars(name.data() + kFirst.size(), name.data() + name.size(),
                  number, 16);
  return name == FirstSegmentTemporary(number);
}

bool IsEmptyLogDirectory(const std::vector<std::string>& names) {
  return std::ranges::all_of(names, [](const std::string& name) {
    return IsIgnored(name) || IsFirstSegmentTemporary(name);
  });
}

Index OldestReached(const std::vector<SegmentName>& segments,
                    const std::vector<EntryId>& snapshots) {
  RAFT_CHECK(!segments.empty(), "{} snapshots but no segments",
             snapshots.size());
  // Their indexes need not rise: any may be the lowest.
  const Index first =
      std::ranges::min(segments, {}, &SegmentName::index).index;
  Index oldest = 0;
  for (const EntryId& end : snapshots) {
    if (end.index >= first) oldest = end.index;
  }
  return oldest;
}

size_t FirstKept(const std::vector<SegmentName>& segments, Index oldest) {
  RAFT_CHECK(!segments.empty(), "no segments to keep for index {}", oldest);
  for (size_t i = segments.size(); i-- > 0;) {
    if (segments[i].index <= oldest) return i;
  }
  return 0;
}

SegmentRange FindSegments(const Directory& directory, Index oldest) {
  const std::vector<SegmentName>& segments = directory.segments;
  SegmentRange range{.begin = FirstKept(segments, oldest)};
  if (segments[range.begin].index > oldest) {
    range.missing = fmt::format(
        "the log starts with {}, after the snapshot at index {}: segments are "
        "missing",
        FileName(segments[range.begin]), oldest);
    return range;
  }
  while (range.begin > 0 && segments[range.begin - 1].sequence + 1 ==
                                segments[range.begin].sequence) {
    --range.begin;
  }
  for (range.end = range.begin + 1; range.end < segments.size(); ++range.end) {
    const SegmentName& before = segments[range.end - 1];
    const SegmentName& next = segments[range.end];
    if (next.sequence == before.sequence + 1) continue;
    range.missing =
        fmt::format("segment {} is missing or duplicated between {} and {}",
                    before.sequence + 1, FileName(before), FileName(next));
    return range;
  }
  range.missing = JudgeTail(directory);
  return range;
}

Result<SegmentRange> ChooseSegments(const Directory& directory, Index oldest,
                                    std::string_view path) {
  SegmentRange range = FindSegments(directory, oldest);
  if (!range.missing.empty()) return Damaged(path, range.missing);
  return range;
}

}  // namespace raft::wal
