#include "harness/view/test_source.h"

#include <fmt/format.h>

#include <cctype>
#include <ranges>
#include <string_view>
#include <vector>

#include "harness/action/check_properties.h"
#include "harness/flags/wrap.h"
#include "harness/view/presenter.h"
#include "harness/world/printable.h"

namespace harness {
namespace {

std::string TestName(std::string_view file) {
  std::string name;
  bool starts_word = true;
  for (const char c : file.substr(0, file.find('.'))) {
    const bool is_kept = std::isalnum(static_cast<unsigned char>(c)) != 0;
    if (is_kept) name += starts_word ? static_cast<char>(std::toupper(c)) : c;
    starts_word = !is_kept;
  }
  return name.empty() ? "Trace" : name;
}

std::string RawLiteral(const std::string& text) {
  std::string delimiter;
  for (int i = 0; text.contains(")" + delimiter + '"'); ++i)
    delimiter = std::to_string(i);
  return fmt::format("R\"{0}({1}){0}\"", delimiter, text);
}

std::string CommentLines(std::string_view indent, const std::string& text) {
  std::string lines;
  const std::string wrapped = Wrapped(Printable(text, SIZE_MAX), 75);
  for (const auto range : std::views::split(wrapped, '\n')) {
    std::string_view line(range.begin(), range.end());
    line = line.substr(0, line.find_last_not_of(' ') + 1);
    // A final backslash would make the next line a comment too.
    lines += fmt::format("{}// {}{}\n", indent, line,
                         line.ends_with('\\') ? "." : "");
  }
  return lines;
}

}  // namespace

std::string TestSourceOf(const Trace& trace, const Frames& frames,
                         const std::string& subject, bool own_workload) {
  std::string text = "#include \"harness/scenario/test_cluster.h\"\n\n";
  if (const auto& violation = frames.violation) {
    text += CommentLines(
        "", fmt::format("The bug violates {}: {}", violation->what.invariant,
                        violation->what.evidence));
  }
  text += fmt::format(
      "TEST(Regression, {}) {{\n  harness::TestCluster cluster({{{}{}.recorded "
      "= {}}});\n",
      TestName(frames.title),
      own_workload ? ".workload = harness::SimulatedWorkload(), " : "",
      subject.empty() ? "" : ".subject = " + RawLiteral(subject) + ", ",
      RawLiteral("\n" + ClusterText(trace)));
  if (frames.violation && frames.violation->stored &&
      frames.violation->what.invariant == kUserProperty &&
      trace.backend->properties.empty()) {
    text += "  FAIL() << \"Replace this line with the scenario's Always.\";\n";
  }
  if (!trace.original.empty()) {
    text +=
        "  FAIL() << \"This run stands in for a longer one. Keep the trace "
        "file as a test too, and delete this line.\";\n";
  }
  const std::vector<std::string> story = SentencesOf(frames);
  std::vector<std::string> comments(trace.actions.size() + 1);
  for (size_t i = 1; i < story.size(); ++i) {
    const ShownStep& step = frames.steps[i];
    if (!step.place)
      comments[step.folded_from != 0 ? step.folded_from : step.number] =
          story[i];
  }
  text += "  int skipped = 0;\n";
  for (size_t i = 0; i < trace.actions.size(); ++i) {
    text += CommentLines("  ", comments[i + 1]);
    text += fmt::format("  skipped += !cluster.Try(\"{}\");\n",
                        Describe(trace.actions[i], ActionsOf(trace)));
  }
  return text +
         fmt::format(
             "  if (HasFailure()) return;\n"
             "  EXPECT_LE(skipped, {}) << \"The test is stale. If it still "
             "fails with its bug, raise this number.\";\n}}\n",
             trace.accepted_no_ops.value_or(trace.no_ops));
}

}  // namespace harness
