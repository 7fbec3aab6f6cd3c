// The options of `raftproof run` for a guided search.
#pragma once

#include <CLI/CLI.hpp>
#include <optional>
#include <string>

#include "harness/run/campaign.h"
#include "harness/run/guide/guide.h"

namespace harness {

// Load and Save return false after they have printed an error.
class GuideFlags {
 public:
  // This object must outlive `command`'s parsing.
  void AddTo(CLI::App& command);
  // Applies the options, and checks that the guide's file can be written.
  bool Load(CampaignSpec& spec) const;
  // Writes the file of --guide, if there is one.
  bool Save(const Guide& guide) const;

 private:
  bool guided_ = false;
  std::optional<std::string> path_;
  std::optional<std::string> recipe_;
};

}  // namespace harness
