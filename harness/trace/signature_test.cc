#include "harness/trace/trace.h"

#include <gtest/gtest.h>

#include "raft/base/check.h"

namespace harness {
namespace {

TEST(Signature, IsTheInvariantAndTheKey) {
  EXPECT_EQ(SignatureOf({"log_matching", "nodes 1 and 23 differ", "content"}),
            "log_matching: content");
  EXPECT_EQ(SignatureOf({"log_matching", "in other words", "content"}),
            "log_matching: content");
}

TEST(Signature, RefusesAViolationWithoutAKey) {
  EXPECT_THROW(SignatureOf({"log_matching", "read from a trace"}), raft::Panic);
}

}  // namespace
}  // namespace harness
