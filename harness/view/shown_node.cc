#include "harness/view/shown_node.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <vector>

#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/view/deferred_work.h"
#include "raft/tracker/tracker.h"

namespace harness {
namespace {

std::string DescribeIds(const raft::IdList& ids) {
  return fmt::format("({})", fmt::join(ids, " "));
}

// As raft::Describe, but with decimal ids.
std::string DescribeMembers(const raft::Configuration& members) {
  std::string text = "voters=" + DescribeIds(members.voters.incoming);
  if (members.voters.joint()) {
    text += "&&" + DescribeIds(members.voters.outgoing);
  }
  if (!members.learners.empty()) {
    text += " learners=" + DescribeIds(members.learners);
  }
  if (!members.learners_next.empty()) {
    text += " learners_next=" + DescribeIds(members.learners_next);
  }
  if (members.auto_leave) text += " autoleave";
  return text;
}

MemberKind KindOf(raft::NodeId id, const raft::Configuration& members) {
  if (members.voters.incoming.empty()) return MemberKind::kEmpty;
  if (raft::Contains(members.learners, id)) return MemberKind::kLearner;
  const bool votes = raft::Contains(members.voters.incoming, id) ||
                     raft::Contains(members.voters.outgoing, id);
  return votes ? MemberKind::kVoter : MemberKind::kNonMember;
}

// Each durable entry was in the node's log before, and so is in the pool.
std::vector<size_t> DurableLog(const DrivenMember& member,
                               const ShownEntries& entries) {
  const invariants::DurableView durable = member.Durable();
  std::vector<size_t> log;
  for (raft::Index index = durable.last_index;
       index > durable.snapshot_index && log.size() < kShownEntries; --index) {
    const auto position = entries.Find(
        {.term = member.DurableTermAt(index).value_or(0), .index = index});
    if (!position) break;
    log.push_back(*position);
  }
  std::ranges::reverse(log);
  return log;
}

}  // namespace

ShownNode ShowNode(const World& world, raft::NodeId id, ShownEntries& entries) {
  const Member& member = world.member(id);
  ShownNode node;
  node.view = member.View();
  node.unsynced = member.unsynced();
  if (member.on_files()) node.loses_below = member.crash_options() - 1;
  node.unsure = member.unsure();
  if (world.can(Capability::kLabels)) {
    const auto list = world.member(id).commands();
    node.list.assign(list.begin(), list.end());
    node.awaits_sync = AwaitsSync(world, id);
    node.has_input = member.CanTake();
  }
  if (!member.up()) {
    if (world.can(Capability::kLibrary))
      node.durable_log = DurableLog(world.driven(id), entries);
    return node;
  }
  node.configuration = DescribeMembers(member.configuration());
  node.kind = KindOf(id, member.configuration());
  const raft::Index end = node.view.last_index + 1;
  const raft::Index low = std::max<raft::Index>(
      node.view.first_index, end > kShownEntries ? end - kShownEntries : 0);
  raft::EntryList log;
  member.Entries(low, end, log);
  for (const raft::Entry& entry : log) {
    const WorkloadHost* const host = WorkloadOf(world);
    node.log.push_back(
        entries.PositionOf(host == nullptr ? entry : host->Shown(entry)));
  }
  return node;
}

}  // namespace harness
