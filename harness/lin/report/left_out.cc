#include "harness/lin/report/left_out.h"

#include <string_view>

#include "harness/flags/plural.h"

namespace harness {

std::string InWords(const LeftOut& left_out) {
  std::string words;
  const auto add = [&](uint64_t count, std::string_view noun,
                       std::string_view which) {
    if (count == 0) return;
    if (!words.empty()) words += ", ";
    words += Plural(count, noun);
    words += which;
  };
  add(left_out.failed, "operation", " that failed");
  add(left_out.silent, "operation", " without an effect or result");
  add(left_out.of_others, "event",
      " from a non-client process or without a call");
  add(left_out.lines, "line", " without an operation");
  return words;
}

}  // namespace harness
