#include "harness/backends/server/checks/http_history.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace harness::server_sim {
namespace {

TEST(HttpHistory, TheTimelineHasOnlyTheRequestsOfAStaleRead) {
  server_sim::Run run(
      {.setup = {}, .link_kb_per_s = 1000, .buffer_bytes = 1000});
  HttpHistory history(run);
  const auto serve = [&](const Call& call, unsigned status) {
    const size_t number = history.Begin(call);
    history.OnEnded(number, call.at, status);
    history.OnServed(number, status, "");
  };
  serve({.kind = Call::Kind::kPut, .at = 1, .key = 0}, 204);
  serve({.kind = Call::Kind::kPut, .at = 1, .key = 1}, 204);
  uint64_t checked = 0;
  ASSERT_TRUE(history.Check(checked));
  EXPECT_EQ(checked, 1);
  EXPECT_TRUE(run.timeline.requests_at_fault.empty());

  serve({.kind = Call::Kind::kGet, .at = 3, .key = 1}, 404);
  ASSERT_TRUE(history.Check(checked));
  std::vector<std::string> texts;
  texts.reserve(run.timeline.requests_at_fault.size());
  for (const Timeline::Request& request : run.timeline.requests_at_fault)
    texts.push_back(std::to_string(request.node) + " " + request.text);
  EXPECT_EQ(texts, std::vector<std::string>(
                       {"1 request 2: PUT /-/kv/1 with value 2, status 204",
                        "3 request 3: GET /-/kv/1, status 404"}));
}

}  // namespace
}  // namespace harness::server_sim
