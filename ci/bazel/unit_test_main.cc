// The main of a package's test program (test_units.bzl). Started through a link
// named NAME, it runs the test cases of NAME.cc. It refuses to run if a test
// case would belong to no link, so that none is dropped unnoticed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <iostream>
#include <locale>
#include <set>
#include <string>
#include <vector>

// The paths of the program's test files, each followed by a space.
extern const char kUnitTestFiles[];  // NOLINT(readability-identifier-naming)

namespace {

struct TestCase {
  std::string name;  // Suite.Test
  std::string file;  // Without directory and extension.
};

std::vector<TestCase> RegisteredTestCases() {
  std::vector<TestCase> cases;
  const testing::UnitTest& all = *testing::UnitTest::GetInstance();
  for (int i = 0; i < all.total_test_suite_count(); ++i) {
    const testing::TestSuite& suite = *all.GetTestSuite(i);
    for (int j = 0; j < suite.total_test_count(); ++j) {
      const testing::TestInfo& test = *suite.GetTestInfo(j);
      cases.push_back({std::string(suite.name()) + "." + test.name(),
                       std::filesystem::path(test.file()).stem()});
    }
  }
  return cases;
}

// Writes 1234.5 as "1 234,5", as French and Swedish locales do.
class GroupedDigits : public std::numpunct<char> {
  char do_decimal_point() const override { return ','; }
  char do_thousands_sep() const override { return ' '; }
  std::string do_grouping() const override { return "\3"; }
};

// A program that embeds the library may set any global locale. GoogleTest's own
// reports are written outside of it.
class ForeignLocale : public testing::Environment {
  void SetUp() override {
    std::locale::global({std::locale::classic(), new GroupedDigits});
  }
  void TearDown() override { std::locale::global(std::locale::classic()); }
};

int Refuse(const std::string& reason) {
  std::cerr << reason
            << "; see `unit = False` in docs/contributing/build-time.md\n";
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  const std::string file = std::filesystem::path(argv[0]).filename();
  testing::InitGoogleMock(&argc, argv);
  std::set<std::string> names;
  std::string others;
  bool has_cases = false;
  for (const TestCase& test : RegisteredTestCases()) {
    if (!std::string(kUnitTestFiles).contains("/" + test.file + ".cc ")) {
      return Refuse(test.name + " is defined outside the test files");
    }
    if (!names.insert(test.name).second) {
      return Refuse(test.name + " is defined in two files");
    }
    if (test.file == file) {
      has_cases = true;
    } else {
      others += ":" + test.name;
    }
  }
  if (!has_cases) return Refuse(file + ".cc defines no test case");
  if (std::string(kUnitTestFiles).starts_with(" raft/")) {
    testing::AddGlobalTestEnvironment(new ForeignLocale);
  }
  // The patterns after a filter's dash are excluded.
  const std::string filter = GTEST_FLAG_GET(filter);
  GTEST_FLAG_SET(filter, filter + (filter.contains('-') ? "" : "-") + others);
  return RUN_ALL_TESTS();
}
