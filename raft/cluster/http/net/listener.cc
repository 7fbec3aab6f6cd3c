#include <fmt/format.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/http/net/make_socket.h"
#include "raft/cluster/http/net/open_socket.h"
#include "raft/cluster/http/net/socket.h"

namespace raft::http {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

// How long to wait when the process has no file left for a connection.
constexpr Milliseconds kPauseWithoutFiles{100};

}  // namespace

struct Listener::State : std::enable_shared_from_this<State> {
  State(Loop& loop, std::shared_ptr<Tls> tls, OnAccepted on_accepted)
      : acceptor(loop.context()),
        pause(loop),
        tls(std::move(tls)),
        on_accepted(std::move(on_accepted)) {}

  Result<void> Open(const std::string& host, uint16_t port) {
    const auto text = fmt::format("listening on {}",
                                  HostAndPort({.host = host, .port = port}));
    error_code error;
    const auto ip = asio::ip::make_address(host, error);
    if (error) {
      return Fail(ErrorCode::kIo,
                  text + ": expected an IP address of this machine");
    }
    const tcp::endpoint endpoint(ip, port);
    protocol = endpoint.protocol();
    error = OpenSocket(acceptor, protocol);
    // What a node that ended has left of its connections keeps no successor
    // from its address.
    if (!error) acceptor.set_option(tcp::acceptor::reuse_address(true), error);
    if (!error) acceptor.bind(endpoint, error);
    if (!error) acceptor.listen(tcp::acceptor::max_listen_connections, error);
    if (error) return std::unexpected(NetworkError(text, error));
    return {};
  }

  void Accept() {
    if (!acceptor.is_open()) return;
    tcp::socket socket(acceptor.get_executor());
    const error_code error = Adopt(
        socket, protocol,
        ::accept4(acceptor.native_handle(), nullptr, nullptr, kSocketFlags));
    if (error == asio::error::would_block ||
        error == asio::error::connection_aborted) {
      return AcceptWhenReady();
    }
    if (error) return AcceptAfterPause();
    RAFT_CHECK(on_accepted != nullptr, "the listener has no accept callback");
    on_accepted(MakeSocket(std::move(socket), tls, ""));
    // Posted, so that a flood of connections does not starve the loop.
    asio::post(acceptor.get_executor(),
               [self = shared_from_this()] { self->Accept(); });
  }

  void AcceptWhenReady() {
    acceptor.async_wait(tcp::acceptor::wait_read,
                        [self = shared_from_this()](const error_code& error) {
                          if (!self->acceptor.is_open()) return;
                          if (error) return self->AcceptAfterPause();
                          self->Accept();
                        });
  }

  void AcceptAfterPause() {
    pause.Set(kPauseWithoutFiles, [self = weak_from_this()] {
      if (const auto state = self.lock()) state->Accept();
    });
  }

  tcp protocol = tcp::v4();
  tcp::acceptor acceptor;
  Timer pause;
  std::shared_ptr<Tls> tls;
  OnAccepted on_accepted;
};

Result<std::unique_ptr<Listener>> Listener::Open(Loop& loop,
                                                 const std::string& host,
                                                 uint16_t port,
                                                 std::shared_ptr<Tls> tls,
                                                 OnAccepted on_accepted) {
  auto state =
      std::make_shared<State>(loop, std::move(tls), std::move(on_accepted));
  auto opened = state->Open(host, port);
  if (!opened) return std::unexpected(std::move(opened.error()));
  loop.Post([state] { state->Accept(); });
  return std::unique_ptr<Listener>(new Listener(state));
}

Listener::Listener(std::shared_ptr<State> state)
    : state_(std::move(state)),
      port_(state_->acceptor.local_endpoint().port()) {}

Listener::~Listener() { Close(); }

void Listener::Close() {
  // Closed on the loop's thread, it may be destroyed on another one.
  if (std::exchange(closed_, true)) return;
  error_code ignored;
  state_->pause.Cancel();
  state_->acceptor.close(ignored);
  state_->on_accepted = nullptr;
}

}  // namespace raft::http
