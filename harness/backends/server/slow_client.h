// SlowClient: a client that stops in mid-request, reads no response, or sends
// further requests before it reads.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "harness/backends/server/os/sim_socket.h"
#include "harness/backends/server/run.h"
#include "raft/cluster/http/net/loop.h"

namespace harness::server_sim {

// Checks that the server closes an unfinished request. ConnectionWatch checks
// the same for a blocked response.
class SlowClient : public std::enable_shared_from_this<SlowClient> {
 public:
  // Traces store these numbers.
  enum class Habit : uint8_t {
    kStopsInHead,
    kStopsInBody,
    kTrickles,
    kReadsNothing,
    kPipelines,
    kClosesInBody,
    kIgnoresRefusal
  };
  static constexpr uint64_t kHabits = 7;

  // `is_same_process` is true until the server's process ends.
  SlowClient(Run& run, Habit habit, std::function<bool()> is_same_process)
      : run_(run),
        habit_(habit),
        is_same_process_(std::move(is_same_process)) {}

  void Connect(raft::http::Loop& loop, NodeId member);
  bool done() const { return alarm_.due() == kNever; }

 private:
  std::string FirstBytes() const;
  void Write(std::string bytes);
  void Read();
  void CountResponses();
  void CheckLinger();
  void Look();

  Run& run_;
  const Habit habit_;
  const std::function<bool()> is_same_process_;
  std::shared_ptr<SimSocket> socket_;
  Micros connected_at_ = 0;
  std::string responses_;
  Alarm alarm_{run_.clock, [this] { Look(); }};
};

}  // namespace harness::server_sim
