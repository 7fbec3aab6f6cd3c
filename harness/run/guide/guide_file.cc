// The file of `--guide`: {GOAL: {"uses": N, "recipes": [[ADDED_AT, RECIPE,
// SCORE], ...]}}, with the newest recipe last.
#include <fmt/format.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string>
#include <system_error>
#include <utility>

#include "harness/action/check_properties.h"
#include "harness/run/guide/guide.h"
#include "harness/trace/files.h"

namespace harness {
namespace {

std::string GoalName(size_t goal) {
  return std::string(
      invariants::Name(static_cast<invariants::Milestone>(goal)));
}

// Throws if the value has another form.
Guide::Goal GoalOf(const nlohmann::json& json) {
  Guide::Goal goal = {.uses = json.at("uses").get<uint64_t>(), .entries = {}};
  for (const nlohmann::json& entry : json.at("recipes")) {
    raft::Result<RunRecipe> recipe =
        ParseRecipe(entry.at(1).get<std::string>());
    if (!recipe) throw std::runtime_error(std::string(recipe.error().Text()));
    goal.entries.push_back(
        {.recipe = std::make_shared<RunRecipe>(*std::move(recipe)),
         .added_at = entry.at(0).get<uint64_t>(),
         .score = entry.at(2).get<uint64_t>()});
  }
  return goal;
}

// Throws likewise. Goals of other versions are checked and not used.
Guide ParseGuide(const std::string& text) {
  const nlohmann::json json = nlohmann::json::parse(text);
  if (!json.is_object()) throw std::runtime_error("expected a JSON object");
  Guide::Goals goals;
  Guide::NamedGoals user_goals;
  for (const auto& item : json.items()) {
    const Guide::Goal goal = GoalOf(item.value());
    if (item.key().starts_with(kUserGoalPrefix) && !goal.entries.empty()) {
      user_goals[item.key()] = goal;
    }
    for (size_t i = 0; i < goals.size(); ++i) {
      if (GoalName(i) == item.key()) goals[i] = goal;
    }
  }
  return Guide(std::move(goals), std::move(user_goals));
}

}  // namespace

raft::Result<Guide> ReadGuide(const std::string& path) {
  std::error_code failed;
  if (!std::filesystem::exists(path, failed) && !failed) return Guide();
  const raft::Result<std::string> text = ReadFile(path);
  if (!text) return std::unexpected(text.error());
  try {
    return ParseGuide(*text);
  } catch (const std::exception& error) {
    return raft::Fail(raft::ErrorCode::kBadBytes,
                      fmt::format("{}: not a guide: {}", path, error.what()));
  }
}

raft::Result<void> WriteGuide(const std::string& path, const Guide& guide) {
  nlohmann::json json = nlohmann::json::object();
  Guide::NamedGoals all = guide.user_goals();
  for (size_t i = 0; i < guide.goals().size(); ++i) {
    all[GoalName(i)] = guide.goals()[i];
  }
  for (const auto& [name, goal] : all) {
    if (goal.entries.empty()) continue;
    nlohmann::json& stored = json[name];
    stored["uses"] = goal.uses;
    for (const Guide::Entry& entry : goal.entries) {
      stored["recipes"].push_back(
          {entry.added_at, ToText(*entry.recipe), entry.score});
    }
  }
  return WriteFile(path, json.dump() + "\n");
}

}  // namespace harness
