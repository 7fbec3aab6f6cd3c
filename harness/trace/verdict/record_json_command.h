// The JSON reports of commands. Campaigns read them.
#pragma once

#include <nlohmann/json.hpp>

#include "harness/trace/verdict/search_record.h"

namespace harness {

// Adds `search`, with the record and its verdict, and the lists of omissions.
void AddRecord(const SearchRecord& record, nlohmann::json& report);

// From now on, only PrintJson reaches standard output. All that the code under
// test prints goes to standard error.
void ReserveOutputForJson();
void PrintJson(const nlohmann::json& report);

}  // namespace harness
