#include "raft/cluster/http/web/connection.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "raft/base/check.h"

namespace raft::http {
namespace {

// What a client that was refused may still send before it is cut off. Cut off
// at once it might not read why.
constexpr uint64_t kDrainedBytesMax = 1 << 20;

constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";

Response TooLong(uint64_t bytes_max) {
  return Refusal(
      413,
      fmt::format("the request body exceeds the limit of {} bytes", bytes_max));
}

}  // namespace

Connection::Connection(SocketPtr socket, std::shared_ptr<LoopDoor> door,
                       Handler& handler, const ServerLimits& limits)
    : socket_(std::move(socket)),
      door_(std::move(door)),
      handler_(handler),
      limits_(limits),
      parser_(Parser::Of::kRequests, limits.head_bytes_max) {}

void Connection::Begin(Connections& waiting, Connections& busy,
                       Holders& holders) {
  RAFT_CHECK(in_ == nullptr, "connection started twice");
  waiting_ = &waiting;
  busy_ = &busy;
  holders_ = &holders;
  in_ = &waiting;
  place_ = waiting.insert(waiting.end(), shared_from_this());
  end_ = Clock::now() + limits_.head;
  socket_->Open(limits_.head, [self = shared_from_this()](Result<void> opened) {
    if (!opened) return self->Close();
    self->Read();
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

void Connection::MoveTo(Connections& connections) {
  RAFT_CHECK(waiting_ != nullptr, "connection used after it was closed");
  connections.splice(connections.end(), *in_, place_);
  in_ = &connections;
}

// So many bytes of a body or an answer are in memory now. As many as a head may
// have are what any connection costs. May close this one.
void Connection::Hold(size_t bytes) {
  if (bytes <= limits_.head_bytes_max) bytes = 0;
  auto& all = holders_->connections;
  if (held_ == 0 && bytes != 0) {
    all.push_back(this);
    held_since_ = Clock::now();
  }
  if (held_ != 0 && bytes == 0) all.erase(std::ranges::find(all, this));
  holders_->bytes += bytes - std::exchange(held_, bytes);
  while (bytes != 0 && holders_->bytes > limits_.bytes_max && all.size() > 1) {
    const bool dawdles = Clock::now() > all.front()->held_since_ + limits_.head;
    (dawdles ? all.front() : all.back())->Close();
  }
}

Milliseconds Connection::LeftUntilEnd() const {
  const auto left =
      std::chrono::duration_cast<Milliseconds>(end_ - Clock::now());
  return std::max(left, Milliseconds(0));
}

// How long the client may take until its next bytes.
Milliseconds Connection::Patience() const {
  if (parser_.has_head()) return limits_.progress;
  return parser_.begun() ? LeftUntilEnd() : limits_.idle;
}

void Connection::Read() {
  socket_->Read(Patience(),
                [self = shared_from_this()](Result<std::string_view> bytes) {
                  if (self->waiting_ != nullptr) self->HasRead(bytes);
                });
}

void Connection::HasRead(const Result<std::string_view>& bytes) {
  if (!bytes || bytes->empty()) return Close();
  if (!parser_.begun()) end_ = Clock::now() + limits_.head;
  if (!parser_.Put(*bytes)) {
    return Refuse(
        Refusal(400, "malformed HTTP/1.1 request, or headers too long"));
  }
  MoveTo(*waiting_);
  GoOn();
}

// Does what can be done with what has come.
void Connection::GoOn() {
  if (parser_.has_head() && !head_taken_ && !TakeHead()) return;
  if (head_taken_ && !BodyFits()) return Refuse(TooLong(body_bytes_max_));
  Hold(head_taken_ && !parser_.done() ? parser_.body().size() : 0);
  if (waiting_ == nullptr) return;
  if (!parser_.done()) return Read();
  MoveTo(*busy_);
  handler_.Handle(std::move(parser_.message()),
                  Answer(door_, weak_from_this()));
}

// False if the request was refused, or goes on when it was told to.
bool Connection::TakeHead() {
  head_taken_ = true;
  const Request& request = parser_.message();
  head_only_ = request.method == "HEAD";
  if (auto refusal = handler_.Refuse(request)) {
    Refuse(*std::move(refusal));
    return false;
  }
  body_bytes_max_ = handler_.BodyBytesMax(request);
  if (parser_.done() ||
      !SameWord(request.headers.Get("Expect"), "100-continue")) {
    return true;
  }
  if (parser_.body_size() > body_bytes_max_) {
    Refuse(TooLong(body_bytes_max_));
    return false;
  }
  socket_->Write({{std::string(kContinue), {}}}, limits_.progress,
                 [self = shared_from_this()](Result<void> written) {
                   if (!written) return self->Close();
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
  MoveTo(*busy_);
  Write(std::move(response), parser_.done() && parser_.keep_alive());
}

void Connection::Respond(Response response) {
  if (waiting_ == nullptr) return;
  Write(std::move(response), parser_.keep_alive());
}

void Connection::Write(Response response, bool keep_alive) {
  if (response.status == 204) response.body.clear();  // By definition.
  Hold(held_ + response.body.size());  // What was refused is still here.
  if (waiting_ == nullptr) return;
  std::vector<Piece> pieces(2);
  pieces[0].text = HeadOf(response, response.body.size(), keep_alive);
  if (!head_only_) pieces[1].text = std::move(response.body);
  socket_->Write(std::move(pieces), limits_.progress,
                 [self = shared_from_this(), keep_alive](Result<void> written) {
                   if (!written || self->waiting_ == nullptr)
                     return self->Close();
                   if (keep_alive) return self->NextRequest();
                   self->socket_->EndWriting();
                   self->end_ = Clock::now() + self->limits_.progress;
                   self->MoveTo(*self->waiting_);
                   self->Drain();
                 });
}

void Connection::NextRequest() {
  head_taken_ = false;
  end_ = Clock::now() + limits_.head;
  if (!parser_.Next()) {
    return Refuse(Refusal(400, "malformed HTTP/1.1 request"));
  }
  MoveTo(*waiting_);
  GoOn();
}

// Lets the client read the last answer: to close while it still sends would
// take that away from it.
void Connection::Drain() {
  socket_->Read(LeftUntilEnd(),
                [self = shared_from_this()](Result<std::string_view> bytes) {
                  if (!bytes || bytes->empty()) return self->Close();
                  self->drained_ += bytes->size();
                  if (self->drained_ > kDrainedBytesMax) return self->Close();
                  self->Drain();
                });
}

bool Connection::BeginOpen(const Response& head) {
  if (waiting_ == nullptr) return false;
  WriteOpen({{HeadOf(head, kEndless, true), {}}}, nullptr);
  WatchForLoss();
  return true;
}

// Who hears an open answer says nothing more; only that it has gone.
void Connection::WatchForLoss() {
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
  std::vector<Piece> pieces(3);
  pieces[0].text = fmt::format("{:x}\r\n", bytes.size());
  pieces[1].text = std::move(bytes);
  pieces[2].text = "\r\n";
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
