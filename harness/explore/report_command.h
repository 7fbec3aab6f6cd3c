// What `raftproof explore` prints.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "harness/explore/explore_options.h"
#include "harness/explore/model.h"
#include "harness/explore/start/from_runs.h"

namespace harness::explore_report {

// `shown_at` is the time of the last line, in seconds.
void ShowProgress(const ExploreCounts& counts, double& shown_at);
void ShowReport(const Model& model, const Exploration& found);
// Returns true if it printed the advice, which is for slow searches.
bool SuggestStateHash(const Model& model, double seconds);
void ShowStarts(const DrawnSearches& drawn);

// Returns the setup whose place in the fault model the report states.
Setup SetupForFaultModel(const Model& model, const Exploration& found);

// `trace` is the path of the counterexample.
nlohmann::json JsonOf(const Model& model, const Exploration& found,
                      const std::string& trace,
                      const std::vector<std::string>& missed_goals);
nlohmann::json JsonOf(const DrawnSearches& drawn);

}  // namespace harness::explore_report
