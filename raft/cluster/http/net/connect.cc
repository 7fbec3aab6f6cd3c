// Connecting: the name, then the connection, then TLS.
#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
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

// One attempt to connect. Lives as long as something of it is under way.
class Connecting : public std::enable_shared_from_this<Connecting> {
 public:
  Connecting(Loop& loop, Address address, std::shared_ptr<Tls> tls,
             Milliseconds limit, OnConnected done)
      : loop_(loop),
        socket_(loop.context()),
        looking_up_(loop.context()),
        timer_(loop),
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
    end_ = Clock::now() + limit_;
    timer_.Set(limit_, [this] {
      error_code ignored;
      socket_.close(ignored);
    });
    endpoints_ = endpoints;
    TryEndpoint(0, asio::error::not_found);
  }

  // Tries the endpoints from `index` on; `error` is the last failure so far.
  // asio::async_connect would open its sockets without close-on-exec.
  void TryEndpoint(size_t index, error_code error) {
    for (; index < endpoints_.size(); ++index) {
      socket_.close(error);
      error = OpenSocket(socket_, endpoints_[index].protocol());
      if (!error) break;
    }
    if (error) return HasConnected(error);
    socket_.async_connect(endpoints_[index], [self = shared_from_this(),
                                              index](const error_code& result) {
      if (!self->socket_.is_open()) {  // The timer closed it.
        return self->HasConnected(asio::error::operation_aborted);
      }
      if (result) return self->TryEndpoint(index + 1, result);
      self->HasConnected(result);
    });
  }

  void HasConnected(const error_code& error) {
    timer_.Cancel();
    if (error) {
      const auto text = fmt::format("connecting to {}", HostAndPort(address_));
      return done_(std::unexpected(NetworkError(text, error)));
    }
    const SocketPtr socket = MakeSocket(
        std::move(socket_), address_.tls ? tls_ : nullptr, address_.host);
    const auto left =
        std::chrono::duration_cast<Milliseconds>(end_ - Clock::now());
    socket->Open(std::max(left, Milliseconds(1)),
                 [self = shared_from_this(), socket](Result<void> opened) {
                   if (opened) return self->done_(socket);
                   self->done_(std::unexpected(std::move(opened.error())));
                 });
  }

  Loop& loop_;
  tcp::socket socket_;
  asio::steady_timer looking_up_;
  Timer timer_;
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
  auto connecting = std::make_shared<Connecting>(loop, address, std::move(tls),
                                                 limit, std::move(done));
  // It lives and ends on the loop's thread, whoever calls.
  loop.Post([connecting = std::move(connecting)] { connecting->Begin(); });
}

}  // namespace raft::http
