// Verdict: what is found out about a history, and how it is told.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "harness/lin/loaded.h"
#include "invariants/linearizability/check.h"

namespace harness {

struct Verdict {
  std::string name;  // Of the file or files.
  Loaded loaded;
  const lin::Model* model = nullptr;
  lin::Report report;
  double seconds = 0;  // OtherReading included.
  // Why there was nothing to decide, in a few words; empty if there was.
  std::string nothing;
  // Of a failure: options with which the history passes, and what they assume.
  std::string passes_with;
  std::string passes_if;
};

// Why a history has no operation of which somebody knows how it ended; empty if
// it has one.
std::string WhyNothing(const Loaded& loaded);

// 0 linearizable, 1 not, 3 undecided, or nothing to decide.
int ExitCodeOf(const Verdict& verdict);

// `linearizable` and so on.
std::string_view NameOf(lin::Verdict verdict);

// The engines that had the last word, each once.
std::string EnginesOf(const lin::Report& report);

// An option that may change the verdict, in a sentence without its point; empty
// if there is none.
std::string HintOf(const Verdict& verdict);

// The conflict of a part, with times as the file has them.
std::string ExplainPart(const Verdict& verdict, const lin::PartReport& part);

// How far an undecided history is known to be linearizable.
std::string DecidedPrefix(const Verdict& verdict);

// Some lines for people.
std::string InText(const Verdict& verdict);

// With `orders`, also those that were found.
nlohmann::ordered_json InJson(const Verdict& verdict, bool orders);

// What is known of each key.
struct KeyVerdict {
  uint32_t key = 0;  // An index of History::keys.
  lin::Verdict verdict = lin::Verdict::kLinearizable;
  size_t operations = 0;
  std::string engines;
  const lin::PartReport* worst = nullptr;  // A part that has this verdict.
};
std::vector<KeyVerdict> VerdictsByKey(const Verdict& verdict);

}  // namespace harness
