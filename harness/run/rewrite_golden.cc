// Writes corpus/golden.txt as it is now: bazel run //harness/run:rewrite_golden
#include <fmt/format.h>

#include <cstdlib>
#include <fstream>
#include <string>

#include "harness/run/golden.h"

int main() {
  const char* root = std::getenv("BUILD_WORKSPACE_DIRECTORY");
  if (root == nullptr) {
    fmt::print(stderr, "rewrite_golden: start this program with bazel run\n");
    return 2;
  }
  const std::string path = std::string(root) + "/corpus/golden.txt";
  std::string text;
  for (const harness::GoldenRun& run : harness::GoldenRuns()) {
    const harness::GoldenRun done = harness::Perform(run);
    if (!done.violation.empty()) {
      fmt::print(stderr, "a run of strategy {} with drive={} violates {}\n",
                 run.strategy, run.drive, done.violation);
      return 1;
    }
    text += harness::ToLine(done) + '\n';
  }
  std::ofstream file(path);
  file << text;
  file.close();
  if (!file) {
    fmt::print(stderr, "rewrite_golden: cannot write {}\n", path);
    return 2;
  }
  fmt::print("wrote {}; explain the change in the commit message\n", path);
  return 0;
}
