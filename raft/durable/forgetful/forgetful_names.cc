#include "raft/durable/forgetful/forgetful_names.h"

#include <algorithm>
#include <utility>

#include "raft/base/check.h"
#include "raft/durable/file_system/paths.h"

namespace raft::durable {

ForgetfulNode* ForgetfulNames::Add(bool directory, ForgetfulNode* parent,
                                   std::string name) {
  nodes_.push_back(std::make_unique<ForgetfulNode>());
  ForgetfulNode* const node = nodes_.back().get();
  node->directory = directory;
  node->parent = parent;
  node->name = std::move(name);
  return node;
}

std::string ForgetfulNames::PathOf(const ForgetfulNode& node) const {
  return node.parent == nullptr ? node.name
                                : Join(PathOf(*node.parent), node.name);
}

Result<void> ForgetfulNames::RemoveAll(const std::string& path) {
  const Result<PathKind> kind = machine_.Kind(path);
  if (!kind) return std::unexpected(kind.error());
  if (*kind == PathKind::kNothing) return {};
  if (*kind == PathKind::kDirectory) {
    const auto names = machine_.List(path);
    if (!names) return std::unexpected(names.error());
    for (const std::string& name : *names) {
      const Result<void> removed = RemoveAll(Join(path, name));
      if (!removed) return removed;
    }
  }
  return machine_.Remove(path);
}

Result<void> ForgetfulNames::Begin() {
  top_ = Add(/*directory=*/true, nullptr, root_);
  limbo_ = Add(/*directory=*/true, nullptr, nameless_);
  const Result<void> removed = RemoveAll(nameless_);
  return removed ? machine_.MakeDirectory(nameless_) : removed;
}

Result<void> ForgetfulNames::ReadNames(ForgetfulNode& directory) {
  if (std::exchange(directory.listed, true)) return {};
  const std::string path = PathOf(directory);
  const auto names = machine_.List(path);
  if (!names) return std::unexpected(names.error());
  for (const std::string& name : *names) {
    const Result<PathKind> kind = machine_.Kind(Join(path, name));
    if (!kind) return std::unexpected(kind.error());
    directory.names[name] =
        Add(*kind == PathKind::kDirectory, &directory, name);
  }
  return {};
}

Result<ForgetfulNames::Place> ForgetfulNames::Find(std::string_view path) {
  RAFT_CHECK(path.starts_with(root_), "{} is outside {}", path, root_);
  path.remove_prefix(root_.size());
  Place place;
  place.node = top_;
  while (!path.empty()) {
    const size_t end = std::min(path.find('/'), path.size());
    const std::string_view name = path.substr(0, end);
    path.remove_prefix(std::min(end + 1, path.size()));
    if (name.empty()) continue;
    if (place.node == nullptr) return Place();
    if (!place.node->directory) {
      place = Place();
      place.below_file = true;
      return place;
    }
    const Result<void> read = ReadNames(*place.node);
    if (!read) return std::unexpected(read.error());
    place.directory = place.node;
    place.name = name;
    const auto found = place.directory->names.find(name);
    place.node =
        found == place.directory->names.end() ? nullptr : found->second;
  }
  return place;
}

Result<ForgetfulNode*> ForgetfulNames::Create(const Place& place,
                                              bool directory) {
  std::string name = std::to_string(++made_);
  const std::string path = Join(nameless_, name);
  if (directory) {
    const Result<void> made = machine_.MakeDirectory(path);
    if (!made) return std::unexpected(made.error());
  } else {
    const Result<FileHandle> file = machine_.Open(path, OpenMode::kCreate);
    if (!file) return std::unexpected(file.error());
    machine_.Close(*file);
  }
  ForgetfulNode* const node = Add(directory, limbo_, std::move(name));
  node->listed = true;
  Make(*place.directory, {"", place.name, node});
  return node;
}

void ForgetfulNames::Make(ForgetfulNode& directory,
                          ForgetfulNode::Change change) {
  if (!change.erased.empty()) directory.names.erase(change.erased);
  if (!change.set.empty()) directory.names[change.set] = change.node;
  directory.changes.push_back(std::move(change));
}

bool ForgetfulNames::MayGoFirst(const ForgetfulNode& directory,
                                size_t change) {
  const ForgetfulNode::Change& late = directory.changes[change];
  const auto names = [](const ForgetfulNode::Change& one,
                        const std::string& name) {
    return !name.empty() && (one.erased == name || one.set == name);
  };
  return std::none_of(directory.changes.begin(),
                      directory.changes.begin() + static_cast<long>(change),
                      [&](const ForgetfulNode::Change& early) {
                        return names(early, late.erased) ||
                               names(early, late.set);
                      });
}

Result<void> ForgetfulNames::LetThrough(ForgetfulNode& directory,
                                        size_t change) {
  const ForgetfulNode::Change now = directory.changes[change];
  directory.changes.erase(directory.changes.begin() +
                          static_cast<long>(change));
  const std::string path = PathOf(directory);
  // What is removed may have names left that nobody has synced away.
  if (now.set.empty()) return RemoveAll(Join(path, now.erased));
  const Result<void> renamed =
      machine_.Rename(PathOf(*now.node), Join(path, now.set));
  if (!renamed) return renamed;
  now.node->parent = &directory;
  now.node->name = now.set;
  return {};
}

}  // namespace raft::durable
