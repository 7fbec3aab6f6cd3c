// Process: what a simulated program gets from its operating system.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "harness/backends/server/os/sim_socket.h"
#include "harness/backends/server/os/tcp.h"
#include "harness/backends/server/os/threads.h"
#include "raft/cluster/http/net/network.h"

namespace harness::server_sim {

// A machine has one at a time. It outlives all that runs on it.
class Process final : public raft::http::Network {
 public:
  // Powers the machine on. `on_exception` receives all that a task throws.
  Process(Tcp& tcp, size_t machine, uint64_t seed,
          raft::OnException on_exception);
  ~Process() override;

  std::unique_ptr<Queue> NewLoop() override;
  std::chrono::nanoseconds Now() override { return threads_.Now(); }

  Threads& threads() { return threads_; }
  // To other machines, the process ends here. Its objects can then be stopped
  // in good order without any effect on the network.
  void Disconnect(bool power_cut);
  // The number of sockets that the program has not closed.
  size_t OpenSockets() const;
  // The number of its timers, and of its attempts to connect.
  size_t Timers() const;

 private:
  class SimLoop;
  using Worker = std::shared_ptr<Threads::Queue>;
  struct Attempt {
    Worker loop;
    raft::http::Address address;
    Micros deadline = 0;
    raft::http::OnConnected done;
    Micros retry = kSecond;  // Until a lost SYN is repeated.
  };

  void At(Micros time, Task task);
  void SendSyn(Attempt attempt);
  void ReceiveSyn(Attempt attempt, size_t to);
  void Finish(Attempt attempt, Micros time, const EndpointPtr& end,
              std::string_view failure);
  std::shared_ptr<SimSocket> NewSocket(const EndpointPtr& end,
                                       const Worker& loop);

  Tcp& tcp_;
  const size_t machine_;
  Threads threads_;
  bool disconnected_ = false;
  std::vector<std::weak_ptr<SimSocket>> sockets_;
  // Tasks that hold objects of the program, and so must end with the process.
  std::multimap<Micros, Task> later_;
  Alarm next_;
};

}  // namespace harness::server_sim
