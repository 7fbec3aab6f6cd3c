// The scope of a search: what it left out, and whether a pass means anything.
#pragma once

#include <string>
#include <vector>

#include "harness/action/backend/cluster.h"
#include "harness/explore/explore_options.h"
#include "harness/explore/model.h"
#include "harness/world/capabilities.h"

namespace harness {

// Returns why a complete search is no pass, with the bounds to raise: no node
// led, or a requested proposal, read, change or transfer never happened. Empty
// if it is a pass.
std::string WhyVacuous(const Model& model, const Exploration& found);

// These return the restrictions of a search, a line each.
std::vector<std::string> RestrictionsOfBounds(const Model& model,
                                              const Exploration& found);
std::vector<std::string> RestrictionsOfBackend(const SubjectSettings& settings,
                                               Capabilities can);

}  // namespace harness
