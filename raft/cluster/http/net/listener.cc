#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <set>
#include <utility>
#include <vector>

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

Result<std::set<asio::ip::address>> AddressesOf(const std::string& host) {
  error_code error;
  const auto ip = asio::ip::make_address(host, error);
  if (!error) return std::set{ip};
  if (!ParseAddress("http://" + host + ":1")) {
    return Fail(ErrorCode::kIo, "expected an IP address or a host name");
  }
  asio::io_context own;
  std::set<asio::ip::address> addresses;
  for (const auto& entry : tcp::resolver(own).resolve(
           host, "0", tcp::resolver::numeric_service, error)) {
    addresses.insert(entry.endpoint().address());
  }
  if (error) return std::unexpected(NetworkError("cannot resolve it", error));
  return addresses;
}

bool IsOfAnotherMachine(const error_code& error) {
  return error == boost::system::errc::address_not_available ||
         error == asio::error::address_family_not_supported;
}

}  // namespace

struct Listener::State : std::enable_shared_from_this<State> {
  State(Loop& loop, std::shared_ptr<Tls> tls, OnAccepted on_accepted)
      : acceptor(loop.context()),
        pause(loop),
        tls(std::move(tls)),
        on_accepted(std::move(on_accepted)) {}

  error_code Open(const tcp::endpoint& endpoint) {
    protocol = endpoint.protocol();
    is_loopback = endpoint.address().is_loopback();
    error_code error = OpenSocket(acceptor, protocol);
    // What a node that ended has left of its connections keeps no successor
    // from its address.
    if (!error) acceptor.set_option(tcp::acceptor::reuse_address(true), error);
    if (!error) acceptor.bind(endpoint, error);
    if (!error) acceptor.listen(tcp::acceptor::max_listen_connections, error);
    return error;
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
  bool is_loopback = false;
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
  if (loop.queue() != nullptr) {
    auto opened = loop.queue()->Listen({tls != nullptr, host, port},
                                       std::move(on_accepted));
    if (!opened) return std::unexpected(std::move(opened.error()));
    return std::unique_ptr<Listener>(new Listener(*std::move(opened)));
  }
  const auto text =
      fmt::format("listening on {}", HostAndPort({.host = host, .port = port}));
  const auto addresses = AddressesOf(host);
  if (!addresses) {
    return Fail(ErrorCode::kIo,
                fmt::format("{}: {}", text, addresses.error().Text()));
  }
  // Shared, because the callback may have state.
  const auto callback = std::make_shared<OnAccepted>(std::move(on_accepted));
  std::vector<std::shared_ptr<State>> states;
  error_code error = asio::error::host_not_found;
  for (const asio::ip::address& ip : *addresses) {
    auto state = std::make_shared<State>(
        loop, tls,
        [callback](SocketPtr socket) { (*callback)(std::move(socket)); });
    error = state->Open({ip, port});
    if (IsOfAnotherMachine(error)) continue;
    if (error) return std::unexpected(NetworkError(text, error));
    port = state->acceptor.local_endpoint().port();
    states.push_back(std::move(state));
  }
  if (states.empty()) return std::unexpected(NetworkError(text, error));
  std::unique_ptr<Listener> listener(new Listener(states));
  for (const auto& state : states) loop.Post([state] { state->Accept(); });
  return listener;
}

Listener::Listener(std::vector<std::shared_ptr<State>> states)
    : states_(std::move(states)),
      port_(states_.front()->acceptor.local_endpoint().port()) {}

Listener::~Listener() { Close(); }

bool Listener::IsLoopbackOnly() const {
  return !states_.empty() &&
         std::ranges::all_of(
             states_, [](const auto& state) { return state->is_loopback; });
}

void Listener::Close() {
  // Closed on the loop's thread, it may be destroyed on another one.
  if (std::exchange(closed_, true)) return;
  of_network_.reset();
  for (const auto& state : states_) {
    error_code ignored;
    state->pause.Cancel();
    state->acceptor.close(ignored);
    state->on_accepted = nullptr;
  }
}

}  // namespace raft::http
