#include "harness/view/waits.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "harness/action/host.h"
#include "harness/flags/plural.h"
#include "harness/view/words.h"
#include "raft/tracker/tracker.h"

namespace harness {
namespace {

// The leader of the highest term, or null.
const Member* LeaderOf(const World& world) {
  const Member* leader = nullptr;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    const Member& member = world.member(id);
    if (member.up() && member.leads() &&
        (leader == nullptr || member.View().term > leader->View().term)) {
      leader = &member;
    }
  }
  return leader;
}

bool Lists(const raft::Configuration& members, raft::NodeId id) {
  return members.voters.Contains(id) || raft::Contains(members.learners, id);
}

// What one node that is up waits for.
class NodeWaits {
 public:
  NodeWaits(const World& world, const Member& node, const Member* leader)
      : world_(world), node_(node), view_(node.View()), leader_(leader) {}

  std::vector<std::string> All() {
    if (view_.role == raft::Role::kLeader) {
      AddOfLeader();
    } else if (view_.role == raft::Role::kFollower) {
      AddOfFollower();
    } else {
      AddOfCandidate();
    }
    AddUnapplied();
    if (node_.CanSync()) Add("a write to its disk");
    return std::move(waits_);
  }

 private:
  template <typename... Arguments>
  void Add(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    waits_.push_back(
        fmt::format(format, std::forward<Arguments>(arguments)...));
  }

  void AddOfLeader() {
    if (view_.commit < view_.last_index) {
      Add("the commit of {}", Entries(view_.commit + 1, view_.last_index));
    }
    std::vector<invariants::PeerView> peers;
    node_.Peers(peers);
    for (const invariants::PeerView& peer : peers) {
      if (peer.id == node_.id()) continue;
      if (peer.awaits_snapshot) {
        Add("the outcome of its snapshot for node {}", peer.id);
      } else if (peer.match < view_.last_index) {
        Add("node {} to acknowledge {}", peer.id,
            Entries(peer.match + 1, view_.last_index));
      }
    }
    if (view_.transferee != raft::kNone) {
      Add("node {} to take over the leadership", view_.transferee);
    }
  }

  void AddOfCandidate() {
    const bool pre = view_.role == raft::Role::kPreCandidate;
    const raft::JointVoters& voters = node_.configuration().voters;
    std::string quorum;
    for (const raft::IdList* ids : {&voters.incoming, &voters.outgoing}) {
      if (ids->empty()) continue;
      quorum += fmt::format("{} a majority of {}",
                            quorum.empty() ? " from" : " and of",
                            Nodes({ids->begin(), ids->end()}));
    }
    Add("{} for term {}{}", pre ? "pre-votes" : "votes",
        view_.term + (pre ? 1 : 0), quorum);
  }

  void AddOfFollower() {
    if (leader_ == nullptr) return Add("a leader");
    const invariants::NodeView ahead = leader_->View();
    // Subjects need not report their leader.
    if (view_.term != ahead.term ||
        (!world_.can(Capability::kLabels) && view_.lead != leader_->id())) {
      Add("contact with leader {} of term {}", leader_->id(), ahead.term);
    }
    if (view_.last_index + 1 < ahead.first_index) {
      Add("a snapshot, because the leader has compacted {}",
          Entries(view_.last_index + 1, ahead.first_index - 1));
    } else if (view_.last_index < ahead.last_index) {
      Add("{} from the leader",
          Entries(view_.last_index + 1, ahead.last_index));
    } else if (view_.commit < ahead.commit) {
      Add("the leader's commit index {}", ahead.commit);
    }
  }

  void AddUnapplied() {
    if (world_.can(Capability::kAppliedIndex)) {
      if (view_.applied >= view_.commit) return;
      return Add("its state machine to apply {}",
                 Entries(view_.applied + 1, view_.commit));
    }
    size_t most = 0;
    for (raft::NodeId id = 1; id <= world_.setup().total(); ++id) {
      most = std::max(most, world_.member(id).commands().size());
    }
    const size_t own = world_.member(node_.id()).commands().size();
    if (own < most) {
      Add("{} that another node has applied", Plural(most - own, "command"));
    }
  }

  const World& world_;
  const Member& node_;
  const invariants::NodeView view_;
  const Member* const leader_;
  std::vector<std::string> waits_;
};

std::string CutLinksTo(const World& world, raft::NodeId to) {
  std::vector<raft::NodeId> senders;
  for (raft::NodeId from = 1; from <= world.setup().total(); ++from) {
    if (from != to && world.network.IsCut(from, to)) senders.push_back(from);
  }
  if (senders.empty()) return "";
  return fmt::format(" It cannot receive from {}.", Nodes(senders));
}

}  // namespace

std::string WaitsOfNode(const World& world, raft::NodeId id) {
  const Member* const leader = LeaderOf(world);
  if (leader != nullptr && leader->id() != id &&
      !Lists(leader->configuration(), id)) {
    return fmt::format("It is not in the configuration of leader {}.",
                       leader->id());
  }
  const std::vector<std::string> waits =
      NodeWaits(world, world.member(id), leader).All();
  if (waits.empty())
    return "It shows nothing outstanding." + CutLinksTo(world, id);
  return fmt::format("It waits for {}.{}", fmt::join(waits, ", and for "),
                     CutLinksTo(world, id));
}

std::vector<std::string> WaitsOfClients(const World& world) {
  std::vector<std::string> sentences;
  for (uint64_t client = 1; client <= world.clients.count(); ++client) {
    const Call* const call = world.clients.OpenCall(client);
    if (call == nullptr) continue;
    sentences.push_back(
        fmt::format("Client {} waits for the response to its {}.", client,
                    call->is_read ? "read" : "write"));
  }
  return sentences;
}

}  // namespace harness
