#include "harness/lin/report/junit.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/lin/formats/unicode.h"
#include "invariants/linearizability/explain.h"

namespace harness {
namespace {

// As part of an attribute or a text. XML has no way to write most control
// characters, nor what is no UTF-8.
std::string Escaped(std::string_view text) {
  std::string escaped;
  for (const char c : PrintableLines(text)) {
    switch (c) {
      case '&':
        escaped += "&amp;";
        break;
      case '<':
        escaped += "&lt;";
        break;
      case '>':
        escaped += "&gt;";
        break;
      case '"':
        escaped += "&quot;";
        break;
      case '\n':
        escaped += "&#10;";
        break;
      default:
        escaped += c;
    }
  }
  return escaped;
}

std::string Case(std::string_view file, std::string_view name, double seconds,
                 std::string_view inner) {
  return fmt::format(
      "  <testcase classname=\"{}\" name=\"{}\" time=\"{:.3f}\">{}"
      "</testcase>\n",
      Escaped(file), Escaped(name), seconds, inner);
}

std::string Error(std::string_view why) {
  return fmt::format("<error message=\"{}\"/>", Escaped(why));
}

size_t Count(std::string_view text, std::string_view part) {
  size_t count = 0;
  for (size_t at = text.find(part); at != std::string_view::npos;
       at = text.find(part, at + 1)) {
    ++count;
  }
  return count;
}

}  // namespace

std::string JunitCases(const Verdict& verdict) {
  if (!verdict.nothing.empty()) {
    return Case(verdict.name, "history", verdict.seconds,
                Error(verdict.nothing));
  }
  const lin::History& history = verdict.loaded.history;
  std::string cases;
  double seconds = verdict.seconds;  // Nobody knows those of each key.
  for (const KeyVerdict& key : VerdictsByKey(verdict)) {
    std::string inner;
    if (key.verdict == lin::Verdict::kNot) {
      inner = fmt::format(
          "<failure message=\"{}\">{}</failure>",
          Escaped(lin::InOneLine(history, *verdict.model, *key.worst)),
          Escaped(ExplainPart(verdict, *key.worst) + HintOf(verdict)));
    } else if (key.verdict == lin::Verdict::kUndecided) {
      inner = Error(
          "undecided: the search reached its limit (see --budget and "
          "--memory)");
    }
    const std::string& name = history.keys[key.key];
    cases +=
        Case(verdict.name, name.empty() ? "history" : name, seconds, inner);
    seconds = 0;
  }
  return cases;
}

std::string JunitError(std::string_view file, std::string_view why) {
  return Case(file, "history", 0, Error(why));
}

std::string JunitFile(std::span<const std::string> cases) {
  const std::string all = fmt::format("{}", fmt::join(cases, ""));
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
      "<testsuites>\n <testsuite name=\"raftproof lin\" tests=\"{}\" "
      "failures=\"{}\" errors=\"{}\">\n{} </testsuite>\n</testsuites>\n",
      Count(all, "<testcase "), Count(all, "<failure "), Count(all, "<error "),
      all);
}

}  // namespace harness
