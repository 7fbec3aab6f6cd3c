// TestCluster: a scenario in a GoogleTest. scripted_cluster.h has the steps.
//
//   TEST(Election, KeepsAWrite) {
//     harness::TestCluster cluster({.nodes = 3});
//     cluster.Elect(1);
//     const std::string value = cluster.Write(1, "x");
//     cluster.Crash(1);
//     cluster.Elect(2);
//     EXPECT_EQ(cluster.Read(2, "x"), value);
//   }
#pragma once

#include <gtest/gtest.h>

#include <exception>
#include <string>

#include "harness/scenario/scripted_cluster.h"

namespace harness {

// A failing step is reported at its own line, and ends the test. The destructor
// calls CheckHistory.
class TestCluster : public ScriptedCluster {
 public:
  explicit TestCluster(const ClusterOptions& options = {},
                       Where where = Where::current())
      : ScriptedCluster(options, TestName(), Fail, where), created_(where) {}
  TestCluster(const TestCluster&) = delete;
  TestCluster& operator=(const TestCluster&) = delete;
  ~TestCluster() {
    try {
      CheckHistory(created_);
    } catch (const testing::AssertionException&) {  // NOLINT(*-empty-catch)
      // Fail has reported it.
    } catch (const std::exception& error) {
      ADD_FAILURE() << error.what();
    }
  }

 private:
  static std::string TestName() {
    const auto* test = testing::UnitTest::GetInstance()->current_test_info();
    return test == nullptr
               ? "scenario"
               : std::string(test->test_suite_name()) + "." + test->name();
  }
  // GoogleTest catches this exception without a second report.
  static void Fail(const std::string& text, Where where) {
    const auto line = static_cast<int>(where.line());
    ADD_FAILURE_AT(where.file_name(), line) << text;
    throw testing::AssertionException({testing::TestPartResult::kFatalFailure,
                                       where.file_name(), line, text.c_str()});
  }

  const Where created_;
};

}  // namespace harness
