// What becomes of a SimFileSystem when power or process end, and how two of
// them are compared.
#include <algorithm>
#include <optional>
#include <utility>

#include "harness/world/disk/sim_file_system.h"
#include "raft/base/check.h"

namespace harness {

std::vector<uint32_t> SimFileSystem::CrashChoices() const {
  std::vector<uint32_t> choices;
  for (const auto& node : nodes_) {
    if (node == nullptr) continue;
    choices.insert(choices.end(), node->changes.size(), 2);
    node->file.AppendChoices(choices);
  }
  return choices;
}

std::vector<uint32_t> SimFileSystem::SeenChoices() const {
  std::vector<uint32_t> choices;
  for (const auto& node : nodes_) {
    if (node == nullptr) continue;
    choices.insert(choices.end(), node->changes.size(), 1);
    node->file.AppendSeen(choices);
  }
  return choices;
}

void SimFileSystem::Crash(std::span<const uint32_t> choices) {
  RAFT_CHECK(choices.size() == CrashChoices().size(),
             "got {} crash choices, expected {}", choices.size(),
             CrashChoices().size());
  for (size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i] == nullptr) continue;
    // Copies of the file system go on sharing such a node.
    if (nodes_[i]->changes.empty() && nodes_[i]->file.IsSure()) continue;
    Node& node = Changed(static_cast<Number>(i));
    for (const NameChange& change : node.changes) {
      if (choices.front() != 0) change.On(node.synced);
      choices = choices.subspan(1);
    }
    node.changes.clear();
    node.seen = node.synced;
    node.file.Crash(choices);
  }
  Kill();
}

void SimFileSystem::Kill() {
  handles_.clear();
  discards_ = 0;
  DropNamelessNodes();
}

size_t SimFileSystem::open_files() const {
  return static_cast<size_t>(std::ranges::count(handles_, true, &Handle::open));
}

std::vector<std::string_view> SimFileSystem::NamesIn(
    std::string_view directory) const {
  const std::optional<Place> place = Find(directory);
  std::vector<std::string_view> names;
  if (!place || !place->number) return names;
  for (const auto& [name, number] : At(*place->number).seen) {
    names.push_back(name);
  }
  return names;
}

void SimFileSystem::FlipBit(std::string_view path, uint64_t offset, int bit) {
  const std::optional<Place> place = Find(path);
  RAFT_CHECK(place && place->number, "file {} does not exist", path);
  Changed(*place->number).file.FlipBit(offset, bit);
}

const std::string& SimFileSystem::Bytes(std::string_view path) const {
  const std::optional<Place> place = Find(path);
  RAFT_CHECK(place && place->number, "file {} does not exist", path);
  return At(*place->number).file.bytes();
}

void SimFileSystem::AddTo(raft::Fingerprint& fingerprint) const {
  const auto add_names = [&](const Names& names) {
    fingerprint.Add(names.size());
    for (const auto& [name, number] : names) {
      fingerprint.AddBytes(name);
      fingerprint.Add(static_cast<uint64_t>(number));
    }
  };
  for (const auto& node : nodes_) {
    fingerprint.Add(node == nullptr ? 0 : node->directory ? 1 : 2);
    if (node == nullptr) continue;
    add_names(node->seen);
    add_names(node->synced);
    fingerprint.Add(node->changes.size());
    for (const NameChange& change : node->changes) {
      fingerprint.AddBytes(change.erased);
      fingerprint.AddBytes(change.set);
      fingerprint.Add(static_cast<uint64_t>(change.number));
    }
    node->file.AddTo(fingerprint);
  }
  fingerprint.Add(handles_.size());
  for (const Handle& handle : handles_) {
    fingerprint.Add(static_cast<uint64_t>(handle.number) << 3 |
                    (handle.open ? 4 : 0) | (handle.writes ? 2 : 0) |
                    (handle.locked ? 1 : 0));
  }
}

void SimFileSystem::AddFaultTo(raft::Fingerprint& fingerprint) const {
  if (fault_) {
    fingerprint.Add(fault_->nth);
    fingerprint.Add(fault_->of ? 1 + static_cast<uint64_t>(*fault_->of) : 0);
    fingerprint.Add(fault_->short_bytes << 1 | (fault_->lasting ? 1 : 0));
  }
  fingerprint.Add(space_ ? 1 + *space_ : 0);
}

bool operator==(const SimFileSystem& a, const SimFileSystem& b) {
  const auto same = [](const auto& x, const auto& y) {
    return x == y || (x != nullptr && y != nullptr && *x == *y);
  };
  return a.handles_ == b.handles_ && a.space_ == b.space_ &&
         std::ranges::equal(a.nodes_, b.nodes_, same);
}

}  // namespace harness
