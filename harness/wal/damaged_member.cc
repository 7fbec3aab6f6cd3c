#include "harness/wal/damaged_member.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/file_system/paths.h"

namespace harness {
namespace {

using raft::Result;
using raft::durable::DiskOptions;
using raft::durable::Join;

constexpr raft::Term kBound = 40;  // Above the terms of a first log.

std::string_view WithoutFinalZeros(std::string_view bytes) {
  return bytes.substr(0, bytes.find_last_not_of('\0') + 1);
}

void CollectFiles(SimFileSystem& files, const std::string& path,
                  std::vector<std::string>& contents) {
  const auto names = files.List(path);
  if (!names) return contents.push_back(files.Bytes(path));
  for (const std::string& name : *names)
    CollectFiles(files, Join(path, name), contents);
}

// A force that keeps the log in place appends to its last segment. It first
// moves a torn tail to a file of its own, so `used` may be in 2 parts.
bool IsKept(std::string_view used, const std::vector<std::string>& after) {
  const auto begins_a_file = [&](std::string_view part) {
    return std::ranges::any_of(
        after, [&](const std::string& kept) { return kept.starts_with(part); });
  };
  return begins_a_file(used) ||
         std::ranges::any_of(after, [&](const std::string& kept) {
           const std::string_view torn = WithoutFinalZeros(kept);
           return used.ends_with(torn) &&
                  begins_a_file(used.substr(0, used.size() - torn.size()));
         });
}

}  // namespace

DiskOptions DiskIn(const std::string& home, const char* log) {
  return {.log_directory = Join(home, log),
          .snapshot_directory = Join(home, "snap"),
          .log = {.segment_bytes = 600, .number = 77}};
}

Terms DrawCommittedTerms(Random& random) {
  Terms committed = {2};
  while (committed.size() < 40)
    committed.push_back(committed.back() + (random.Below(6) == 0 ? 2 : 0));
  return committed;
}

raft::EntryId LastOf(const Terms& terms) {
  return {terms.empty() ? 0 : terms.back(), terms.size()};
}

bool IsBefore(raft::EntryId a, raft::EntryId b) {
  return std::pair(a.term, a.index) < std::pair(b.term, b.index);
}

void Interrupt(SimFileSystem& files, Random& random) {
  files.ClearFault();
  if (random.Below(3) == 0) return files.Kill();
  std::vector<uint32_t> ways = files.CrashChoices();
  for (uint32_t& way : ways) way = static_cast<uint32_t>(random.Below(way));
  files.Crash(ways);
}

void DamageFile(SimFileSystem& files, const std::string& path, Random& random) {
  std::string bytes = files.Bytes(path);
  const size_t used = WithoutFinalZeros(bytes).size();
  const uint64_t kind = used == 0 ? 0 : random.Below(7);
  const size_t at = random.Below(std::max<size_t>(used, 1));
  if (kind == 1) bytes.resize(at);
  if (kind == 2) {
    const size_t zeros = std::min(used - at, size_t{4} << random.Below(7));
    bytes.replace(at, zeros, zeros, '\0');
  }
  if (kind > 2)
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << random.Below(8)));
  if (kind == 0) {
    files.Discard(path);
  } else {
    raft::durable::ReplaceFile(files, path, bytes).value();
  }
  files.Crash(files.SeenChoices());
}

bool AreAllKept(const std::vector<std::string>& contents, SimFileSystem& files,
                const std::string& home) {
  std::vector<std::string> after;
  CollectFiles(files, home, after);
  return std::ranges::all_of(contents, [&](const std::string& bytes) {
    return IsKept(WithoutFinalZeros(bytes), after);
  });
}

DamagedMember::DamagedMember(raft::NodeId id, Terms committed, Random& random)
    : id_(id),
      committed_(std::move(committed)),
      random_(random),
      identity_(raft::IdentityPath(disk_.snapshot_directory)) {
  files_.MakeDirectory("member").value();
  raft::durable::DiskStorage::Create(files_, disk_, {}).value().Abandon();
  raft::IdentityRecord record = {.directory = id, .term_bound = kBound};
  record.registry.directories[id] = {id, 1};
  record.voters = {1, {1, 2, 3}};
  SaveIdentity(record);
  logs_.emplace_back(files_, disk_, committed_, 0, random_);
}

void DamagedMember::Damage() {
  std::vector<std::string> paths;
  for (const WrittenLog& log : logs_)
    std::ranges::copy(log.Paths(files_), std::back_inserter(paths));
  if (HasIdentity()) paths.push_back(identity_);
  if (!paths.empty())
    DamageFile(files_, paths[random_.Below(paths.size())], random_);
}

void DamagedMember::RepairIfPossible() {
  const auto repair = [&] {
    return raft::RepairMember(files_, disk_, id_, /*random=*/5);
  };
  if (!raft::durable::DiskStorage::Verify(files_, disk_)) {
    files_.SetFault({.nth = 1 + random_.Below(200), .lasting = true});
    (void)repair();
    Interrupt(files_, random_);
  }
  const Result<raft::Repair> done = repair();
  if (!done || done->set_aside.empty() || done->set_aside == set_aside_) return;
  logs_.back().MoveTo(set_aside_ = done->set_aside);
  raft::IdentityRecord record = Identity();
  const bool is_refilled = random_.Below(4) == 0;
  logs_.emplace_back(files_, disk_, committed_,
                     is_refilled ? record.term_floor + 1 : 0, random_);
  if (!is_refilled) return;
  record.refilled = record.term_floor;
  SaveIdentity(record);
  obsolete_ = logs_.size() - 1;
}

std::set<Terms> DamagedMember::Recoverable() {
  std::set<Terms> all;
  raft::EntryId sure;
  for (size_t i = HasIdentity() ? obsolete_ : 0; i < logs_.size(); ++i) {
    std::set<Terms> logs = logs_[i].Recoverable(files_);
    const Terms& least = *std::ranges::min_element(logs, IsBefore, LastOf);
    sure = std::max(sure, LastOf(least), IsBefore);
    all.merge(logs);
  }
  std::erase_if(all, [&](auto& log) { return IsBefore(LastOf(log), sure); });
  return all;
}

bool DamagedMember::HasHad(const std::string& state) const {
  return StateAfter(committed_).starts_with(state) ||
         std::ranges::any_of(logs_, [&](const WrittenLog& log) {
           return std::ranges::any_of(log.history(), [&](const Terms& terms) {
             return StateAfter(terms).starts_with(state);
           });
         });
}

std::vector<std::string> DamagedMember::FilesAbove(raft::Index index) {
  std::vector<std::string> contents;
  for (const WrittenLog& log : logs_) {
    for (const std::string& path : log.Paths(files_)) {
      if (path.ends_with(".snap") || log.SegmentsAbove(index).contains(path))
        contents.push_back(files_.Bytes(path));
    }
  }
  return contents;
}

raft::IdentityRecord DamagedMember::Identity() {
  return raft::ReadIdentityRecord(files_, disk_.snapshot_directory).value();
}

void DamagedMember::SaveIdentity(const raft::IdentityRecord& record) {
  raft::durable::ReplaceFile(files_, identity_, EncodeIdentityRecord(record))
      .value();
}

}  // namespace harness
