// Connecting: the name, then the connection, then TLS.
#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <deque>
#include <thread>
#include <utility>
#include <vector>

#include "raft/base/check.h"
#include "raft/cluster/http/net/make_socket.h"
#include "raft/cluster/http/net/open_socket.h"
#include "raft/cluster/http/net/socket.h"

namespace raft::http {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using Clock = std::chrono::steady_clock;
using Endpoints = std::vector<tcp::endpoint>;

// How long an address is tried alone (RFC 8305 §5).
constexpr Milliseconds kAttemptDelay{250};

// One attempt to connect. Lives as long as something of it is under way.
class Connecting : public std::enable_shared_from_this<Connecting> {
 public:
  Connecting(Loop& loop, Address address, std::shared_ptr<Tls> tls,
             Milliseconds limit, OnConnected done)
      : loop_(loop),
        looking_up_(loop.context()),
        timer_(loop),
        stagger_(loop),
        address_(std::move(address)),
        tls_(std::move(tls)),
        limit_(limit),
        done_(std::move(done)) {}

  void Begin() {
    RAFT_CHECK(loop_.IsCurrent(), "connecting to {} outside the loop thread",
               address_.host);
    if (address_.tls && tls_ == nullptr) {
      return Later(Error{
          ErrorCode::kBadConfig,
          fmt::format("connecting to https://{} requires a TLS certificate",
                      HostAndPort(address_))});
    }
    error_code error;
    const auto ip = asio::ip::make_address(address_.host, error);
    if (!error) return Open({tcp::endpoint(ip, address_.port)});
    LookUp();
  }

 private:
  // The connection to one address.
  struct Attempt {
    explicit Attempt(asio::io_context& context) : plain(context) {}
    void StopConnecting() {
      error_code ignored;
      if (socket == nullptr) plain.close(ignored);
    }
    tcp::socket plain;  // Until it is connected.
    SocketPtr socket;   // From then on.
  };

  void Later(Error error) {
    loop_.Post([self = shared_from_this(), error = std::move(error)]() mutable {
      self->done_(std::unexpected(std::move(error)));
    });
  }

  // Asks the resolver, which may take its time, in a thread that nobody waits
  // for: what comes when the loop has stopped is dropped. Meanwhile the loop
  // keeps this, by a timer, and ends it with itself: that thread may outlive
  // the loop, and with it whatever lives there.
  void LookUp() {
    looking_up_.expires_at(Clock::time_point::max());
    looking_up_.async_wait([self = shared_from_this()](const error_code&) {});
    std::thread([door = loop_.door(), address = address_,
                 waiting = weak_from_this()] {
      asio::io_context own;
      tcp::resolver resolver(own);
      error_code error;
      const auto found =
          resolver.resolve(address.host, std::to_string(address.port), error);
      Endpoints endpoints;
      for (const auto& entry : found) endpoints.push_back(entry.endpoint());
      door->Post([waiting, error, endpoints = std::move(endpoints)] {
        if (const auto self = waiting.lock()) {
          self->HasLookedUp(error, endpoints);
        }
      });
    }).detach();
  }

  void HasLookedUp(const error_code& error, const Endpoints& endpoints) {
    looking_up_.cancel();
    if (!error) return Open(endpoints);
    done_(std::unexpected(NetworkError(address_.host, error)));
  }

  void Open(const Endpoints& endpoints) {
    endpoints_ = endpoints;
    if (endpoints_.empty()) return Failed(ErrorOf(asio::error::not_found));
    end_ = Clock::now() + limit_;
    // Handshakes have their own limit.
    timer_.Set(limit_, [this] {
      endpoints_.resize(attempts_.size());
      for (Attempt& attempt : attempts_) attempt.StopConnecting();
    });
    TryNext();
  }

  // asio::async_connect would open its sockets without close-on-exec.
  void TryNext() {
    if (attempts_.size() == endpoints_.size()) return;
    const tcp::endpoint& endpoint = endpoints_[attempts_.size()];
    Attempt& attempt = attempts_.emplace_back(loop_.context());
    ++pending_;
    const error_code error = OpenSocket(attempt.plain, endpoint.protocol());
    if (error) return HasEnded(attempt, std::unexpected(ErrorOf(error)));
    attempt.plain.async_connect(endpoint, [self = shared_from_this(),
                                           &attempt](const error_code& result) {
      self->HasConnected(attempt, result);
    });
    if (attempts_.size() == endpoints_.size()) return;
    const auto count = static_cast<Milliseconds::rep>(endpoints_.size());
    stagger_.Set(std::min(kAttemptDelay, limit_ / count),
                 [this] { TryNext(); });
  }

  void HasConnected(Attempt& attempt, error_code error) {
    if (!attempt.plain.is_open()) error = asio::error::timed_out;
    if (error) return HasEnded(attempt, std::unexpected(ErrorOf(error)));
    attempt.socket = MakeSocket(std::move(attempt.plain),
                                address_.tls ? tls_ : nullptr, address_.host);
    const auto left =
        std::chrono::duration_cast<Milliseconds>(end_ - Clock::now());
    attempt.socket->Open(
        std::max(left, Milliseconds(1)),
        [self = shared_from_this(), &attempt](const Result<void>& opened) {
          self->HasEnded(attempt, opened);
        });
  }

  void HasEnded(Attempt& attempt, const Result<void>& opened) {
    --pending_;
    if (done_ == nullptr) return;  // Another attempt has won.
    if (opened) return Finish(std::exchange(attempt.socket, nullptr));
    // A failed handshake explains more than an address that refuses.
    if (attempt.socket != nullptr || !handshake_failed_) {
      failure_ = opened.error();
    }
    handshake_failed_ |= attempt.socket != nullptr;
    if (pending_ == 0 && attempts_.size() == endpoints_.size()) {
      return Failed(failure_);
    }
    TryNext();
  }

  void Failed(Error error) { Finish(std::unexpected(std::move(error))); }

  void Finish(Result<SocketPtr> socket) {
    timer_.Cancel();
    stagger_.Cancel();
    for (Attempt& attempt : attempts_) {
      attempt.StopConnecting();
      if (attempt.socket != nullptr) attempt.socket->Close();
    }
    std::exchange(done_, nullptr)(std::move(socket));
  }

  Error ErrorOf(const error_code& error) const {
    return NetworkError(fmt::format("connecting to {}", HostAndPort(address_)),
                        error);
  }

  Loop& loop_;
  asio::steady_timer looking_up_;
  Timer timer_;
  Timer stagger_;                 // Until the next address is tried.
  std::deque<Attempt> attempts_;  // For a prefix of `endpoints_`.
  size_t pending_ = 0;            // Attempts that have not ended.
  Error failure_;
  bool handshake_failed_ = false;
  Address address_;
  Endpoints endpoints_;
  std::shared_ptr<Tls> tls_;
  Milliseconds limit_;
  OnConnected done_;
  Clock::time_point end_;
};

}  // namespace

void Connect(Loop& loop, const Address& address, std::shared_ptr<Tls> tls,
             Milliseconds limit, OnConnected done) {
  if (loop.queue() != nullptr) {
    return loop.queue()->Connect(address, limit, std::move(done));
  }
  auto connecting = std::make_shared<Connecting>(loop, address, std::move(tls),
                                                 limit, std::move(done));
  // It lives and ends on the loop's thread, whoever calls.
  loop.Post([connecting = std::move(connecting)] { connecting->Begin(); });
}

}  // namespace raft::http
