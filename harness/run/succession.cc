// What a search that has crashed passes to its Successor.
#include <tuple>

#include "harness/action/crash/arguments.h"
#include "harness/run/campaign.h"
#include "harness/run/guide/recipe.h"

namespace harness {
namespace {

auto ProgressFields(auto& result) {
  return std::tie(result.runs, result.actions, result.calls,
                  result.seeds_of_calls, result.violations);
}

auto FallenFields(auto& one) {
  return std::tie(one.seed, one.signature, one.times, one.times_in_calls,
                  one.violation.invariant, one.violation.evidence,
                  one.violation.key, one.actions_to_find, one.runs_to_find,
                  one.seconds_to_find, one.replaced);
}

template <typename T>
T TakePacked(std::string_view& bytes) {
  T value = {};
  UnpackArgument(value, bytes);
  return value;
}

void PackRecipe(const RunRecipe* recipe, std::string& bytes) {
  PackArgument(recipe != nullptr ? ToText(*recipe) : std::string(), bytes);
}

std::shared_ptr<const RunRecipe> TakeRecipe(std::string_view& bytes) {
  const auto text = TakePacked<std::string>(bytes);
  return text.empty() ? nullptr
                      : std::make_shared<RunRecipe>(ParseRecipe(text).value());
}

}  // namespace

std::string PackProgress(const CampaignResult& result,
                         const RunningRecipes& parents) {
  std::string bytes;
  PackArgument(ProgressFields(result), bytes);
  PackArgument(result.fallen.size(), bytes);
  for (const Fallen& one : result.fallen) {
    PackArgument(FallenFields(one), bytes);
    PackArgument(ToText(one.trace), bytes);
    PackRecipe(one.parent.get(), bytes);
  }
  for (const auto& [seed, parent] : parents) {
    PackArgument(seed, bytes);
    PackRecipe(parent.get(), bytes);
  }
  return bytes;
}

void UnpackProgress(std::string_view bytes, CampaignResult& result,
                    RunningRecipes& parents) {
  auto counts = ProgressFields(result);
  UnpackArgument(counts, bytes);
  result.fallen.resize(TakePacked<size_t>(bytes));
  for (Fallen& one : result.fallen) {
    auto fields = FallenFields(one);
    UnpackArgument(fields, bytes);
    one.trace = ParseTrace(TakePacked<std::string>(bytes)).value();
    one.parent = TakeRecipe(bytes);
  }
  while (!bytes.empty()) {
    const auto seed = TakePacked<uint64_t>(bytes);
    parents[seed] = TakeRecipe(bytes);
  }
}

}  // namespace harness
