#include "harness/backends/server/os/process.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "raft/base/check.h"

namespace harness::server_sim {
namespace {

using raft::http::Milliseconds;

class SimTimer final : public raft::http::Network::OneShotTimer {
 public:
  SimTimer(EventQueue& clock, std::shared_ptr<raft::TaskQueue> loop,
           std::shared_ptr<void> token)
      : clock_(clock), loop_(std::move(loop)), token_(std::move(token)) {}

  void Set(Milliseconds delay, Task task) override {
    alarm_.Set(delay == raft::http::kNoLimit ? kNever
                                             : clock_.now() + MicrosOf(delay));
    task_ = std::make_shared<Task>(std::move(task));
  }
  void Cancel() override {
    alarm_.Set(kNever);
    task_ = nullptr;
  }

 private:
  void Ring() {
    loop_->Post([weak = std::weak_ptr(task_)] {
      if (const auto task = weak.lock()) std::exchange(*task, nullptr)();
    });
  }

  EventQueue& clock_;
  const std::shared_ptr<raft::TaskQueue> loop_;
  const std::shared_ptr<void> token_;
  std::shared_ptr<Task> task_;
  Alarm alarm_{clock_, [this] { Ring(); }};
};

class SimPort final : public raft::http::Network::Port {
 public:
  using OnAccepted = std::shared_ptr<raft::http::Listener::OnAccepted>;

  SimPort(std::map<uint16_t, Tcp::Accept>& listeners, uint16_t number,
          OnAccepted on_accepted)
      : listeners_(listeners),
        number_(number),
        on_accepted_(std::move(on_accepted)) {}
  ~SimPort() override { listeners_.erase(number_); }

  uint16_t number() const override { return number_; }

 private:
  std::map<uint16_t, Tcp::Accept>& listeners_;
  const uint16_t number_;
  const OnAccepted on_accepted_;  // Queued connections refer to it weakly.
};

}  // namespace

class Process::SimLoop final : public Queue {
 public:
  explicit SimLoop(Process& process)
      : process_(process),
        worker_(std::make_shared<Threads::Queue>(process.threads_)) {}

  bool Post(Task task) override { return worker_->Post(std::move(task)); }
  void RunAndWait(const std::function<void()>& task) override {
    if (!worker_->Post([&task] { task(); })) return task();
    worker_->Join();
  }
  bool IsCurrent() const override { return worker_->IsThisThread(); }
  void Stop() override {
    worker_->Close();
    worker_->Join();
  }
  std::unique_ptr<OneShotTimer> NewTimer() override {
    return std::make_unique<SimTimer>(process_.tcp_.clock(), worker_,
                                      process_.threads_.timer_token());
  }

  void Connect(const raft::http::Address& address, Milliseconds limit,
               raft::http::OnConnected done) override {
    RAFT_CHECK(!address.tls, "the simulated network has no TLS");
    process_.SendSyn({worker_, address,
                      process_.tcp_.clock().now() + MicrosOf(limit),
                      std::move(done)});
  }

  raft::Result<std::unique_ptr<Port>> Listen(
      const raft::http::Address& address,
      raft::http::Listener::OnAccepted on_accepted) override {
    constexpr uint16_t kFirstFreePort = 32768;
    RAFT_CHECK(!address.tls, "the simulated network has no TLS");
    auto& listeners = process_.tcp_.listeners(process_.machine_);
    if (listeners.contains(address.port)) {
      return raft::Fail(raft::ErrorCode::kIo,
                        fmt::format("listening on {}: Address already in use",
                                    HostAndPort(address)));
    }
    uint16_t port = address.port == 0 ? kFirstFreePort : address.port;
    while (listeners.contains(port)) ++port;
    auto callback = std::make_shared<raft::http::Listener::OnAccepted>(
        std::move(on_accepted));
    listeners[port] = [this,
                       weak = std::weak_ptr(callback)](const EndpointPtr& end) {
      worker_->Post([weak, socket = process_.NewSocket(end, worker_)] {
        socket->endpoint().held = true;
        if (const auto accept = weak.lock()) (*accept)(socket);
      });
    };
    return std::make_unique<SimPort>(listeners, port, std::move(callback));
  }

