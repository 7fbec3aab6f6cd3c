#include "raft/example/kv_server/server/log_output.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <string>

namespace kv {
namespace {

TEST(LogOutput, DropsAndCountsWholeLinesWhileItsReaderStalls) {
  std::array<int, 2> ends = {};
  ASSERT_EQ(pipe(ends.data()), 0);
  const std::string line = std::string(999, 'x') + "\n";
  const size_t lines = 10 * LogOutput::kQueuedBytesMax / line.size();
  LogOutput output(ends[1]);
  for (size_t i = 0; i < lines; ++i) output.Write(line);
  const size_t kept = (lines - output.Dropped()) * line.size();
  EXPECT_GE(kept, LogOutput::kQueuedBytesMax);
  EXPECT_LT(kept, 3 * LogOutput::kQueuedBytesMax);  // With the pipe's buffer.

  std::string text(kept, '\0');
  for (size_t done = 0; done < kept;) {
    const ssize_t count = read(ends[0], &text[done], kept - done);
    ASSERT_GT(count, 0);
    done += static_cast<size_t>(count);
  }
  EXPECT_TRUE(text.ends_with(line));
  EXPECT_TRUE(output.HasRoom());
}

}  // namespace
}  // namespace kv
