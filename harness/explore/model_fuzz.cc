// Whatever a model file holds, it is refused with a line or says something that
// its own text says again.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "harness/explore/model.h"
#include "raft/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto model = harness::ParseModel(text, "m");
  if (!model) {
    RAFT_CHECK(model.error().detail.starts_with("m:"),
               "the error has no line number: {}", model.error().detail);
    return 0;
  }
  const auto again = harness::ParseModel(harness::ToText(*model), "m");
  RAFT_CHECK(again.has_value(), "the written model does not parse: {}",
             again.error().detail);
  RAFT_CHECK(*again == *model, "the model changed in a round trip");
  return 0;
}
