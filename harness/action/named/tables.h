// Selects among the backends' tables of named actions.
#pragma once

#include <vector>

#include "harness/action/backend/cluster.h"
#include "harness/action/named/named_action.h"
#include "harness/world/setup.h"

namespace harness {

// `subject` is null for the core.
const ActionTable& ActionsOf(const Setup& setup,
                             const SubjectSettings* subject);

std::vector<const ActionTable*> ActionTables();

}  // namespace harness
