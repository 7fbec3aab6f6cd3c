#include "harness/flags/given.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/flags/units.h"

namespace harness {
namespace {

struct Flags {
  Flags() {
    app.add_option("--set", set);
    app.add_option("--for", seconds)->transform(Time());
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

}  // namespace
}  // namespace harness
