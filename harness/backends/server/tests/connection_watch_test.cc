#include "harness/backends/server/checks/connection_watch.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace harness::server_sim {
namespace {

// Member 1 sends member 2 two requests on one connection. Returns the requests
// that the violation names.
std::vector<std::string> AtFaultOfTwoRequests(bool first_has_response) {
  server_sim::Run run(
      {.setup = {}, .link_kb_per_s = 1000, .buffer_bytes = 1000});
  const ConnectionWatch watch(run);
  run.tcp.listeners(2)[1] = [](const EndpointPtr&) {};
  const EndpointPtr end = run.tcp.Connect(1, 2, 1);
  run.tcp.on_request(end, "GET /raft/probing?first HTTP/1.1\r\n\r\n", "");
  if (first_has_response) end->received = 20;
  run.tcp.on_request(end, "GET /raft/probing HTTP/1.1\r\n\r\n", "");

  EXPECT_NE(run.events.violated(), first_has_response);
  std::vector<std::string> texts;
  texts.reserve(run.timeline.requests_at_fault.size());
  for (const Timeline::Request& request : run.timeline.requests_at_fault)
    texts.push_back(request.text);
  return texts;
}

TEST(ConnectionWatch, NamesBothRequestsIfTheFirstHasNoResponse) {
  EXPECT_EQ(
      AtFaultOfTwoRequests(/*first_has_response=*/false),
      std::vector<std::string>(
          {"GET /raft/probing?first on the probe that member 1 opened to "
           "member 2: no response, and the connection stayed open",
           "GET /raft/probing on the probe that member 1 opened to member 2: "
           "sent after it on the same connection"}));
}

TEST(ConnectionWatch, AcceptsARequestAfterAResponse) {
  EXPECT_TRUE(AtFaultOfTwoRequests(/*first_has_response=*/true).empty());
}

}  // namespace
}  // namespace harness::server_sim
