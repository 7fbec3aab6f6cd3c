#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <numeric>
#include <string>
#include <vector>

#include "harness/flags/plural.h"
#include "harness/lin/formats/unicode.h"
#include "harness/lin/report/left_out.h"
#include "harness/lin/report/verdict.h"
#include "invariants/linearizability/explain/positions.h"

namespace harness {
namespace {

std::string PrefixInText(const Verdict& verdict, lin::Part part,
                         lin::Time until) {
  const Loaded& loaded = verdict.loaded;
  return lin::DecidedInWords(loaded.history, part, until, [&](lin::Time time) {
    return loaded.positions.Phrase(loaded.history, time);
  });
}

std::string UnusedInText(const std::vector<std::string>& fields) {
  constexpr size_t kShown = 30;
  std::vector<std::string> names;
  for (size_t i = 0; i < std::min(fields.size(), kShown); ++i) {
    names.push_back(Excerpt(fields[i]));
  }
  if (fields.size() > kShown) {
    names.push_back(fmt::format("and {} more", fields.size() - kShown));
  }
  return fmt::format("  Unused fields: {}.\n", fmt::join(names, ", "));
}

std::string PartsInText(const Verdict& verdict) {
  const lin::History& history = verdict.loaded.history;
  std::string text;
  for (const lin::PartReport& part : verdict.report.parts) {
    if (part.finding.verdict == lin::Verdict::kNot) {
      text += ExplainPart(verdict, part);
    } else if (part.finding.verdict == lin::Verdict::kUndecided &&
               verdict.report.parts.size() > 1) {
      const std::string& key = history.keys[part.key];
      text += fmt::format(
          "  {}: {} (algorithm: {}).\n",
          key.empty() ? "Undecided partition"
                      : fmt::format("Undecided key '{}'", Excerpt(key)),
          PrefixInText(verdict, part.part, part.finding.decided_until),
          part.engine);
    }
  }
  return text;
}

}  // namespace

std::string ExplainPart(const Verdict& verdict, const lin::PartReport& part) {
  const Loaded& loaded = verdict.loaded;
  return PrintableLines(
      lin::Explain(loaded.history, *verdict.model, part, [&](lin::Time time) {
        return loaded.positions.Text(loaded.history, time);
      }));
}

std::string DecidedPrefix(const Verdict& verdict) {
  std::vector<uint32_t> all(verdict.loaded.history.operations.size());
  std::iota(all.begin(), all.end(), 0);
  return PrefixInText(verdict, all, verdict.report.decided_until);
}

std::string InText(const Verdict& verdict) {
  const Loaded& loaded = verdict.loaded;
  std::string text = Printable(verdict.name, kWholeText) + ": ";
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
          DecidedPrefix(verdict));
    }
    text += PartsInText(verdict);
    const std::string hint = HintOf(verdict);
    if (!hint.empty()) text += fmt::format("  {}.\n", hint);
    const std::string left_out = InWords(loaded.left_out);
    if (!left_out.empty()) text += fmt::format("  Ignored: {}.\n", left_out);
  }
  if (!loaded.unused_fields.empty()) {
    text += UnusedInText(loaded.unused_fields);
  }
  for (const std::string& note : loaded.notes) {
    text += fmt::format("  Note: {}.\n", Printable(note, kWholeText));
  }
  return text;
}

}  // namespace harness
