#include "harness/backends/server/api/raw_client.h"

#include <fmt/format.h>

#include <charconv>
#include <chrono>
#include <utility>

#include "raft/base/check.h"

namespace harness::server_sim {
namespace {

// As Clients waits for a membership change, which takes longest.
constexpr Micros kResponseLimit = 70 * kSecond;
constexpr std::string_view kStatusPrefix = "HTTP/1.1 ";

uint64_t LeadingNumber(std::string_view text) {
  uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

bool HasNoBody(unsigned status) {
  return status == 100 || status == 204 || status == 304;
}

}  // namespace

std::string RawRequest::Describe() const {
  constexpr size_t kShownBytes = 100;
  const size_t start = head.find_first_not_of("\r\n");
  const std::string_view line = std::string_view(head).substr(start);
  std::string text(line.substr(0, std::min(line.find('\r'), kShownBytes)));
  for (char& c : text) {
    if (c < ' ' || c > '~') c = '?';
  }
  return text;
}

std::optional<std::string_view> RawResponse::Header(
    std::string_view name) const {
  const std::string start = fmt::format("\r\n{}: ", name);
  const size_t at = head.find(start);
  if (at == std::string::npos) return std::nullopt;
  const auto rest = std::string_view(head).substr(at + start.size());
  return rest.substr(0, rest.find('\r'));
}

uint64_t RawResponse::Number(std::string_view name) const {
  return LeadingNumber(Header(name).value_or(""));
}

void RawClient::Send(NodeId at, RawRequest request, OnResponse done) {
  RAFT_CHECK(done_ == nullptr, "a client has two open requests");
  if (at != at_ || servers_.incarnation(at) != incarnation_ ||
      request.port != request_.port)
    Close();
  at_ = at;
  incarnation_ = servers_.incarnation(at);
  request_ = std::move(request);
  done_ = std::move(done);
  limit_.Set(run_.now() + kResponseLimit);
  if (socket_ == nullptr) return Connect();
  Write(request_.awaits_continue ? request_.head
                                 : request_.head + request_.body);
}

void RawClient::Close() {
  if (socket_ != nullptr) std::exchange(socket_, nullptr)->Close();
  writing_ = false;
  unwritten_.clear();
  received_.clear();
}

void RawClient::Connect() {
  raft::http::Connect(
      loop_, {false, Tcp::HostOf(at_), request_.port}, nullptr,
      std::chrono::seconds(1),
      [weak = weak_from_this()](
          const raft::Result<raft::http::SocketPtr>& socket) {
        const auto self = weak.lock();
        if (self == nullptr) return;
        if (!socket) return self->End(std::nullopt);
        const RawRequest& request = self->request_;
        self->socket_ = std::static_pointer_cast<SimSocket>(*socket);
        self->Read();
        self->Write(request.awaits_continue ? request.head
                                            : request.head + request.body);
      });
}

void RawClient::Write(std::string_view bytes) {
  unwritten_ += bytes;
  if (unwritten_.empty() || std::exchange(writing_, true)) return;
  socket_->Write({{std::exchange(unwritten_, {}), {}}}, raft::http::kNoLimit,
                 [weak = weak_from_this(),
                  socket = socket_.get()](const raft::Result<void>&) {
                   const auto self = weak.lock();
                   if (self == nullptr || self->socket_.get() != socket) return;
                   self->writing_ = false;
                   self->Write("");
                 });
}

void RawClient::Read() {
  socket_->Read(raft::http::kNoLimit,
                [weak = weak_from_this(), socket = socket_.get()](
                    const raft::Result<std::string_view>& bytes) {
                  const auto self = weak.lock();
                  if (self == nullptr || self->socket_.get() != socket) return;
                  if (!bytes || bytes->empty())
                    return self->OnSilence("has closed without a response");
                  self->received_ += *bytes;
                  self->Read();
                  self->TakeResponse();
                });
}

void RawClient::TakeResponse() {
  if (done_ == nullptr) return Violate("has sent bytes after its response");
  const size_t blank = received_.find("\r\n\r\n");
  if (blank == std::string::npos) return;
  if (!received_.starts_with(kStatusPrefix))
    return Violate("has sent no status line");
  RawResponse response = {.head = received_.substr(0, blank + 2)};
  response.status = static_cast<unsigned>(LeadingNumber(
      std::string_view(response.head).substr(kStatusPrefix.size())));
  const uint64_t length = request_.Describe().starts_with("HEAD ")
                              ? 0
                              : response.Number("Content-Length");
  if (received_.size() < blank + 4 + length) return;
  response.body = received_.substr(blank + 4, length);
  received_.erase(0, blank + 4 + length);
  if (response.status == 100 &&
      std::exchange(request_.awaits_continue, false)) {
    Write(request_.body);
    return TakeResponse();
  }
  if (const auto defect = FindDefect(response); !defect.empty())
    return Violate(defect);
  if (response.Header("Connection") == "close") Close();
  End(response);
}

std::string_view RawClient::FindDefect(const RawResponse& response) const {
  constexpr size_t kDateBytes = 29;  // Thu, 01 Jan 1970 00:00:00 GMT
  const auto connection = response.Header("Connection");
  // A server that closes at once may not have read that the method is HEAD.
  if (!received_.empty() &&
      (response.status != 503 || socket_->endpoint().far->held))
    return "has sent bytes after its response";
  if (response.status < 200) return "has sent a needless interim response";
  if (response.Header("Date").value_or("").size() != kDateBytes)
    return "has sent no valid Date";
  if (HasNoBody(response.status) ==
      response.Header("Content-Length").has_value())
    return "has sent a Content-Length with 204 or 304, or none otherwise";
  if (request_.closes && connection != "close")
    return "has not sent Connection: close";
  if (request_.closes || response.status >= 400) return "";
  if (request_.awaits_continue) return "has responded without the body";
  if (connection == "close") return "has sent a needless Connection: close";
  if (request_.head.contains(" HTTP/1.0\r\n") && connection != "keep-alive")
    return "has not sent Connection: keep-alive";
  return "";
}

// A server with too many connections may close one, but never ignores one.
void RawClient::OnSilence(std::string_view what) {
  if (socket_ != nullptr) {
    const Endpoint& own = socket_->endpoint();
    const bool is_intact = servers_.incarnation(at_) == incarnation_ &&
                           servers_.up(at_) && !own.failed && !own.far->failed;
    if (is_intact && (own.far->held || run_.settings.client_connections == 0))
      return Violate(what);
  }
  Close();
  End(std::nullopt);
}

void RawClient::Violate(std::string_view what) {
  run_.events.Violate(kResponsesAreValid, "http", "after {}, member {} {}",
                      request_.Describe(), at_, what);
  Close();
  End(std::nullopt);
}

void RawClient::End(const std::optional<RawResponse>& response) {
  limit_.Set(kNever);
  if (done_ != nullptr) std::exchange(done_, nullptr)(response);
}

}  // namespace harness::server_sim
