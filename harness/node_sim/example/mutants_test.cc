// Each patch in mutants/ gives the bank a bug. BUILD.bazel renames the workload
// function of each patched copy.
#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "harness/node_sim/simulation.h"
#include "harness/node_sim/workload.h"

harness::Workload AliasesLiveState();
harness::Workload AppliesRetriesTwice();
harness::Workload IteratesInHashOrder();
harness::Workload KeepsOldState();
harness::Workload LosesAField();
harness::Workload OmitsAField();
harness::Workload WritesInAQuery();

namespace harness {
namespace {

// The limit on runs stands for a time, and keeps the test deterministic. A
// cluster's failure ends as a few calls too.
void ExpectCause(const Workload& mutant, std::string_view cause) {
  for (const std::string only : {"calls", "clusters"}) {
    SCOPED_TRACE(only);
    const SimulationResult result = Simulate(
        mutant, {.runs = 300, .out = testing::TempDir(), .only = only});
    ASSERT_FALSE(result);
    EXPECT_EQ(result.runs == 0, only == "calls");
    EXPECT_TRUE(result.evidence.contains(cause)) << result.evidence;
    EXPECT_TRUE(result.explanation.starts_with(
        "The calls of the state machine, without a cluster"));
    EXPECT_LE(result.trace_actions, 10U) << result.explanation;
    EXPECT_EQ(ReplayTrace(mutant, result.trace_path).evidence, result.evidence);
    EXPECT_TRUE(ReplayTrace(SimulatedWorkload(), result.trace_path));
  }
}

TEST(BankMutant, IteratesInHashOrder) {
  ExpectCause(IteratesInHashOrder(), "depends on iteration order");
}

TEST(BankMutant, OmitsAField) {
  ExpectCause(OmitsAField(), "state is missing from the snapshot");
}

TEST(BankMutant, LosesAField) {
  ExpectCause(LosesAField(), "Restore loses or alters state");
}

TEST(BankMutant, KeepsOldState) {
  ExpectCause(KeepsOldState(), "Restore keeps part of the old state");
}

TEST(BankMutant, AliasesLiveState) {
  ExpectCause(AliasesLiveState(), "includes commands from after TakePicture");
}

TEST(BankMutant, WritesInAQuery) {
  ExpectCause(WritesInAQuery(), "Query changes the state");
}

TEST(BankMutant, AppliesRetriesTwice) {
  ExpectCause(AppliesRetriesTwice(), "a retried command took effect twice");
}

}  // namespace
}  // namespace harness
