#include "harness/action/named/tables.h"

#include <algorithm>
#include <string_view>

#include "harness/action/named/node_faults.h"
#include "harness/action/named/server_actions.h"
#include "harness/action/named/storage_faults.h"

namespace harness {

const ActionTable& ActionsOf(const Setup& setup,
                             const SubjectSettings* subject) {
  const auto drive = static_cast<Drive>(setup.drive);
  if (drive == Drive::kNode) return NodeFaults();
  if (drive == Drive::kServer) {
    const auto has_phase = [subject](std::string_view prefix) {
      return subject != nullptr &&
             std::ranges::any_of(subject->options, [&](const auto& option) {
               return option.first == "phase" &&
                      option.second.starts_with(prefix);
             });
    };
    if (has_phase("soak")) return server_sim::SoakPhaseActions();
    return has_phase("load") ? server_sim::LoadPhaseActions()
                             : server_sim::FaultPhaseActions();
  }
  if (subject != nullptr) return SubjectFaults();
  return drive == Drive::kDisk ? DiskFaults() : CoreFaults();
}

std::vector<const ActionTable*> ActionTables() {
  return {&CoreFaults(),
          &DiskFaults(),
          &SubjectFaults(),
          &NodeFaults(),
          &server_sim::FaultPhaseActions(),
          &server_sim::LoadPhaseActions(),
          &server_sim::SoakPhaseActions()};
}

}  // namespace harness
