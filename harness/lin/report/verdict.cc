#include "harness/lin/report/verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "harness/flags/plural.h"
#include "harness/lin/report/left_out.h"

namespace harness {
namespace {

// Of two, the one that counts for the whole.
lin::Verdict Worse(lin::Verdict a, lin::Verdict b) {
  for (const auto verdict : {lin::Verdict::kNot, lin::Verdict::kUndecided}) {
    if (a == verdict || b == verdict) return verdict;
  }
  return lin::Verdict::kLinearizable;
}

}  // namespace

std::string HintOf(const Verdict& verdict) {
  if (verdict.passes_with.empty()) return "";
  return fmt::format("The history is linearizable if {}; for that, use {}",
                     verdict.passes_if, verdict.passes_with);
}

std::string WhyNothing(const Loaded& loaded) {
  const auto& operations = loaded.history.operations;
  for (const lin::Operation& operation : operations) {
    if (operation.status != lin::Status::kUnknown) return {};
  }
  const std::string left_out = InWords(loaded.left_out);
  if (operations.empty()) {
    return left_out.empty() ? "the history has no operations"
                            : "no operations to check; ignored " + left_out;
  }
  return fmt::format(
      "no completed operations, and {} with an unknown outcome{}",
      Plural(operations.size(), "operation"),
      left_out.empty() ? "" : "; ignored " + left_out);
}

int ExitCodeOf(const Verdict& verdict) {
  constexpr std::array<int, 3> kExitCodes = {0, 1, 3};
  if (!verdict.nothing.empty()) return 3;
  return kExitCodes[static_cast<size_t>(verdict.report.verdict)];
}

std::string_view NameOf(lin::Verdict verdict) {
  constexpr std::array<std::string_view, 3> kNames = {
      "linearizable", "not linearizable", "undecided"};
  return kNames[static_cast<size_t>(verdict)];
}

std::string EnginesOf(const lin::Report& report) {
  std::string engines;
  for (const lin::PartReport& part : report.parts) {
    if (engines.find(part.engine) != std::string::npos) continue;
    if (!engines.empty()) engines += ", ";
    engines += part.engine;
  }
  return engines;
}

std::vector<KeyVerdict> VerdictsByKey(const Verdict& verdict) {
  std::vector<KeyVerdict> keys(verdict.loaded.history.keys.size());
  for (uint32_t i = 0; i < keys.size(); ++i) keys[i].key = i;
  for (const lin::PartReport& part : verdict.report.parts) {
    KeyVerdict& key = keys[part.key];
    key.operations += part.part.size();
    if (key.engines.find(part.engine) == std::string::npos) {
      if (!key.engines.empty()) key.engines += ", ";
      key.engines += part.engine;
    }
    const lin::Verdict worse = Worse(key.verdict, part.finding.verdict);
    if (key.worst == nullptr || worse != key.verdict) key.worst = &part;
    key.verdict = worse;
  }
  return keys;
}

}  // namespace harness
