#include "harness/backends/node/result_text.h"

#include <algorithm>
#include <cstddef>
#include <exception>
#include <optional>

#include "harness/world/printable.h"

namespace harness::node_sim {
namespace {

constexpr size_t kDescriptionBytes = 300;

size_t FirstDifference(std::string_view a, std::string_view b) {
  return static_cast<size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
}

// Where a part of `width` bytes begins that shows the byte at `offset`.
size_t StartOfPart(size_t offset, size_t width) {
  return offset < width * 3 / 4 ? 0 : offset - (width / 2);
}

std::string DescriptionFrom(std::string_view text, size_t start) {
  return (start == 0 ? "" : "...") +
         Printable(text.substr(start), kDescriptionBytes);
}

// A wrong result may be one that the workload cannot decode.
std::optional<std::string> Described(const Workload& workload,
                                     const Operation* operation,
                                     std::string_view result) {
  if (workload.describe_result == nullptr || operation == nullptr ||
      (operation->is_query && workload.query == nullptr)) {
    return std::nullopt;
  }
  try {
    return Printable(workload.describe_result({.is_query = operation->is_query,
                                               .request = operation->bytes,
                                               .response = result}),
                     kWholeText);
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

}  // namespace

std::string ResultText(const Workload& workload, const Operation* operation,
                       std::string_view result) {
  const auto text = Described(workload, operation, result);
  return text ? DescriptionFrom(*text, 0) : Excerpt(result);
}

std::string ResultText(const Workload& workload, const Operation* operation,
                       std::string_view result, std::string_view expected) {
  return result == expected
             ? ResultText(workload, operation, result)
             : Contrast(workload, operation, result, expected).actual;
}

ResultTexts Contrast(const Workload& workload, const Operation* operation,
                     std::string_view actual, std::string_view expected) {
  const auto one = Described(workload, operation, actual);
  const auto other = Described(workload, operation, expected);
  if (one && other && *one != *other) {
    const size_t start =
        StartOfPart(FirstDifference(*one, *other), kDescriptionBytes);
    return {DescriptionFrom(*one, start), DescriptionFrom(*other, start)};
  }
  const size_t start =
      StartOfPart(FirstDifference(actual, expected), kExcerptBytes);
  return {Excerpt(actual, start), Excerpt(expected, start)};
}

}  // namespace harness::node_sim
