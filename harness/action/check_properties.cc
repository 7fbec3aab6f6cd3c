#include "harness/action/check_properties.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <memory>

#include "harness/action/crash/heartbeat.h"
#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/world/printable.h"
#include "raft/cluster/state_machine.h"

namespace harness {
namespace {

// A subject applies only the numbers of commands.
kv::Store StoreOfSubject(const World& world, raft::NodeId id) {
  kv::Store store;
  for (const uint64_t command : world.member(id).commands()) {
    for (const HistoryEvent& call : world.record.history) {
      if (CommandNumber(call.client, call.sequence) == command)
        store.Apply(call.command);
    }
  }
  return store;
}

raft::StateMachine* MachineOf(const World& world, raft::NodeId id) {
  const WorkloadHost* const host = WorkloadOf(world);
  return host == nullptr ? nullptr : host->MachineOf(id);
}

std::string QueryNode(const World& world, raft::NodeId id,
                      std::string_view query) {
  if (!world.member(id).up()) return "";
  if (raft::StateMachine* machine = MachineOf(world, id))
    return machine->Query(query);
  const auto value = world.can(Capability::kValues)
                         ? world.replica(id).store().Get(query)
                         : StoreOfSubject(world, id).Get(query);
  return value ? std::string(value->view()) : "";
}

}  // namespace

raft::Result<void> Validate(const std::vector<UserProperty>& properties) {
  for (const UserProperty& property : properties) {
    const std::string& name = property.name;
    if (name.empty() || Printable(name, SIZE_MAX) != name ||
        property.holds == nullptr ||
        std::ranges::count(properties, name, &UserProperty::name) > 1) {
      return raft::Fail(raft::ErrorCode::kBadConfig,
                        fmt::format("the property '{}' needs a condition and a "
                                    "unique, printable name",
                                    Printable(name)));
    }
  }
  return {};
}

// A property reads all nodes, so the model checker must not judge an action by
// its own node alone.
void SetProperties(World& world, const std::vector<UserProperty>& properties) {
  if (properties.empty()) return;
  world.properties = std::make_shared<std::vector<UserProperty>>(properties);
  world.capabilities.Set(Capability::kIndependentNodes, false);
}

ClusterStatus StatusOf(const World& world) {
  ClusterStatus members;
  for (raft::NodeId id = 1; world.Knows(id); ++id) {
    const Member& member = world.member(id);
    const auto view = member.up() ? member.View() : invariants::NodeView();
    members.push_back(
        {.id = id,
         .up = view.up,
         .role = view.role,
         .term = view.term,
         .leader = view.lead,
         .commit = view.commit,
         .applied = view.applied,
         .first_index = view.first_index,
         .last_index = view.last_index,
         .membership = view.up ? member.membership() : raft::ConfState(),
         .machine = view.up ? MachineOf(world, id) : nullptr,
         .query = [&world, id](std::string_view query) {
           return QueryNode(world, id, query);
         }});
  }
  return members;
}

std::optional<invariants::Violation> CheckProperties(World& world) {
  const InTestedCode marker;
  const ClusterStatus members = StatusOf(world);
  world.record.held.resize(world.properties->size());
  for (size_t i = 0; i < world.properties->size(); ++i) {
    const UserProperty& property = (*world.properties)[i];
    std::string problem = "does not hold";
    std::string_view suffix;
    try {
      const bool holds = property.holds(members);
      if (holds) ++world.record.held[i];
      if (holds || !property.always) continue;
    } catch (const std::exception& thrown) {
      problem = "throws: " + Printable(thrown.what());
      suffix = " throws";
    }
    auto violation = world.filter.Pass(
        invariants::Violation{std::string(kUserProperty),
                              fmt::format("“{}” {}", property.name, problem),
                              property.name + std::string(suffix)});
    if (violation)
      return world.host ? TouchHost(world).Judge(violation) : violation;
  }
  return std::nullopt;
}

bool HasPropertyOf(const std::vector<UserProperty>& properties,
                   std::string_view evidence) {
  return std::ranges::any_of(properties, [&](const UserProperty& property) {
    const std::string quoted = fmt::format("“{}” ", property.name);
    return evidence.starts_with(property.always ? quoted : quoted + "throws");
  });
}

std::map<std::string, uint64_t> UserGoals(const World& world) {
  std::map<std::string, uint64_t> goals;
  const std::vector<uint64_t>& held = world.record.held;
  for (size_t i = 0; world.properties && i < world.properties->size(); ++i) {
    const UserProperty& property = (*world.properties)[i];
    if (property.always) continue;
    goals[std::string(kUserGoalPrefix) + property.name] =
        i < held.size() ? held[i] : 0;
  }
  return goals;
}

}  // namespace harness
