// A failure shows what differs, and names the function that was called.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "harness/node_sim/simulation.h"
#include "harness/node_sim/tests/registry.h"

namespace harness::registry {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class LongResults final : public Registry {
  std::string Query(std::string_view name) override {
    return std::string(3000, 'a') + Registry::Query(name) +
           std::string(3000, 'z');
  }
  Names Decode(std::string_view bytes) const override {
    Names names = Registry::Decode(bytes);
    if (names.contains("k1")) names["k1"] = "WRONG";
    return names;
  }
};

TEST(ReadableFailures, LongResultsShowTheirFirstDifference) {
  const SimulationResult found = Search(WorkloadOf<LongResults>());
  EXPECT_THAT(
      found.evidence,
      ContainsRegex("returns \\.\\.\\.\"a{40}WRONGz{35}\"\\.\\.\\. \\(from "
                    "offset 2960 of 6005 bytes\\).* but \\.\\.\\.\"a{40}v"));
  EXPECT_THAT(found.explanation,
              ContainsRegex("got [^,]*aWRONGz[^,]*, expected [^,]*av[0-9]+z"));
}

TEST(ReadableFailures, TheCallsOfAClusterShowItToo) {
  const SimulationResult found =
      Search(WorkloadOf<LongResults>(),
             {.minimize_seconds = 1e-9, .only = "clusters"});
  EXPECT_THAT(found.explanation, ContainsRegex("(gets|got) [^,]*aWRONGz"));
}

SimulationResult DescribedBy(std::string (*describe)(std::string_view)) {
  Workload workload = WorkloadOf<LongResults>();
  workload.describe_result = [describe](const ClientOperation& operation) {
    return operation.is_query ? describe(operation.response.value())
                              : "done with " + std::string(operation.request);
  };
  return Search(workload);
}

TEST(ReadableFailures, TheWorkloadDescribesResults) {
  const SimulationResult found = DescribedBy([](std::string_view result) {
    return "value\n" + std::string(result.substr(3000, result.size() - 6000));
  });
  EXPECT_THAT(found.evidence, HasSubstr("returns value\\x0aWRONG on"));
  EXPECT_THAT(found.explanation, HasSubstr(": done with k1 v"));
  EXPECT_THAT(found.explanation,
              HasSubstr("got value\\x0aWRONG, expected value"));
}

TEST(ReadableFailures, NoDescriptionHidesTheDifference) {
  using Describe = std::string (*)(std::string_view);
  for (const Describe describe : std::initializer_list<Describe>{
           [](std::string_view result) { return std::string(result); },
           [](std::string_view) { return std::string("a value"); },
           [](std::string_view) -> std::string {
             throw std::range_error("");
           }}) {
    EXPECT_THAT(DescribedBy(describe).evidence, HasSubstr("aWRONGz"));
  }
}

TEST(ReadableFailures, ACheckGivesItsReason) {
  Workload workload = WorkloadOf<Registry>();
  workload.check = [](raft::StateMachine& machine) -> std::string {
    return machine.Query("k1") == "none" ? "" : "k1 is taken";
  };
  EXPECT_THAT(Search(workload).evidence, HasSubstr("): k1 is taken. Cause:"));
}

TEST(ReadableFailures, ACheckMayReturnABool) {
  using Check = std::function<bool(raft::StateMachine&)>;
  Registry machine;
  Workload workload = {.check = Check()};
  EXPECT_EQ(workload.check, nullptr);
  workload.check = Check([](raft::StateMachine&) { return false; });
  EXPECT_FALSE(Check(workload.check)(machine));
  workload.check = [](raft::StateMachine& one) { return one.Query("").size(); };
  EXPECT_TRUE(workload.check(machine));
  workload.check = [](raft::StateMachine&) { return "a reason"; };
  EXPECT_FALSE(workload.check(machine));
}

// `Load` gets each piece.
template <typename Load, bool kDeclared>
class Streamed final : public Registry {
  raft::Result<void> RestoreFrom(const raft::Snapshot&,
                                 raft::SnapshotSource& data) override {
    names().clear();
    for (auto piece = data.Next(); !piece.value().empty(); piece = data.Next())
      names().merge(Decode(*piece));
    return Load()();
  }
  bool RestoresInPieces() const override { return kDeclared; }
};
using Succeeds = decltype([] { return raft::Result<void>(); });

TEST(ReadableFailures, ABugInRestoreFromIsNotBlamedOnRestore) {
  // A line of 8 bytes does not fit into the smallest piece.
  for (Workload workload : {WorkloadOf<Streamed<Succeeds, true>>(),
                            WorkloadOf<Streamed<Succeeds, false>>()}) {
    workload.command = [](Draw& draw) { return DrawName(draw) + " long"; };
    EXPECT_THAT(
        Search(workload).evidence,
        HasSubstr("Cause: RestoreFrom gives another state than Restore"));
  }
}

TEST(ReadableFailures, AnErrorOrExceptionNamesRestoreFrom) {
  using Fails = decltype([]() -> raft::Result<void> {
    return raft::Fail(raft::ErrorCode::kBadBytes, "odd");
  });
  using Throws =
      decltype([]() -> raft::Result<void> { throw std::range_error("odd"); });
  const SimulationResult failed = Search(WorkloadOf<Streamed<Fails, true>>());
  EXPECT_THAT(failed.evidence,
              testing::StartsWith("RestoreFrom on the instance rejects"));
  EXPECT_THAT(failed.explanation, HasSubstr("a new instance with RestoreFrom"));
  EXPECT_THAT(Search(WorkloadOf<Streamed<Throws, true>>()).evidence,
              testing::StartsWith("RestoreFrom throws"));
}

TEST(ReadableFailures, ABugInRestoreIsNotBlamedOnTheDefaultRestoreFrom) {
  EXPECT_THAT(Search(WorkloadOf<LongResults>()).explanation,
              Not(HasSubstr("RestoreFrom")));
}

TEST(ReadableFailures, AnExceptionOfASnapshotsFunctionIsNotOneOfTakePicture) {
  class Unwritable final : public Registry {
    std::string Encode(const Names&) const override {
      throw std::range_error("odd");
    }
  };
  EXPECT_THAT(Search(WorkloadOf<Unwritable>()).evidence,
              testing::StartsWith("A snapshot's function throws"));
}

}  // namespace
}  // namespace harness::registry
