#include "raft/cluster/http/web/connection.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/http/web/request_checks.h"

namespace raft::http {
namespace {

constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";

Response TooLong(uint64_t bytes_max) {
  return Refusal(
      413,
      fmt::format("the request body exceeds the limit of {} bytes", bytes_max));
}

Response Overloaded() {
  Response response = Refusal(503, "the server is overloaded");
  response.headers.Add("Retry-After", "1");
  return response;
}

Response Malformed(unsigned status, size_t head_bytes_max) {
  if (status == 400) return Refusal(400, "malformed HTTP/1.1 request");
  return Refusal(status,
                 fmt::format("the request {} exceeds the limit of {} bytes",
                             status == 414 ? "line" : "head", head_bytes_max));
}

}  // namespace

Connection::Connection(SocketPtr socket, std::shared_ptr<LoopDoor> door,
                       Handler& handler, const ServerOptions& options)
    : socket_(std::move(socket)),
      door_(std::move(door)),
      handler_(handler),
      limits_(options.limits),
      origin_policy_(options.origin_policy),
      cache_control_(options.cache_control),
      parser_(Parser::Of::kRequests, limits_.head_bytes_max) {}

void Connection::Begin(Connections& waiting, Connections& busy,
                       Holders& holders) {
  RAFT_CHECK(in_ == nullptr, "connection started twice");
  waiting_ = &waiting;
  busy_ = &busy;
  holders_ = &holders;
  in_ = &waiting;
  place_ = waiting.insert(waiting.end(), shared_from_this());
  end_ = door_->Now() + limits_.head;
  socket_->Open(limits_.head, [self = shared_from_this()](Result<void> opened) {
    if (!opened || self->waiting_ == nullptr) return self->Close();
    self->certificate_ = self->socket_->PeerCertificate();
    self->phase_ = Phase::kReading;
    self->GoOn();
  });
}

void Connection::Close() {
  if (waiting_ == nullptr) return;
  const auto self = shared_from_this();
  Hold(0);
  in_->erase(place_);
  waiting_ = nullptr;
  socket_->Close();
  if (lost_) std::exchange(lost_, nullptr)();
}

void Connection::TurnAway(Connections& turned_away) {
  if (phase_ == Phase::kReading && answered_ && !parser_.begun()) {
    return Close();
  }
  MoveTo(turned_away);
  turned_away_ = true;
  if (!lingers()) Shed();
}

void Connection::Dismiss() {
  // So few bytes are sent within the call.
  if (phase_ == Phase::kReading) RefuseAndClose(Overloaded());
  Close();
}

void Connection::MoveTo(Connections& connections) {
  RAFT_CHECK(waiting_ != nullptr, "connection used after it was closed");
  if (turned_away_) return;
  connections.splice(connections.end(), *in_, place_);
  in_ = &connections;
}

// So many bytes of a body or an answer are in memory now. As many as a head may
// have are what any connection costs.
void Connection::Hold(size_t bytes, bool of_request) {
  if (bytes <= limits_.head_bytes_max) bytes = 0;
  auto& all = holders_->connections;
  if (held_ == 0 && bytes != 0) {
    all.push_back(this);
    held_since_ = door_->Now();
  }
  if (held_ != 0 && bytes == 0) all.erase(std::ranges::find(all, this));
  if (std::exchange(holds_request_, of_request))
    holders_->request_bytes -= held_;
  if (of_request) holders_->request_bytes += bytes;
  holders_->bytes += bytes - std::exchange(held_, bytes);
}

// Sends away slow clients while too many bytes are held. Returns false if the
// bytes of this connection are `optional` and still too many.
bool Connection::MakeRoom(bool optional) {
  const auto& all = holders_->connections;
  while (held_ != 0 && all.size() > 1) {
    const bool too_many = holders_->bytes > limits_.bytes_max;
    if (!too_many && (!holds_request_ ||
                      holders_->request_bytes <= limits_.request_bytes_max)) {
      break;
    }
    // A client that waits for the handler is not slow.
    Connection* const oldest =
        *std::ranges::find_if(all, [too_many](const Connection* one) {
          return !one->handled_ && (too_many || one->holds_request_);
        });
    if (oldest == this || door_->Now() <= oldest->held_since_ + limits_.head) {
      return !optional;
    }
    oldest->Shed();
  }
  return true;
}

// Frees what the connection holds, and responds with 503 if it still can.
void Connection::Shed() {
  if (phase_ == Phase::kAnswering) return Close();
  shed_ = true;
  Hold(0);
  // Go's client discards a response that precedes its request.
  if (phase_ == Phase::kReading && parser_.has_head()) {
    RefuseAndClose(Overloaded());
  }
}

Milliseconds Connection::LeftUntilEnd() const {
  const auto left =
      std::chrono::duration_cast<Milliseconds>(end_ - door_->Now());
  return std::max(left, Milliseconds(0));
}

// How long the client may take until its next bytes.
Milliseconds Connection::Patience() const {
  if (lingers()) return std::min(LeftUntilEnd(), limits_.progress);
  if (parser_.has_head()) return limits_.progress;
  return parser_.begun() ? LeftUntilEnd() : limits_.idle;
}

void Connection::Read() {
  if (std::exchange(reading_, true)) return;
  socket_->Read(Patience(),
                [self = shared_from_this()](Result<std::string_view> bytes) {
                  self->reading_ = false;
                  if (self->waiting_ != nullptr) self->HasRead(bytes);
                });
}

void Connection::HasRead(const Result<std::string_view>& bytes) {
  // The request was shed during this read; the response is being written.
  if (phase_ == Phase::kAnswering) return;
  if (!bytes || bytes->empty()) return Close();
  if (lingers()) return door_->Now() < end_ ? Read() : Close();
  if (!parser_.begun()) end_ = door_->Now() + limits_.head;
  if (!parser_.Put(*bytes)) {
    return RefuseAndClose(
        Malformed(parser_.error_status(), limits_.head_bytes_max));
  }
  if (head_taken_ && !parser_.done())
    handler_.OnPartialBody(parser_.message(), bytes->size());
  MoveTo(*waiting_);
  GoOn();
}

// Does what can be done with what has come.
void Connection::GoOn() {
  if (shed_ && parser_.has_head()) {
    head_only_ = parser_.message().method == "HEAD";
    return RefuseAndClose(Overloaded());
  }
  if (parser_.has_head() && !head_taken_ && !TakeHead()) return;
  if (head_taken_ && !BodyFits()) return Refuse(TooLong(body_bytes_max_));
  Hold(head_taken_ ? parser_.body().size() : 0, /*of_request=*/true);
  if (!MakeRoom(true)) return Shed();
  if (!parser_.done()) return Read();
  MoveTo(*busy_);
  phase_ = Phase::kAnswering;
  handled_ = true;
  handler_.Handle(std::move(parser_.message()),
                  Answer(door_, weak_from_this()));
  if (held_ != 0) ByteString().swap(parser_.body());
}

// False if the request was refused, or goes on when it was told to.
bool Connection::TakeHead() {
  head_taken_ = true;
  Request& request = parser_.message();
  request.certificate = certificate_;
  head_only_ = request.method == "HEAD";
  repeatable_ = request.method == "GET";
  if (auto refusal = NormalizeHead(request, parser_.is_http10())) {
    RefuseAndClose(*std::move(refusal));
    return false;
  }
  auto refusal = RefuseForeign(origin_policy_, request,
                               [this] { return socket_->LocalAddress(); });
  if (!refusal) refusal = handler_.Refuse(request);
  if (refusal) {
    Refuse(*std::move(refusal));
    return false;
  }
  body_bytes_max_ = handler_.BodyBytesMax(request);
  if (parser_.done()) return true;
  // HTTP/1.0 has no interim responses (RFC 9110 §10.1.1).
  const bool expects = !parser_.is_http10() &&
                       SameWord(request.headers.Get("Expect"), "100-continue");
  const std::optional<uint64_t> length = parser_.body_size();
  if (length > body_bytes_max_ &&
      (expects || length > handler_.ContentLengthMax(request))) {
    Refuse(TooLong(body_bytes_max_));
    return false;
  }
  if (!expects) return true;
  phase_ = Phase::kContinuing;
  socket_->Write({{std::string(kContinue), {}}}, limits_.progress,
                 [self = shared_from_this()](Result<void> written) {
                   if (!written) return self->Close();
                   self->phase_ = Phase::kReading;
                   if (self->waiting_ != nullptr) self->GoOn();
                 });
  return false;
}

bool Connection::BodyFits() {
  if (parser_.body().size() <= body_bytes_max_) return true;
  body_bytes_max_ = handler_.BodyBytesMax(parser_.message());
  return parser_.body().size() <= body_bytes_max_;
}

void Connection::Refuse(Response response) {
  if (!parser_.done()) return RefuseAndClose(std::move(response));
  MoveTo(*busy_);
  Write(std::move(response), parser_.keep_alive());
}

void Connection::RefuseAndClose(Response response) {
  ByteString().swap(parser_.body());
  MoveTo(*busy_);
  Write(std::move(response), false);
}

void Connection::Respond(Response response) {
  if (waiting_ == nullptr) return;
  Write(std::move(response), parser_.keep_alive());
}

void Connection::AddCacheControl(Response& response) const {
  if (waiting_ != nullptr && (repeatable_ || head_only_) &&
      !cache_control_.empty()) {
    response.headers.Set("Cache-Control", cache_control_);
  }
}

void Connection::Write(Response response, bool keep_alive) {
  phase_ = Phase::kAnswering;
  handled_ = false;
  if (response.status == 204 || response.status == 304) {
    response.body.clear();  // By definition.
  }
  Hold(head_only_ ? 0 : response.body.size());
  if (!MakeRoom(repeatable_)) {
    Hold(0);
    response = Overloaded();
  }
  AddCacheControl(response);
  keep_alive &= !SameWord(response.headers.Get("Connection"), "close");
  std::vector<Piece> pieces(2);
  pieces[0].text = DatedHeadOf(response, response.body.size(), keep_alive,
                               parser_.is_http10(), door_->Date());
  if (!head_only_) pieces[1].text = std::move(response.body);
  socket_->Write(std::move(pieces), limits_.progress,
                 [self = shared_from_this(), keep_alive](Result<void> written) {
                   if (!written || self->waiting_ == nullptr)
                     return self->Close();
                   if (keep_alive) return self->NextRequest();
                   self->Linger();
                 });
}

void Connection::NextRequest() {
  phase_ = Phase::kReading;
  answered_ = true;
  head_taken_ = false;
  head_only_ = false;
  end_ = door_->Now() + limits_.head;
  if (!parser_.Next()) {
    return RefuseAndClose(
        Malformed(parser_.error_status(), limits_.head_bytes_max));
  }
  MoveTo(*waiting_);
  GoOn();
}

// Lets the client read the last answer: to close while it still sends would
// take that away from it.
void Connection::Linger() {
  phase_ = Phase::kLingering;
  Hold(0);
  socket_->EndWriting();
  end_ = door_->Now() + limits_.linger;
  MoveTo(*waiting_);
  Read();
}

bool Connection::BeginOpen(Response head, uint64_t bytes) {
  if (waiting_ == nullptr) return false;
  handled_ = false;
  Hold(0);
  const bool http10 = parser_.is_http10();
  AddCacheControl(head);
  std::string text = DatedHeadOf(head, http10 ? bytes : kEndless,
                                 !http10 && !head_only_, http10, door_->Date());
  if (head_only_) {
    WriteOpen({{std::move(text), {}}},
              [self = shared_from_this()](const Result<void>& written) {
                if (written && self->waiting_ != nullptr) self->Linger();
              });
    return false;
  }
  WriteOpen({{std::move(text), {}}}, nullptr);
  WatchForLoss();
  return true;
}

// Who hears an open answer says nothing more; only that it has gone.
void Connection::WatchForLoss() {
  reading_ = true;
  socket_->Read(kNoLimit,
                [self = shared_from_this()](const Result<std::string_view>&) {
                  self->Close();
                });
}

void Connection::WriteChunk(std::string bytes, Socket::OnWritten done) {
  RAFT_CHECK(next_written_ == nullptr,
             "write of {} bytes while {} are still queued", bytes.size(),
             next_chunk_.size());
  if (writing_) {  // The head.
    next_chunk_ = std::move(bytes);
    next_written_ = std::move(done);
    return;
  }
  if (bytes.empty()) {
    done = [self = shared_from_this(),
            done = std::move(done)](Result<void> written) mutable {
      if (written && self->waiting_ != nullptr) {
        self->lost_ = nullptr;
        self->Linger();
      }
      done(std::move(written));
    };
  }
  std::vector<Piece> pieces(3);
  if (!parser_.is_http10()) {
    pieces[0].text = fmt::format("{:x}\r\n", bytes.size());
    pieces[2].text = "\r\n";
  }
  pieces[1].text = std::move(bytes);
  WriteOpen(std::move(pieces), std::move(done));
}

void Connection::WriteOpen(std::vector<Piece> pieces, Socket::OnWritten done) {
  RAFT_CHECK(!writing_, "write of {} response buffers during another write",
             pieces.size());
  writing_ = true;
  socket_->Write(std::move(pieces), limits_.progress,
                 [self = shared_from_this(),
                  done = std::move(done)](Result<void> written) mutable {
                   self->writing_ = false;
                   const bool lost = !written.has_value();
                   if (done) done(std::move(written));
                   if (lost) self->Close();
                   if (!self->next_written_) return;
                   self->WriteChunk(
                       std::move(self->next_chunk_),
                       std::exchange(self->next_written_, nullptr));
                 });
}

}  // namespace raft::http
