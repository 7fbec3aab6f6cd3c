// Socket: a connection's bytes, with or without TLS, and the patience with it.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/move_only_function.h"
#include "raft/base/payload.h"
#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/net/certificate.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/tls.h"

namespace raft::http {

inline constexpr Milliseconds kNoLimit = Milliseconds::max();

// How often to look for progress within a time limit. Progress counts from the
// look that finds it, so a single look at the end would double the limit.
constexpr Milliseconds LookIntervalFor(Milliseconds limit) {
  return std::clamp(limit / 20, Milliseconds(1), Milliseconds(250));
}

// Bytes to be written: a string, and behind it a payload, which is not copied.
struct Piece {
  std::string text;
  Payload payload;
  size_t size() const { return text.size() + payload.size(); }
};

// Belongs to its loop's thread, on which all callbacks run, later than the call
// that they answer. Each answers once, with kIo if the connection is lost, is
// closed here, or shows no sign of progress within the limit of the call. One
// read and one write may be under way at a time.
class Socket {
 public:
  using OnOpen = MoveOnlyFunction<void(Result<void>)>;
  // The bytes are good until the next Read; none: the other end has closed.
  using OnRead = MoveOnlyFunction<void(Result<std::string_view>)>;
  using OnWritten = MoveOnlyFunction<void(Result<void>)>;

  virtual ~Socket() = default;
  // What an accepted socket needs before it reads and writes: with TLS both
  // ends show their certificates.
  virtual void Open(Milliseconds limit, OnOpen done) = 0;
  // Reads some bytes.
  virtual void Read(Milliseconds limit, OnRead done) = 0;
  // Writes all of `pieces`; `limit` is for each bit of them that goes. It is
  // done when the system has the last of them, which may hold them for long.
  virtual void Write(std::vector<Piece> pieces, Milliseconds limit,
                     OnWritten done) = 0;
  // True if the other end has got some of what the system holds since this was
  // last asked, or something written.
  virtual bool HasMoved() = 0;
  // Says that nothing more is written; the other end may still be read.
  virtual void EndWriting() = 0;
  virtual void Close() = 0;

  // The other end's certificate, once Open has succeeded. Null without TLS.
  virtual std::shared_ptr<const Certificate> PeerCertificate() { return {}; }
  // The IP address and port of this end. The host is empty if it is unknown.
  virtual Address LocalAddress() { return {}; }
};

using SocketPtr = std::shared_ptr<Socket>;
using OnConnected = MoveOnlyFunction<void(Result<SocketPtr>)>;

// Connects to `address`, within `limit`; looking up its name has the resolver's
// own patience, in a thread of its own, so that a slow one delays nobody.
// A name's addresses are tried in parallel, each a little later than the last
// (RFC 8305 §5). Without `tls`, an https address is kBadConfig.
void Connect(Loop& loop, const Address& address, std::shared_ptr<Tls> tls,
             Milliseconds limit, OnConnected done);

// Accepts connections until it is closed or destroyed. Belongs to the loop's
// thread, but for Open, which may be called from any.
class Listener {
 public:
  using OnAccepted = std::function<void(SocketPtr)>;

  // `host`: an IP address of this machine, or a name, which stands for all its
  // addresses on this machine; Open waits for the resolver. `port` 0: a free
  // one. `tls` null: plain connections. kIo, naming the address, if that cannot
  // be had.
  static Result<std::unique_ptr<Listener>> Open(Loop& loop,
                                                const std::string& host,
                                                uint16_t port,
                                                std::shared_ptr<Tls> tls,
                                                OnAccepted on_accepted);
  ~Listener();
  uint16_t port() const { return port_; }
  // Returns true if no other machine can connect.
  bool IsLoopbackOnly() const;
  void Close();

 private:
  struct State;
  explicit Listener(std::vector<std::shared_ptr<State>> states);
  explicit Listener(std::unique_ptr<Network::Port> port)
      : port_(port->number()), of_network_(std::move(port)) {}
  std::vector<std::shared_ptr<State>> states_;  // One for each address.
  uint16_t port_;
  bool closed_ = false;
  std::unique_ptr<Network::Port> of_network_;  // Replaces `states_`.
};

}  // namespace raft::http
