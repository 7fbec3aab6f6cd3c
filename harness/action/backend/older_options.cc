#include "harness/action/backend/older_options.h"

#include <map>

namespace harness {

// An absent option had its first value. `old_changes` also refuses joint
// changes and turns the ids off, which would move all later entries. A run with
// either stays closer to the stored one with receipts.
void UpgradeNodeOptions(
    std::vector<std::pair<std::string, std::string>>& options,
    bool reconfigures) {
  std::map<std::string, std::string> stored(options.begin(), options.end());
  if (stored.contains("old_changes")) return;
  stored.emplace("older_leaders", "all");
  stored.emplace("identity", "off");
  const bool by_bytes = stored["older_leaders"] != "none" &&
                        stored["identity"] == "off" && !reconfigures;
  std::erase_if(options, [](const auto& option) {
    return option.first == "older_leaders" || option.first == "judges_reads" ||
           option.first == "demands_success";
  });
  for (auto& [name, value] : options) {
    if (name == "term_bound_step" && value == "none") value = "unlimited";
  }
  options.emplace_back("old_changes", by_bytes ? "1" : "0");
}

void MoveOptionsToSetup(
    std::vector<std::pair<std::string, std::string>>& options, Setup& setup) {
  std::erase_if(options, [&](const auto& option) {
    return option.first == "empty_repeated_probes" &&
           Set(setup, option.first + "=" + option.second);
  });
}

}  // namespace harness
