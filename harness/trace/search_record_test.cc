#include "harness/trace/verdict/search_record.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>

namespace harness {
namespace {

SearchVerdict WithHistories(uint64_t histories, uint64_t undecided) {
  SearchRecord record;
  record.stopped.clear();
  record.coverage.Add(
      {.applied = 1, .histories = histories, .undecided = undecided});
  return Judge(record);
}

TEST(SearchRecord, APassNeedsHalfOfItsHistoriesDecided) {
  EXPECT_EQ(WithHistories(0, 0).exit_code, 0);
  EXPECT_EQ(WithHistories(10, 5).exit_code, 0);
  EXPECT_EQ(WithHistories(10, 6).exit_code, 3);
  EXPECT_THAT(WithHistories(10, 6).reason,
              testing::StartsWith("most histories were undecided: 6 of 10"));
}

TEST(SearchRecord, AFailureListsMissingInputsOnceARunHasPassed) {
  SearchRecord record;
  record.violations = 1;
  const RunCoverage run = {.missing_inputs =
                               MissingInputs{{"one_vote_per_term", "a vote"}}};
  record.coverage.Add(run);
  EXPECT_THAT(Judge(record).ignored, testing::IsEmpty());
  record.coverage.Add(run);
  EXPECT_THAT(Judge(record).ignored, testing::ElementsAre("one_vote_per_term"));
}

}  // namespace
}  // namespace harness
