// Any text: what parses as a trace is written so that it parses as the same
// trace; what does not is refused in one line.
#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "harness/trace/trace.h"
#include "raft/base/error.h"

namespace harness {
namespace {

void Require(bool holds, std::string_view what, std::string_view text) {
  if (holds) return;
  fmt::print(stderr, "trace_fuzz: {}: {}\n", what, text);
  std::abort();
}

void Check(std::string_view text) {
  const raft::Result<Trace> trace = ParseTrace(text);
  if (!trace) {
    const std::string_view why = trace.error().Text();
    Require(!trace.error().detail.empty(), "the error message is empty", why);
    Require(why.find_first_of("\r\n") == std::string_view::npos,
            "the error message has several lines", why);
    return;
  }
  const std::string written = ToText(*trace);
  const raft::Result<Trace> again = ParseTrace(written);
  Require(again.has_value(), "the written trace does not parse",
          again ? "" : again.error().Text());
  Require(*again == *trace, "the trace changed in a round trip", written);
  Require(ToText(*again) == written, "the text changed in a round trip",
          written);
}

}  // namespace
}  // namespace harness

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  harness::Check({reinterpret_cast<const char*>(data), size});
  return 0;
}
