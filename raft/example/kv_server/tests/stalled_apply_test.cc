// Monitoring must work when it is needed most.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <memory>
#include <string>
#include <thread>

#include "raft/cluster/http/peer/http_transport.h"
#include "raft/cluster/http/web/server.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/node.h"
#include "raft/core/config.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv_server/client/kv_client.h"
#include "raft/example/kv_server/server/peers.h"
#include "raft/example/kv_server/service/service.h"
#include "raft/example/kv_server/store/machine.h"

namespace kv {
namespace {

class StallingMachine : public Machine {
 public:
  using Machine::Machine;
  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    if (entry.data.view().contains("stall")) {
      stalled.set_value();
      released.get_future().wait();
    }
    return Machine::Apply(entry);
  }

  std::promise<void> stalled;
  std::promise<void> released;
};

TEST(StalledApply, StatusAndMetricsStillAnswer) {
  raft::http::Loop loop;
  raft::http::PeerOptions peer_options;
  peer_options.own.node = 1;
  raft::http::HttpTransport transport(loop, peer_options, {});
  Peers peers(transport, {});
  StallingMachine machine({}, peers);
  raft::NodeOptions options;
  options.config = raft::Config::Recommended(1);
  options.founders = {{1, raft::Payload("http://127.0.0.1:1")}};
  options.tick = std::chrono::milliseconds(2);
  const auto node =
      raft::Node::Start(options, std::make_unique<raft::MemoryLog>(), peers,
                        machine)
          .value();
  Counters counters;
  Service service({.id = 1, .summary = &machine.summary()}, *node, transport,
                  counters, loop);
  const auto server = raft::http::Server::Open(loop, service, {}).value();

  const raft::Payload put(Encode({.key = "k", .value = "v"}));
  while (node->Propose(put, 30'000).outcome != raft::Outcome::kApplied) {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  node->Propose(raft::Payload(Encode({.key = "stall"})), 30'000,
                [](raft::Answer&&) {});
  machine.stalled.get_future().wait();
  const auto client =
      KvClient::Make(
          {.servers = {"http://127.0.0.1:" + std::to_string(server->port())}})
          .value();
  const auto get = [&](const char* target) {
    raft::http::Request request;
    request.target = target;
    const auto response = client->Call(request);
    return response ? response->body : response.error().detail;
  };
  const std::string status = get("/-/status");
  EXPECT_TRUE(status.contains(R"("peers":"http://127.0.0.1:1")")) << status;
  const std::string metrics = get("/-/metrics");
  EXPECT_TRUE(metrics.contains("\netcd_debugging_mvcc_keys_total 1\n"))
      << metrics;
  machine.released.set_value();
  EXPECT_TRUE(node->Stop());
  service.Stop();
}

}  // namespace
}  // namespace kv
