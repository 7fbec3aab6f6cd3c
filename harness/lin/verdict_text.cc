#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>

#include "harness/flags/plural.h"
#include "harness/lin/left_out.h"
#include "harness/lin/verdict.h"
#include "invariants/linearizability/explain.h"

namespace harness {
namespace {

std::string PartsInText(const Verdict& verdict) {
  const lin::History& history = verdict.loaded.history;
  std::string text;
  for (const lin::PartReport& part : verdict.report.parts) {
    if (part.finding.verdict == lin::Verdict::kNot) {
      text += lin::Explain(history, *verdict.model, part);
    } else if (part.finding.verdict == lin::Verdict::kUndecided &&
               verdict.report.parts.size() > 1) {
      const std::string& key = history.keys[part.key];
      text += fmt::format(
          "  {}: {} (algorithm: {}).\n",
          key.empty() ? "Undecided partition"
                      : fmt::format("Undecided key '{}'", key),
          lin::DecidedInWords(history, part.part, part.finding.decided_until),
          part.engine);
    }
  }
  return text;
}

}  // namespace

std::string InText(const Verdict& verdict) {
  const Loaded& loaded = verdict.loaded;
  std::string text = verdict.name + ": ";
  if (!verdict.nothing.empty()) {
    text += fmt::format("undecided: {}\n", verdict.nothing);
  } else {
    text += fmt::format("{} ({} model, {}, algorithm: {})\n",
                        NameOf(verdict.report.verdict), loaded.model,
                        Plural(loaded.history.operations.size(), "operation"),
                        EnginesOf(verdict.report));
    if (verdict.report.verdict == lin::Verdict::kUndecided) {
      text += fmt::format(
          "  The search reached its limit (see --budget and --memory): {}.\n",
          lin::DecidedInWords(loaded.history, verdict.report));
    }
    text += PartsInText(verdict);
    const std::string hint = HintOf(verdict);
    if (!hint.empty()) text += fmt::format("  {}.\n", hint);
    const std::string left_out = InWords(loaded.left_out);
    if (!left_out.empty()) text += fmt::format("  Ignored: {}.\n", left_out);
  }
  if (!loaded.unused_fields.empty()) {
    text += fmt::format("  Unused fields: {}.\n",
                        fmt::join(loaded.unused_fields, ", "));
  }
  for (const std::string& note : loaded.notes) {
    text += fmt::format("  Note: {}.\n", note);
  }
  return text;
}

}  // namespace harness
