// Server: answers HTTP/1.1 requests, plain or with TLS, and bounds what any
// client can cost. What it answers is a Handler's business (routes.h has one
// that chooses by path).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "raft/base/error.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/socket.h"
#include "raft/cluster/http/web/origin_policy.h"
#include "raft/cluster/http/web/request.h"

namespace raft::http {

class Connection;

// What a client may cost. A connection holds its request and its answer, and
// some kB besides.
struct ServerLimits {
  size_t head_bytes_max = 16 << 10;  // Of a request, all headers included.
  // At one more, that client is sent away of whom nothing was heard for
  // longest; if all wait for a response, the new one. A request that is cut
  // off gets 503. Up to 64 more connections stay open for reading that. In all
  // never more than three quarters of the files that the process may have open
  // (ulimit -n).
  size_t connections_max = 16384;
  // Of long bodies and answers that are on their way, together; a body counts
  // until its request is answered. Beyond it a
  // client is sent away: who has taken longer than `head`, or else the latest.
  // That client gets 503, unless its response has begun.
  size_t bytes_max = SIZE_MAX;
  Milliseconds head{10'000};    // For all of a request's head, and for TLS.
  Milliseconds progress{5000};  // For some bytes of a body or an answer.
  Milliseconds idle{120'000};   // Between requests.
  // How long the rest of a refused request is read and discarded. Many clients
  // read no response until they have sent everything.
  Milliseconds linger{30'000};
  // As `bytes_max`, for the bodies of requests alone.
  size_t request_bytes_max = SIZE_MAX;
};

// An answer whose end is open: bytes go out as they are written. Belongs to the
// loop's thread.
class OpenAnswer {
 public:
  explicit OpenAnswer(std::shared_ptr<Connection> connection);
  // Closes.
  ~OpenAnswer();

  // Writes `bytes`, then calls `done`, later than this call; with kIo if the
  // connection is lost. REQUIRES: the last Write is done; bytes are not empty.
  void Write(std::string bytes, Socket::OnWritten done);
  // Ends the response as complete, and then calls `done` as Write does. The
  // connection closes once the client has read everything. REQUIRES: the last
  // Write is done, and none follows.
  void End(Socket::OnWritten done);
  // Called once when the connection is lost, whether or not something is being
  // written; not after Close.
  void OnLost(Task lost);
  // What is written is cut off, unless End is done.
  void Close();

 private:
  std::shared_ptr<Connection> connection_;
};

// Answers one request, once, from any thread, now or later. Dropped without an
// answer it says 500, so that no client waits for ever. Once the server has
// closed, or the client has gone, it does nothing.
class Answer {
 public:
  Answer(std::shared_ptr<LoopDoor> door, std::weak_ptr<Connection> connection);
  Answer(Answer&&) noexcept = default;
  Answer& operator=(Answer&&) = delete;
  ~Answer();

  // A response with `Connection: close` ends the connection.
  void Send(Response response);
  // The same, and the body counts against ServerLimits::bytes_max on return.
  // REQUIRES: a task of the loop other than the call of the handler.
  void SendNow(Response response);
  // Sends the head of an answer without end. REQUIRES: the loop's thread. Null
  // if the client has gone, or has asked for the head only.
  std::unique_ptr<OpenAnswer> Begin(const Response& head);
  // The same for a body of exactly `bytes`. HTTP/1.0 has no chunks, so such a
  // client needs the length to notice that the body was cut off.
  std::unique_ptr<OpenAnswer> Begin(const Response& head, uint64_t bytes);

 private:
  std::shared_ptr<LoopDoor> door_;  // Null: answered.
  std::weak_ptr<Connection> connection_;
};

// What requests are answered with. Called on the loop's thread, which it must
// not keep waiting: what takes time answers later.
class Handler {
 public:
  virtual ~Handler() = default;
  // Asked when the head of a request is there and nothing of its body: an
  // answer refuses it, and saves its client from sending it.
  virtual std::optional<Response> Refuse(const Request& request) = 0;
  // How long the body may be. Asked with the head, and again whenever the body
  // is longer than the last answer: what has come of it may earn it more.
  virtual uint64_t BodyBytesMax(const Request& request) = 0;
  virtual void Handle(Request&& request, Answer answer) = 0;
  // A request whose Content-Length is above this gets 413 before its body is
  // read. Asked only if the length is above BodyBytesMax. The default leaves
  // the decision to BodyBytesMax, as the body arrives.
  virtual uint64_t ContentLengthMax(const Request& /*request*/) {
    return UINT64_MAX;
  }
  // Called when `bytes` more of an accepted request have arrived, if its body
  // is still incomplete.
  virtual void OnPartialBody(const Request& /*request*/, size_t /*bytes*/) {}
};

struct ServerOptions {
  std::string host = "127.0.0.1";      // See Listener::Open.
  uint16_t port = 0;                   // 0: a free one.
  std::shared_ptr<Tls> tls = nullptr;  // Null: plain HTTP.
  ServerLimits limits = {};
  OriginPolicy origin_policy = {};
  // The Cache-Control of every response to GET or HEAD. Empty: none.
  std::string cache_control = {};
};

class Server {
 public:
  // Listens from now on; kIo if the address cannot be had. `loop` and `handler`
  // outlive it. From any thread, as all calls.
  static Result<std::unique_ptr<Server>> Open(Loop& loop, Handler& handler,
                                              ServerOptions options);
  // Closes.
  ~Server();

  uint16_t port() const;
  // How many connections there are, without those that were turned away. Waits
  // for the loop.
  size_t connections();
  // Closes all connections, and returns when the handler will not be called any
  // more. Waits for nothing but the loop.
  void Close();

 private:
  struct State;
  explicit Server(std::shared_ptr<State> state) : state_(std::move(state)) {}
  std::shared_ptr<State> state_;
};

}  // namespace raft::http
