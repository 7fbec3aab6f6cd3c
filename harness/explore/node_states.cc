#include "harness/explore/node_states.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <set>
#include <vector>

namespace harness {

std::string ListNodeStates(const Parts& parts) {
  constexpr std::array kRoles = {"follower", "candidate", "leader",
                                 "pre_candidate"};
  std::set<std::string> lines;
  for (PartId id = 0; id < parts.replicas.size(); ++id) {
    const Member& node = *parts.replicas[id].member;
    if (!node.up()) continue;
    const invariants::NodeView view = node.View();
    raft::EntryList entries;
    node.Entries(view.first_index, view.last_index + 1, entries);
    std::vector<std::string> log;
    for (const raft::Entry& entry : entries) {
      log.push_back(fmt::format("[{},{}]", entry.term, !entry.data.empty()));
    }
    lines.insert(fmt::format(
        R"({{"node":{},"role":"{}","term":{},"vote":{},"commit":{},)"
        R"("first":{},"log":[{}]}})"
        "\n",
        node.id(), kRoles[static_cast<size_t>(view.role)], view.term, view.vote,
        view.commit, view.first_index, fmt::join(log, ",")));
  }
  return fmt::format("{}", fmt::join(lines, ""));
}

}  // namespace harness
