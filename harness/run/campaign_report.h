// What a campaign says at its end, to people and to programs.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/campaign.h"
#include "harness/run/minimized.h"

namespace harness {

// A trace that was made short, and where it is. Empty names where it was not.
struct Shortened {
  size_t actions = 0;
  Kept kept;
};

// What the search cost on a subject, without the minimization.
struct SubjectStats {
  std::string name;
  uint64_t requests = 0;
  uint64_t processes = 0;
  double harness_cpu_seconds = 0;
  double subject_cpu_seconds = 0;
};

struct CampaignReport {
  const CampaignSpec& spec;
  const CampaignResult& result;
  // One for each of `result.fallen`, or fewer.
  const std::vector<Shortened>& shortened;
  std::string folder;     // Of the traces.
  std::string options;    // Of the command line.
  std::string commit;     // Of the sources; empty if nobody knows.
  bool counters = false;  // With a line for each that is not 0.
  std::optional<SubjectStats> subject = std::nullopt;
  bool opens_with_violations = false;
};

// Follows the evidence of what fell where nothing is promised.
inline constexpr std::string_view kBeyondAtlas = " (outside the fault model)";

// Where the trace of what fell is stored.
std::string PathOf(const std::string& folder, const Fallen& fallen);

// Where the transcript of a violation that is not reproducible is stored.
std::string TranscriptPathOf(const std::string& folder, const Fallen& fallen);

// The last line of a search without a violation.
std::string VerdictLine(const SearchVerdict& verdict);

std::string TextOf(const CampaignReport& report);

// Without the keys of AddRecord.
nlohmann::json JsonOf(const CampaignReport& report);

}  // namespace harness