 private:
  Process& process_;
  const Worker worker_;
};

Process::Process(Tcp& tcp, size_t machine, uint64_t seed,
                 raft::OnException on_exception)
    : tcp_(tcp),
      machine_(machine),
      threads_(tcp.clock(), seed, std::move(on_exception), machine),
      next_(tcp.clock(), [this] {
        later_.extract(later_.begin()).mapped()();
        if (!later_.empty()) next_.Set(later_.begin()->first);
      }) {
  tcp.PowerOn(machine);
}

// The loops have stopped, so closing a socket drops its callbacks.
Process::~Process() {
  for (const auto& weak : sockets_) {
    if (const auto socket = weak.lock()) socket->Close();
  }
}

std::unique_ptr<raft::http::Network::Queue> Process::NewLoop() {
  return std::make_unique<SimLoop>(*this);
}

void Process::Disconnect(bool power_cut) {
  disconnected_ = true;
  tcp_.EndProcess(machine_, power_cut);
}

size_t Process::OpenSockets() const {
  return static_cast<size_t>(
      std::ranges::count_if(sockets_, [](const auto& weak) {
        const auto socket = weak.lock();
        return socket != nullptr && socket->endpoint().held;
      }));
}

size_t Process::Timers() const {
  return static_cast<size_t>(threads_.timer_token().use_count() - 1) +
         later_.size();
}

std::shared_ptr<SimSocket> Process::NewSocket(const EndpointPtr& end,
                                              const Worker& loop) {
  std::erase_if(sockets_, [](const auto& weak) { return weak.expired(); });
  auto socket = std::make_shared<SimSocket>(tcp_, end, loop);
  sockets_.push_back(socket);
  return socket;
}

void Process::At(Micros time, Task task) {
  later_.emplace(std::max(time, tcp_.clock().now()), std::move(task));
  next_.Set(later_.begin()->first);
}

void Process::SendSyn(Attempt attempt) {
  const Micros now = tcp_.clock().now();
  const std::optional<size_t> to = tcp_.MachineAt(attempt.address.host);
  if (!to) return Finish(std::move(attempt), now, nullptr, "No route to host");
  if (now >= attempt.deadline)
    return Finish(std::move(attempt), now, nullptr, "Connection timed out");
  At(now + tcp_.link(machine_, *to).delay,
     [this, attempt = std::move(attempt), to = *to]() mutable {
       ReceiveSyn(std::move(attempt), to);
     });
}

void Process::ReceiveSyn(Attempt attempt, size_t to) {
  const Micros now = tcp_.clock().now();
  if (!disconnected_ && tcp_.CarriesBothWays(machine_, to)) {
    const EndpointPtr end = tcp_.Connect(machine_, to, attempt.address.port);
    return Finish(std::move(attempt), now + tcp_.link(to, machine_).delay, end,
                  "Connection refused");
  }
  const Micros next = std::min(now + attempt.retry, attempt.deadline);
  attempt.retry *= 2;
  At(next, [this, attempt = std::move(attempt)]() mutable {
    SendSyn(std::move(attempt));
  });
}

// Answers the attempt at `time`: with a socket, or with `failure` if `end` is
// null.
void Process::Finish(Attempt attempt, Micros time, const EndpointPtr& end,
                     std::string_view failure) {
  const Worker loop = attempt.loop;
  Task answer = [attempt = std::move(attempt), failure,
                 socket = end == nullptr ? nullptr
                                         : NewSocket(end, loop)]() mutable {
    if (socket == nullptr) {
      return attempt.done(
          raft::Fail(raft::ErrorCode::kIo,
                     fmt::format("connecting to {}: {}",
                                 HostAndPort(attempt.address), failure)));
    }
    socket->endpoint().held = true;
    attempt.done(socket);
  };
  At(time, [loop, answer = std::move(answer)]() mutable {
    loop->Post(std::move(answer));
  });
}

}  // namespace harness::server_sim
