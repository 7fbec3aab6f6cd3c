#include "harness/run/guide/recipe.h"

#include <fmt/format.h>

#include <optional>
#include <span>
#include <vector>

#include "harness/action/named/file_sites.h"

namespace harness {

std::string ToText(const RunRecipe& recipe) {
  std::string text =
      fmt::format("{}:{}", recipe.strategy->name, recipe.weights);
  for (const uint64_t site : recipe.aims) text += fmt::format(":{}", site);
  return text + " " + ToText(recipe.cluster);
}

raft::Result<RunRecipe> ParseRecipe(std::string_view text) {
  const std::vector<std::string_view> words = SplitAt(" ", text);
  const std::vector<std::string_view> head =
      SplitAt(":", words.empty() ? "" : words.front());
  const std::optional<uint64_t> weights =
      head.size() >= 2 ? ParseDigits(head[1]) : std::nullopt;
  if (!weights) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "a recipe begins with STRATEGY:NUMBER");
  }
  RunRecipe recipe = {
      .cluster = {}, .strategy = FindStrategy(head[0]), .weights = *weights};
  if (recipe.strategy == nullptr) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      fmt::format("unknown strategy '{}'", head[0]));
  }
  for (const std::string_view word : std::span(head).subspan(2)) {
    recipe.aims.push_back(ParseDigits(word).value_or(kFileSites));
    if (recipe.aims.back() < kFileSites) continue;
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      fmt::format("unknown file site '{}'", word));
  }
  for (const std::string_view word : std::span(words).subspan(1)) {
    if (auto set = SetWord(recipe.cluster, word); !set) {
      return std::unexpected(set.error());
    }
  }
  if (auto valid = ValidateForSubject(recipe.cluster.setup); !valid) {
    return std::unexpected(valid.error());
  }
  if (!recipe.aims.empty() && !recipe.cluster.is_node()) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "only a recipe with drive=node has file sites");
  }
  return recipe;
}

}  // namespace harness
