// Network: replaces the threads, the clock and the sockets behind a Loop. With
// one that has no threads, the HTTP server, the client and the transport are
// deterministic (harness/backends/server).
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "raft/base/error.h"
#include "raft/base/move_only_function.h"
#include "raft/cluster/http/net/address.h"

namespace raft::http {

class Socket;  // socket.h

// Outlives its loops, and their timers and sockets. It has no TLS.
class Network {
 public:
  // The implementation of a Timer. Destroying it cancels it.
  class OneShotTimer {
   public:
    virtual ~OneShotTimer() = default;
    virtual void Set(std::chrono::milliseconds delay,
                     MoveOnlyFunction<void()> task) = 0;
    virtual void Cancel() = 0;
  };

  // Accepts connections until it is destroyed.
  class Port {
   public:
    virtual ~Port() = default;
    virtual uint16_t number() const = 0;
  };

  // The implementation of a Loop. loop.h and socket.h specify each function.
  // No callback runs inside the call that it answers.
  class Queue {
   public:
    virtual ~Queue() = default;
    virtual bool Post(MoveOnlyFunction<void()> task) = 0;
    virtual void RunAndWait(const std::function<void()>& task) = 0;
    virtual bool IsCurrent() const = 0;
    virtual void Stop() = 0;
    virtual std::unique_ptr<OneShotTimer> NewTimer() = 0;
    virtual void Connect(
        const Address& address, std::chrono::milliseconds limit,
        MoveOnlyFunction<void(Result<std::shared_ptr<Socket>>)> done) = 0;
    virtual Result<std::unique_ptr<Port>> Listen(
        const Address& address,
        std::function<void(std::shared_ptr<Socket>)> on_accepted) = 0;
  };

  virtual ~Network() = default;

  virtual std::unique_ptr<Queue> NewLoop() = 0;
  // Returns a monotonic time. Dates count it from 1970.
  virtual std::chrono::nanoseconds Now() = 0;
};

}  // namespace raft::http
