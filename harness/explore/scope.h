// The scope of a search: what it left out, and whether a pass means anything.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/action/backend/cluster.h"
#include "harness/explore/explore_options.h"
#include "harness/explore/model.h"
#include "harness/trace/verdict/search_record.h"
#include "harness/world/capabilities.h"

namespace harness {

// Lets `options` lift each cap that the assignments in `set` do not name.
void LiftDefaultCaps(std::span<const std::string> set, ExploreOptions& options);
// Nothing unless such a cap has cut a complete search by deviations.
std::optional<Model> WithLiftedCaps(Model model, const ExploreOptions& options,
                                    const Exploration& found);

struct ExploreRequest {
  // The user's assignments, without those of a model file.
  std::vector<std::string> set = {};
  // True if the bounds were drawn, or a stated count has confirmed them.
  bool trusts_bounds = false;
};

// Completes a record from BeginRecord. A search shows nothing if no node led,
// or if a requested call or fault never happened.
void RecordExploration(const Model& model, const ExploreRequest& request,
                       const Exploration& found, SearchRecord& record);

// A line each.
std::vector<std::string> RestrictionsOfBackend(const SubjectSettings& settings,
                                               Capabilities can);

}  // namespace harness
