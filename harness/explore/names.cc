#include "harness/explore/names.h"

#include <algorithm>
#include <numeric>
#include <tuple>

namespace harness {
namespace {

// What tells a node from others, but for its name.
uint64_t KindOf(const Setup& setup, uint64_t id) {
  uint64_t kind = id <= setup.nodes ? 0 : id <= setup.members() ? 1 : 2;
  for (const SetupField& field : SetupFields()) {
    if (field.is_per_node) kind = kind << 1 | (setup.*field.member >> (id - 1) & 1);
  }
  return kind;
}

}  // namespace

std::vector<Names> RenamingsOf(const Model& model, bool symmetry) {
  Names names(model.setup.total() + 1);
  std::iota(names.begin(), names.end(), 0);
  // The bytes of a disk's files contain node ids.
  const bool has_files =
      model.setup.drive == static_cast<uint64_t>(Drive::kDisk);
  if (!symmetry || has_files || model.Limit(Budget::kChanges) != 0)
    return {names};
  std::vector<Names> renamings;
  do {
    bool same = true;
    for (uint64_t id = 1; id < names.size(); ++id) {
      same &= KindOf(model.setup, id) == KindOf(model.setup, names[id]);
    }
    if (same) renamings.push_back(names);
  } while (std::next_permutation(names.begin() + 1, names.end()));
  return renamings;
}

invariants::Ghost Renamed(const invariants::Ghost& ghost, const Names& names) {
  const auto name = [&](raft::NodeId id) {
    return id < names.size() ? names[id] : id;
  };
  invariants::Ghost renamed = ghost;
  for (auto& leader : renamed.leaders) leader.node = name(leader.node);
  for (auto& vote : renamed.votes) {
    vote.node = name(vote.node);
    vote.candidate = name(vote.candidate);
  }
  std::sort(renamed.votes.begin(), renamed.votes.end(),
            [](const auto& a, const auto& b) {
              return std::tie(a.node, a.term) < std::tie(b.node, b.term);
            });
  for (auto& gave : renamed.gave_time) gave.node = name(gave.node);
  std::sort(renamed.gave_time.begin(), renamed.gave_time.end(),
            [](const auto& a, const auto& b) { return a.node < b.node; });
  for (auto& candidate : renamed.asked) candidate.node = name(candidate.node);
  std::sort(renamed.asked.begin(), renamed.asked.end(),
            [](const auto& a, const auto& b) {
              return std::tie(a.term, a.node) < std::tie(b.term, b.node);
            });
  // By node, as long as the highest node that promised: here all have a place.
  renamed.promised.assign(names.size(), 0);
  for (raft::NodeId id = 0; id < ghost.promised.size(); ++id) {
    renamed.promised[name(id)] = ghost.promised[id];
  }
  return renamed;
}

}  // namespace harness
