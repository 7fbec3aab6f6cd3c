// Reports of etcd with timed-out operations: the search by revisions against
// the general search.
#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "harness/lin/check_history.h"
#include "harness/lin/read_history.h"
#include "harness/lin/tests/etcd_report_generator.h"
#include "invariants/linearizability/check.h"
#include "invariants/linearizability/etcd/etcd_revision_search.h"
#include "invariants/linearizability/search/search.h"
#include "invariants/linearizability/testing/testing.h"
#include "invariants/linearizability/verify.h"

namespace harness {
namespace {

// Indexed by lin::Verdict.
using Counts = std::array<int, 3>;

void CompareWithTheGeneralSearch(const ReportShape& shape, uint64_t seed,
                                 Corruption corruption, Counts& counts) {
  const EtcdReport report = GenerateEtcdReport(shape, seed, corruption);
  SCOPED_TRACE(report.operations);
  auto loaded = ParseHistory("report", report.operations);
  ASSERT_TRUE(loaded.has_value()) << loaded.error().Text();
  lin::History& history = loaded->history;
  const lin::Model& model = *lin::FindModel("etcd");
  const std::vector<uint32_t> all = lin::AllOf(history);
  const lin::Verdict expected = lin::Search(history, model, all, {}).verdict;
  ASSERT_TRUE(report.is_corrupted || expected == lin::Verdict::kLinearizable);
  ASSERT_EQ(lin::Check(history, model, {}).verdict, expected);
  const lin::Finding found = lin::etcd::SearchRevisions(history, all, {});
  ++counts[static_cast<size_t>(found.verdict)];
  if (found.verdict == lin::Verdict::kUndecided) return;
  ASSERT_EQ(found.verdict, expected) << found.reason;
  if (expected == lin::Verdict::kNot) return;
  ASSERT_EQ(lin::WrongWith(history, model, all, found.order), "");
}

TEST(EtcdTimeouts, TheSearchByRevisionsAgreesWithTheGeneralSearch) {
  // --gtest_repeat with --gtest_shuffle tries other reports.
  const auto first =
      1000 * static_cast<uint64_t>(
                 GTEST_FLAG_GET(shuffle)
                     ? ::testing::UnitTest::GetInstance()->random_seed()
                     : 0);
  Counts counts = {};
  for (uint64_t seed = first; seed < first + 400 && !HasFatalFailure();
       ++seed) {
    const ReportShape shape = {.operations = 5 + seed % 11,
                               .keys = 1 + seed % 3,
                               .overlap = 1 + seed / 3 % 3,
                               .timeout_percent = 20 + seed % 5 * 10,
                               .conditional_only = seed % 7 == 0,
                               .leases = seed % 2 == 0,
                               .repeats_values = seed % 13 < 5};
    for (const Corruption corruption :
         {Corruption::kNone, Corruption::kRandom,
          static_cast<Corruption>(1 + seed % 4)}) {
      CompareWithTheGeneralSearch(shape, seed, corruption, counts);
    }
  }
  EXPECT_GT(counts[0], 400);
  EXPECT_GT(counts[1], 100);
}

// Checks a report's directory.
Verdict CheckReport(const EtcdReport& report, bool with_watch) {
  const std::string folder = ::testing::TempDir() + "etcd_report";
  std::filesystem::remove_all(folder);
  std::filesystem::create_directories(folder + "/client-1");
  std::filesystem::create_directories(folder + "/client-2");
  std::ofstream(folder + "/client-1/operations.json") << report.operations;
  if (with_watch)
    std::ofstream(folder + "/client-2/watch.json") << report.watch;
  lin::Budget budget;
  budget.steps = 2'000'000;
  return CheckHistory({&folder, 1}, {}, budget).value();
}

TEST(EtcdTimeouts, LongReportsNeedNoGeneralSearch) {
  for (const bool conditional_only : {false, true}) {
    const ReportShape shape = {.operations = 600,
                               .burst = 6,
                               .conditional_only = conditional_only,
                               .leases = !conditional_only};
    for (const Corruption corruption :
         {Corruption::kNone, Corruption::kValue, Corruption::kCount}) {
      const Verdict verdict =
          CheckReport(GenerateEtcdReport(shape, 1, corruption), false);
      EXPECT_EQ(ExitCodeOf(verdict), corruption == Corruption::kNone ? 0 : 1);
      EXPECT_NE(EnginesOf(verdict.report), "search");
    }
  }
}

TEST(EtcdTimeouts, AWrongCountIsFoundBeyondTheReachOfTheSearch) {
  const ReportShape shape = {.operations = 600, .burst = 6, .leases = true};
  lin::Budget budget;
  budget.steps = 20'000;
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    for (const Corruption corruption :
         {Corruption::kNone, Corruption::kCount}) {
      const auto loaded = ParseHistory(
          "report", GenerateEtcdReport(shape, seed, corruption).operations);
      ASSERT_TRUE(loaded.has_value());
      const lin::Finding found = lin::etcd::SearchRevisions(
          loaded->history, lin::AllOf(loaded->history), budget);
      const bool is_wrong = corruption == Corruption::kCount;
      EXPECT_EQ(found.verdict == lin::Verdict::kNot, is_wrong) << seed;
      EXPECT_EQ(found.reason.contains("number of keys"), is_wrong) << seed;
    }
  }
}

TEST(EtcdTimeouts, WatchEventsGiveTheOrderButNeverTheVerdict) {
  const ReportShape shape = {.operations = 400, .timeout_percent = 30};
  EtcdReport report = GenerateEtcdReport(shape, 2, Corruption::kNone);
  EXPECT_EQ(EnginesOf(CheckReport(report, false).report), "revisions");
  EXPECT_EQ(EnginesOf(CheckReport(report, true).report), "hint");
  report.watch = GenerateEtcdReport(shape, 3, Corruption::kNone).watch;
  EXPECT_EQ(ExitCodeOf(CheckReport(report, true)), 0);
  report = GenerateEtcdReport(shape, 2, Corruption::kStaleRead);
  EXPECT_EQ(ExitCodeOf(CheckReport(report, true)), 1);
}

TEST(EtcdTimeouts, AReportInWhichNearlyEverythingTimedOutPasses) {
  for (uint64_t seed = 0; seed < 10; ++seed) {
    const ReportShape shape = {.operations = 80,
                               .keys = 20,
                               .timeout_percent = 92,
                               .conditional_only = true};
    EXPECT_EQ(ExitCodeOf(CheckReport(
                  GenerateEtcdReport(shape, seed, Corruption::kNone), false)),
              0)
        << seed;
  }
}

}  // namespace
}  // namespace harness
