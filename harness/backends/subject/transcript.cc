// The parts of SubjectBackend that show its exchanges.
#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

#include "harness/backends/subject/protocol/codec.h"
#include "harness/backends/subject/subject_backend.h"

namespace harness::subject {
namespace {

size_t CommonLength(std::string_view line, std::string_view other) {
  return static_cast<size_t>(std::ranges::mismatch(line, other).in1 -
                             line.begin());
}

// The bytes around position `at`. REQUIRES: at <= line.size().
std::string Excerpt(std::string_view line, size_t at) {
  constexpr size_t kBefore = 24;
  constexpr size_t kAfter = 12;
  const size_t before = std::min(at, kBefore);
  return Printable(line.substr(at - before, before + kAfter));
}

// Shows two long lines from shortly before their first difference.
std::string FromDifference(std::string_view line, std::string_view other) {
  constexpr size_t kContext = 100;
  const size_t same = CommonLength(line, other);
  if (same <= 2 * kContext) return Printable(line, 4 * kContext);
  return "..." + Printable(line.substr(same - kContext));
}

}  // namespace

std::string SubjectBackend::Describe(const Request& request) const {
  std::string line;
  Encode(request, hello_, "FOLDER", line);
  return Printable(line, kLineBytesMax);
}

std::string SubjectBackend::Transcript(const History& history) const {
  std::string text;
  for (const Exchange& exchange : history) {
    text += fmt::format("> {}\n< {}\n", Describe(exchange.request),
                        Printable(Encode(*exchange.reply), kLineBytesMax));
  }
  return text;
}

std::string SubjectBackend::Difference(const History& first,
                                       const History& second) const {
  for (size_t i = 0; i < std::min(first.size(), second.size()); ++i) {
    if (HashOf(*first[i].reply) == HashOf(*second[i].reply)) continue;
    const std::string one = Encode(*first[i].reply);
    const std::string other = Encode(*second[i].reply);
    const size_t same = CommonLength(one, other);
    return fmt::format(
        "request {} got two different replies\n  > {}\n  < {}\n  < {}\n"
        "  They first differ at byte {}: `{}` and `{}`.\n"
        "  The usual causes are a real clock, an unseeded random generator, a "
        "thread, and the order of a hash table.",
        i + 1, Printable(Describe(first[i].request)),
        FromDifference(one, other), FromDifference(other, one), same + 1,
        Excerpt(one, same), Excerpt(other, same));
  }
  return {};
}

}  // namespace harness::subject
