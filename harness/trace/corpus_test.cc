// Every trace in corpus/failures has a violation outside the fault model.
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "harness/trace/replay.h"
#include "harness/world/setup.h"

namespace harness {
namespace {

TEST(Corpus, FailuresFallBeyondTheFaultAtlas) {
  size_t count = 0;
  for (const auto& file :
       std::filesystem::directory_iterator("corpus/failures")) {
    ++count;
    const auto trace = ReadTrace(file.path().string());
    ASSERT_TRUE(trace.has_value()) << trace.error().Text();
    EXPECT_FALSE(InsideAtlas(trace->setup)) << file.path();
    const ReplayResult result = Replay(*trace);
    ASSERT_TRUE(result.violation.has_value()) << file.path();
    EXPECT_EQ(file.path().stem(), result.violation->invariant);
  }
  EXPECT_GE(count, 5u);
}

}  // namespace
}  // namespace harness
