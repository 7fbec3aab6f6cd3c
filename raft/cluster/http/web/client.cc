#include "raft/cluster/http/web/client.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "raft/base/byte_string.h"
#include "raft/base/check.h"
#include "raft/cluster/http/net/socket.h"
#include "raft/cluster/http/web/parser.h"

namespace raft::http {

class Client::State : public std::enable_shared_from_this<State> {
 public:
  State(Loop& loop, Address address, ClientOptions options)
      : loop_(loop),
        address_(std::move(address)),
        options_(std::move(options)),
        parser_(Parser::Of::kResponses, options_.head_bytes_max),
        timer_(loop) {}

  void Begin(std::vector<Piece> pieces, Milliseconds patience, OnAnswer done) {
    RAFT_CHECK(!done_, "the client already has a request in progress");
    RAFT_CHECK(done, "the request to {} has no callback", host());
    done_ = std::move(done);
    patience_ = patience;
    has_sent_ = false;
    pieces_ = std::move(pieces);
    if (socket_ != nullptr) return Send();
    Connect(loop_, address_, options_.tls, options_.progress,
            [self = shared_from_this()](Result<SocketPtr> socket) {
              self->HasConnected(std::move(socket));
            });
  }

  void Hear(OnHead head, OnBytes bytes) {
    on_head_ = std::move(head);
    on_bytes_ = std::move(bytes);
  }

  // No callback runs from now on.
  void Close() {
    closed_ = true;
    done_ = nullptr;
    on_head_ = nullptr;
    on_bytes_ = nullptr;
    Disconnect();
  }

  bool has_sent() const { return has_sent_; }
  std::string host() const { return HostAndPort(address_); }
  Milliseconds progress() const { return options_.progress; }

 private:
  void HasConnected(Result<SocketPtr> socket) {
    if (closed_) {
      if (socket) (*socket)->Close();
      return;
    }
    if (!socket) return End(std::unexpected(std::move(socket.error())));
    socket_ = *std::move(socket);
    parser_ = Parser(Parser::Of::kResponses, options_.head_bytes_max);
    Read();
    Send();
  }

  // Nobody hears what became of what was being written.
  void Disconnect() {
    timer_.Cancel();
    sending_ = false;
    if (socket_ != nullptr) std::exchange(socket_, nullptr)->Close();
  }

  void Send() {
    RAFT_CHECK(socket_ != nullptr && !sending_, "request to {} sent {}", host(),
               sending_ ? "during another request" : "without a connection");
    sending_ = true;
    has_sent_ = true;
    socket_->Write(
        std::move(pieces_), options_.progress,
        [self = shared_from_this(), socket = socket_](Result<void> written) {
          if (self->socket_ == socket) self->HasSent(written);
        });
  }

  // An answer may come before all is sent: a refusal. So a write that fails
  // leaves it to the reader to say why, who has that answer or an error.
  void HasSent(const Result<void>& written) {
    sending_ = false;
    if (written) return WaitFor(patience_);
    if (!parser_.begun()) return End(std::unexpected(written.error()));
    WaitFor(options_.progress);
  }

  // Once the response has begun, only its own bytes are progress.
  void WaitFor(Milliseconds patience, Milliseconds waited = {}) {
    const bool looks = !parser_.begun();
    const Milliseconds left = patience - waited;
    const Milliseconds step =
        looks ? std::min(left, LookIntervalFor(patience)) : left;
    timer_.Set(step, [self = shared_from_this(), patience, looks,
                      waited = waited + step] {
      RAFT_CHECK(self->socket_ != nullptr,
                 "waiting for {} without a connection", self->host());
      // What was written may take its time to leave this machine.
      if (looks && self->socket_->HasMoved()) return self->WaitFor(patience);
      if (waited < patience) return self->WaitFor(patience, waited);
      self->End(Fail(ErrorCode::kIo,
                     fmt::format("{} did not respond in time", self->host())));
    });
  }

  // Reads all the time, so that an idle connection that ends is known to.
  void Read() {
    socket_->Read(kNoLimit, [self = shared_from_this(),
                             socket = socket_](Result<std::string_view> bytes) {
      if (self->socket_ != socket) return;
      self->HasRead(bytes);
      if (self->socket_ == socket) self->Read();
    });
  }

  void HasRead(const Result<std::string_view>& bytes) {
    if (!done_) return Disconnect();  // It has ended, or talks unasked.
    if (!bytes) return End(std::unexpected(bytes.error()));
    auto put = bytes->empty() ? parser_.PutEnd() : parser_.Put(*bytes);
    // What only tells of progress is not the answer.
    while (put && parser_.done() && parser_.status() / 100 == 1) {
      put = parser_.Next();
    }
    if (put) put = Look();
    if (!put) return End(std::unexpected(std::move(put.error())));
    if (parser_.done()) return End(Taken());
    if (!sending_) WaitFor(options_.progress);
  }

  Response Taken() {
    return {parser_.status(), parser_.message().headers,
            std::string(parser_.body())};
  }

  // Shows what has come to who hears it, or bounds it.
  Result<void> Look() {
    if (!parser_.has_head()) return {};
    if (!on_bytes_) {
      if (parser_.body().size() <= options_.answer_bytes_max) return {};
      return Fail(ErrorCode::kBadBytes,
                  fmt::format("the response exceeds the limit of {} bytes",
                              options_.answer_bytes_max));
    }
    if (on_head_) {
      const Response head{parser_.status(), parser_.message().headers, {}};
      auto go_on = std::exchange(on_head_, nullptr)(head);
      if (!go_on) return go_on;
    }
    const ByteString bytes = std::exchange(parser_.body(), {});
    return bytes.empty() || !on_bytes_ ? Result<void>() : on_bytes_(bytes);
  }

  void End(Result<Response> answer) {
    timer_.Cancel();
    const bool keep = answer.has_value() && !sending_ && parser_.keep_alive() &&
                      parser_.Next() && !parser_.begun();
    if (!keep) Disconnect();
    on_head_ = nullptr;
    on_bytes_ = nullptr;
    // Last: it may begin the next call, or destroy the client.
    if (done_) std::exchange(done_, nullptr)(std::move(answer));
  }

  Loop& loop_;
  const Address address_;
  const ClientOptions options_;
  SocketPtr socket_;  // Null: not connected.
  Parser parser_;
  Timer timer_;
  std::vector<Piece> pieces_;  // What is to be sent.
  Milliseconds patience_{0};
  bool has_sent_ = false;
  bool sending_ = false;
  bool closed_ = false;
  OnHead on_head_;    // Until it was called.
  OnBytes on_bytes_;  // Empty: the answer is taken as a whole.
  OnAnswer done_;     // Empty: there is no call.
};

Client::Client(Loop& loop, Address address, ClientOptions options)
    : state_(std::make_shared<State>(loop, std::move(address),
                                     std::move(options))) {}

Client::~Client() { state_->Close(); }

void Client::Call(Request request, Payload more, Milliseconds patience,
                  OnAnswer done) {
  const uint64_t length = request.body.size() + more.size();
  std::vector<Piece> pieces(2);
  pieces[0] = {HeadOf(request, state_->host(), length),
               PayloadOf(std::move(request.body))};
  pieces[1].payload = std::move(more);
  state_->Begin(std::move(pieces), patience, std::move(done));
}

void Client::Hear(Request request, OnHead head, OnBytes bytes, OnAnswer done) {
  state_->Hear(std::move(head), std::move(bytes));
  Call(std::move(request), {}, state_->progress(), std::move(done));
}

bool Client::has_sent() const { return state_->has_sent(); }

}  // namespace raft::http
