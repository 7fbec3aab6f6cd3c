// What a search that has crashed passes to its Successor.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "harness/run/campaign.h"
#include "harness/run/guide/recipe.h"

namespace harness {

// The parent of each run in progress, by seed. It is null for a fresh draw.
using RunningRecipes = std::map<uint64_t, std::shared_ptr<const RunRecipe>>;

// Packs the violations, the counts of runs and actions, and the recipes.
std::string PackProgress(const CampaignResult& result,
                         const RunningRecipes& parents);
void UnpackProgress(std::string_view bytes, CampaignResult& result,
                    RunningRecipes& parents);

}  // namespace harness
