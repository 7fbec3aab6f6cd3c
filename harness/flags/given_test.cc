#include "harness/flags/given.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "harness/flags/units.h"

namespace harness {
namespace {

struct Flags {
  Flags() {
    app.add_option("--set", set);
    app.add_option("--for", seconds)->transform(Time());
    app.add_option("--memory", bytes)->transform(Size());
    app.add_flag("--json", json);
    app.add_option("--seed", seed);
    app.add_option("file", file);
  }
  std::string Given(const std::string& line) {
    app.parse(line);
    return GivenOptions(app);
  }
  CLI::App app;
  std::vector<std::string> set;
  std::string file;
  double seconds = 0;
  int seed = 7;
  uint64_t bytes = 0;
  bool json = false;
};

TEST(GivenOptions, AreThoseThatWereWritten) {
  EXPECT_EQ(Flags().Given(""), "");
  EXPECT_EQ(Flags().Given("--json --set a=1 --set b=2 --for 2m"),
            "--set a=1 --set b=2 --for 120 --json");
  EXPECT_EQ(Flags().Given("name"), "name");
  EXPECT_EQ(Flags().Given("'two words'"), "'two words'");
  EXPECT_EQ(Flags().Given("\"it's\""), "'it'\\''s'");
}

TEST(GivenOptions, CanBeGivenAgain) {
  Flags again;
  again.Given(Flags().Given("--memory 2G --for 2m"));
  EXPECT_EQ(again.bytes, uint64_t{2} << 30U);
  EXPECT_EQ(again.seconds, 120);
}

}  // namespace
}  // namespace harness
