#include "harness/run/guide/guide_command.h"

#include <fmt/format.h>

#include <cstdio>
#include <memory>
#include <string_view>
#include <utility>

#include "harness/run/guide/recipe.h"
#include "raft/base/error.h"

namespace harness {
namespace {

bool RefuseOption(std::string_view option, const raft::Error& error) {
  fmt::print(stderr, "raftproof run: {}: {}\n", option, error.Text());
  return false;
}

}  // namespace

void GuideFlags::AddTo(CLI::App& command) {
  command.add_flag("--guided", guided_,
                   "spend most runs on variations of earlier runs that reached "
                   "rare coverage goals");
  command.add_option("--guide", path_,
                     "as --guided, and keep what the search learns in this "
                     "file; use one for each program and set of options");
  command.add_option("--vary", recipe_,
                     "make every run a variation of this recipe, which a "
                     "guided search prints with a violation");
}

bool GuideFlags::Load(CampaignSpec& spec) const {
  spec.first.guided = guided_ || path_;
  if (spec.first.guided) spec.guide.emplace();
  if (recipe_) {
    raft::Result<RunRecipe> recipe = ParseRecipe(*recipe_);
    if (!recipe) return RefuseOption("--vary", recipe.error());
    spec.first.parent = std::make_shared<RunRecipe>(*std::move(recipe));
  }
  if (!path_) return true;
  raft::Result<Guide> guide = ReadGuide(*path_);
  if (!guide) return RefuseOption("--guide", guide.error());
  spec.guide = *std::move(guide);
  return Save(*spec.guide);
}

bool GuideFlags::Save(const Guide& guide) const {
  if (!path_) return true;
  const raft::Result<void> written = WriteGuide(*path_, guide);
  return written || RefuseOption("--guide", written.error());
}

}  // namespace harness
