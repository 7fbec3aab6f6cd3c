#include "harness/backends/node/node_backend.h"

#include <fmt/format.h>

#include <exception>
#include <type_traits>
#include <utility>

#include "harness/action/interpreter.h"
#include "harness/backends/node/run_state.h"

namespace harness::node_sim {

template <typename Work>
bool NodeBackend::On(raft::NodeId id, const Work& work) {
  node_sim::Host& host = *live_->hosts[id - 1];
  return !live_->run.events.violated() && host.Handle([&] {
    if constexpr (!std::is_void_v<decltype(work(host))>) return work(host);
    work(host);
    return true;
  });
}

World NodeBackend::Begin(const std::shared_ptr<LiveCluster>& live) {
  const Setup& setup = live->cluster.setup;
  std::vector<std::shared_ptr<Member>> members;
  for (raft::NodeId id = 1; id <= setup.total(); ++id) {
    members.push_back(std::make_shared<NodeMember>(setup, id));
    live->hosts.push_back(
        std::make_unique<node_sim::Host>(live->run, live->hosts, id));
  }
  World world(setup, std::move(members));
  const auto backend = std::make_shared<NodeBackend>();
  world.host = backend;
  backend->live_ = live;
  backend->Enter(world);
  for (raft::NodeId id = 1; id <= setup.total(); ++id) {
    backend->On(id, [](node_sim::Host& host) { host.Start(0); });
  }
  backend->violation_ = live->run.events.violation();
  return world;
}

Abilities NodeBackend::abilities() const {
  return {.loopback = true,
          .long_values = false,
          .compacts = false,
          .overlaps_calls = live_->run.settings.calls_max > 2,
          .own_faults = true,
          .yields_when_sick = live_->run.settings.yields_when_sick != 0,
          .applied_index = false,
          .snapshot_status = false,
          .foresees_memberships = false,
          .liveness_rounds = live_->liveness_rounds};
}

void NodeBackend::Rewind(World& world) {
  const auto fresh =
      std::make_shared<LiveCluster>(live_->run.workload, live_->cluster);
  fresh->liveness_rounds = live_->liveness_rounds;
  fresh->undecided = live_->undecided;
  World repeated = Begin(fresh);
  for (const Action& action : std::span(live_->actions).first(actions_)) {
    repeated.host->Apply(repeated, action);
  }
  world.ShareMembers(repeated);
  live_ = fresh;
}

void NodeBackend::Enter(World& world) {
  if (actions_ != live_->actions.size()) Rewind(world);
  live_->run.world = &world;
  live_->run.backend = this;
  live_->run.events.Attach(world.record.milestones, notes_);
}

bool NodeBackend::Do(World& world, const Action& action) {
  Enter(world);
  live_->actions.push_back(action);
  ++actions_;
  const bool took_effect = Interpret(world, action, *this);
  commands_ = live_->run.ledger.list().size();
  violation_ = live_->run.events.violation();
  return took_effect;
}

std::optional<invariants::Violation> NodeBackend::Finish(World& world) {
  if (violation_) return violation_;
  Enter(world);
  RunState& run = live_->run;
  try {
    if (run.workload.model.model != nullptr && !CheckHistory(run) &&
        live_->undecided != nullptr) {
      ++*live_->undecided;
    }
  } catch (const std::exception& exception) {
    run.events.Panic(1, exception.what());
  }
  return violation_ = run.events.violation();
}

raft::Entry NodeBackend::Shown(const raft::Entry& entry) const {
  raft::Entry shown = {.term = entry.term, .index = entry.index};
  if (entry.type != raft::EntryType::kNormal) {
    shown.data = raft::Payload("membership change");
  } else if (const Operation* const operation =
                 live_->run.operations.Unwrap(entry.data.view())) {
    shown.data = raft::Payload(fmt::format("command {}", operation->command));
  }
  return shown;
}

void NodeBackend::Deliver(World& /*world*/, const Action& action,
                          const raft::Message& label) {
  On(action.peer, [&](node_sim::Host& host) { host.Deliver(label.vote); });
}

void NodeBackend::Dropped(World& world, const Action& action) {
  if (action.type != raft::MessageType::kSnapStatus) return;
  world.record.milestones.Add(invariants::Milestone::kChunksLostReply);
}

bool NodeBackend::HealOwnFaults(World& world, const Action& action) {
  if (action.option != kHealOwnFaults) return false;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    On(id, [](node_sim::Host& host) { host.Heal(); });
  }
  return true;
}

bool NodeBackend::SendCall(World& /*world*/, const Action& action,
                           const Call& call) {
  return On(action.node,
            [&](node_sim::Host& host) { host.Send(action, call); });
}

bool NodeBackend::DoOnNode(World& /*world*/, const Action& action) {
  return On(action.node,
            [&](node_sim::Host& host) { return host.Act(action); });
}

}  // namespace harness::node_sim
