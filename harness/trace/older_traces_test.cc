#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/trace/trace.h"

namespace harness {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

// What a trace with these lines ignores. Writing and loading it again must
// change nothing.
std::vector<std::string> IgnoredBy(const std::string& lines,
                                   const std::string& subject = "") {
  const Trace trace =
      ParseTrace("format: 1 " + lines + " subject { " + subject + " }").value();
  EXPECT_EQ(ParseTrace(ToText(trace)).value(), trace);
  return trace.subject.value_or(SubjectSettings()).ignore;
}

std::string Violates(const std::string& invariant) {
  return " violation { invariant: '" + invariant + "' }";
}

TEST(OlderTraces, AFailureOfRelease060IgnoresTheLaterInvariants) {
  EXPECT_THAT(
      IgnoredBy("fingerprint_version: 16" + Violates("election_safety")),
      ElementsAre("applied_at_most_once", "commits_have_a_quorum",
                  "elections_have_a_quorum"));
  EXPECT_THAT(IgnoredBy("fingerprint_version: 16" + Violates("progress")),
              SizeIs(6));
  EXPECT_THAT(IgnoredBy("fingerprint_version: 23" + Violates("log_matching"),
                        "older_checks: true"),
              SizeIs(3));
}

TEST(OlderTraces, OtherTracesGetEveryInvariant) {
  EXPECT_THAT(IgnoredBy("fingerprint_version: 16"), IsEmpty());
  EXPECT_THAT(IgnoredBy("fingerprint_version: 17" + Violates("progress")),
              IsEmpty());
  EXPECT_THAT(IgnoredBy(Violates("progress")), IsEmpty());
}

TEST(OlderTraces, IgnoredStallsGetTodaysSignatures) {
  const std::string stalls =
      "ignore: 'progress: no_catch_up.not_replicated.rejections' "
      "ignore: 'progress: no_leader.split.voters_differ'";
  EXPECT_THAT(IgnoredBy("fingerprint_version: 8", stalls),
              ElementsAre("progress: member_behind.not_replicated.rejections",
                          "progress: no_leader.voters_differ",
                          "progress: member_behind.lacks_commands.rejections"));
  EXPECT_THAT(IgnoredBy("fingerprint_version: 23",
                        "ignore: 'progress: write_unanswered.not_appended'"),
              SizeIs(1));
}

TEST(OlderTraces, IgnoredExceptionsStayIgnoredUnlessThatHidesTheViolation) {
  const std::string node = "setup { name: 'drive' is: 'node' }";
  const std::string all = "ignore: 'no_machine_failure: exception'";
  EXPECT_THAT(IgnoredBy(node + Violates("progress"), all),
              ElementsAre("no_machine_failure"));
  EXPECT_THAT(IgnoredBy(node + Violates("no_machine_failure"), all), IsEmpty());
}

}  // namespace
}  // namespace harness
