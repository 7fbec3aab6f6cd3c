#include "raft/cluster/http/net/socket.h"

#include <fmt/format.h>
#include <linux/sockios.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/ssl/host_name_verification.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <chrono>
#include <type_traits>
#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/http/net/certificate_stack.h"
#include "raft/cluster/http/net/close_notify.h"
#include "raft/cluster/http/net/make_socket.h"

namespace raft::http {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using Clock = std::chrono::steady_clock;

Error NetworkError(std::string_view what, const error_code& error) {
  return {ErrorCode::kIo, fmt::format("{}: {}", what, error.message())};
}

namespace {

constexpr size_t kReadBytesMin = 4 << 10;
constexpr size_t kReadBytesMax = 64 << 10;
constexpr size_t kPiecesAtOnce = 16;
// The system takes so many at once.
constexpr int kShortBytes = 4 << 10;

// Closes a socket that lets an operation wait for too long. One timer for both
// directions, which is moved only when it is too late: a busy connection sets
// two numbers and no timer.
class Patience {
 public:
  // `has_moved` says whether a write that still waits has made progress.
  Patience(const asio::any_io_executor& executor,
           std::function<bool()> has_moved, std::function<void()> close)
      : timer_(executor),
        has_moved_(std::move(has_moved)),
        close_(std::move(close)) {}

  void BeginRead(Milliseconds limit) { Begin(read_end_, limit); }
  void EndRead() { read_end_ = kNever; }
  void BeginWrite(Milliseconds limit) {
    write_limit_ = limit;
    Begin(write_look_, limit == kNoLimit ? limit : LookIntervalFor(limit));
    write_end_ = limit == kNoLimit
                     ? kNever
                     : write_look_ - LookIntervalFor(limit) + limit;
  }
  void EndWrite() { write_end_ = write_look_ = kNever; }

  void Cancel() { timer_.cancel(); }
  // True if it has closed the socket.
  bool ended() const { return ended_; }

 private:
  static constexpr Clock::time_point kNever = Clock::time_point::max();

  void Begin(Clock::time_point& end, Milliseconds limit) {
    end = limit == kNoLimit ? kNever : Clock::now() + limit;
    if (end < armed_) Arm(end);
  }

  void Arm(Clock::time_point time) {
    armed_ = time;
    timer_.expires_at(time);
    timer_.async_wait([this, alive = std::weak_ptr(alive_)](error_code error) {
      // A timer whose time has come runs although it was cancelled since, even
      // with the socket.
      if (!error && !alive.expired()) Look();
    });
  }

  void Look() {
    armed_ = kNever;
    const auto now = Clock::now();
    if (write_look_ <= now) {
      if (has_moved_()) write_end_ = now + write_limit_;
      write_look_ = std::min(write_end_, now + LookIntervalFor(write_limit_));
    }
    const auto next = std::min(read_end_, write_look_);
    if (next == kNever) return;
    if (next > now) return Arm(next);
    ended_ = true;
    close_();
  }

  std::shared_ptr<bool> alive_ = std::make_shared<bool>();
  asio::steady_timer timer_;
  std::function<bool()> has_moved_;
  std::function<void()> close_;
  Clock::time_point armed_ = kNever;
  Clock::time_point read_end_ = kNever;
  Clock::time_point write_end_ = kNever;
  Clock::time_point write_look_ = kNever;  // When to call `has_moved_`.
  Milliseconds write_limit_ = kNoLimit;
  bool ended_ = false;
};

void SetOptions(tcp::socket::lowest_layer_type& socket, bool connecting) {
  // A connection may be lost before they are set; its next operation says so.
  error_code ignored;
  socket.set_option(tcp::no_delay(true), ignored);
  socket.set_option(asio::socket_base::keep_alive(true), ignored);
  // Who only reads does not notice that the other end has restarted without a
  // word: the first probe that it answers says so.
  const int idle_seconds = connecting ? 1 : 15;
  const int fd = socket.native_handle();
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle_seconds, sizeof idle_seconds);
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &idle_seconds,
             sizeof idle_seconds);
}

// The handshake of a plain socket is none, of one with TLS what Asio does.
void Handshake(tcp::socket& socket, bool /*accepted*/,
               std::function<void(error_code)> done) {
  asio::post(socket.get_executor(), [done] { done({}); });
}
void Handshake(asio::ssl::stream<tcp::socket>& stream, bool accepted,
               std::function<void(error_code)> done) {
  stream.async_handshake(accepted ? asio::ssl::stream_base::server
                                  : asio::ssl::stream_base::client,
                         std::move(done));
}

template <typename Stream>
class SocketOf : public Socket,
                 public std::enable_shared_from_this<SocketOf<Stream>> {
 public:
  SocketOf(Stream stream, std::shared_ptr<asio::ssl::context> tls,
           bool accepted)
      : tls_(std::move(tls)),
        stream_(std::move(stream)),
        accepted_(accepted),
        patience_(
            stream_.get_executor(), [this] { return HasMoved(); },
            [this] { CloseStream(); }) {
    SetOptions(stream_.lowest_layer(), !accepted);
  }

  void Open(Milliseconds limit, OnOpen done) override {
    patience_.BeginRead(limit);
    // Shared, because what Asio keeps of a handshake is copied.
    auto shared = std::make_shared<OnOpen>(std::move(done));
    Handshake(stream_, accepted_,
              [self = this->shared_from_this(), shared](error_code error) {
                self->patience_.EndRead();
                if (!error) return (*shared)({});
                Error failure = self->ErrorOf("TLS", error);
                failure.cause = ErrorCause::kTlsHandshake;
                (*shared)(std::unexpected(std::move(failure)));
              });
  }

  void Read(Milliseconds limit, OnRead done) override {
    RAFT_CHECK(!std::exchange(reading_, true),
               "concurrent reads on one socket");
    if (buffer_size_ != wanted_size_) {
      buffer_size_ = wanted_size_;
      buffer_ = std::make_unique_for_overwrite<char[]>(buffer_size_);
    }
    patience_.BeginRead(limit);
    stream_.async_read_some(
        asio::buffer(buffer_.get(), buffer_size_),
        [self = this->shared_from_this(), done = std::move(done)](
            const error_code& error, size_t size) mutable {
          self->HasRead(error, size, done);
        });
  }

  void Write(std::vector<Piece> pieces, Milliseconds limit,
             OnWritten done) override {
    RAFT_CHECK(on_written_ == nullptr,
               "write of {} buffers while {} are still being written",
               pieces.size(), pieces_.size());
    pieces_ = std::move(pieces);
    buffers_.clear();
    for (const Piece& piece : pieces_) {
      for (const std::string_view bytes :
           {std::string_view(piece.text), piece.payload.view()}) {
        if (!bytes.empty()) buffers_.emplace_back(bytes.data(), bytes.size());
      }
    }
    std::reverse(buffers_.begin(), buffers_.end());
    write_limit_ = limit;
    on_written_ = std::move(done);
    WriteSome();
  }

  bool HasMoved() override {
    const int before = std::exchange(queued_, Queued());
    return queued_ < before;
  }

  void EndWriting() override {
    if constexpr (kSecure) {
      // The send buffer may still be full.
      const auto alert = std::make_shared<const std::string>(CloseNotify());
      asio::async_write(stream_.next_layer(), asio::buffer(*alert),
                        [self = this->shared_from_this(), alert](
                            const error_code&, size_t) { self->ShutDown(); });
    } else {
      ShutDown();
    }
  }

  void Close() override {
    patience_.Cancel();
    CloseStream();
  }

  std::shared_ptr<const Certificate> PeerCertificate() override {
    if constexpr (kSecure) {
      const SSL* const connection = stream_.native_handle();
      if (X509* const leaf = SSL_get0_peer_certificate(connection)) {
        return std::make_shared<const Certificate>(
            leaf, CertificatesIn(SSL_get_peer_cert_chain(connection)));
      }
    }
    return nullptr;
  }

  Address LocalAddress() override {
    error_code error;
    const tcp::endpoint local = stream_.lowest_layer().local_endpoint(error);
    if (error) return {};
    asio::ip::address ip = local.address();
    if (ip.is_v6() && ip.to_v6().is_v4_mapped()) {
      ip = asio::ip::make_address_v4(asio::ip::v4_mapped, ip.to_v6());
    }
    return {kSecure, ip.to_string(), local.port()};
  }

 private:
  // An alert in the middle of a write would corrupt its record.
  std::string CloseNotify() {
    if constexpr (kSecure) {
      if (on_written_ == nullptr && stream_.lowest_layer().is_open()) {
        return TakeCloseNotify(stream_.native_handle());
      }
    }
    return {};
  }

  void ShutDown() {
    error_code ignored;  // It may be lost already.
    stream_.lowest_layer().shutdown(tcp::socket::shutdown_send, ignored);
  }

  // Written bytes that the other end has not got yet.
  int Queued() {
    int bytes = 0;
    // Of a closed socket there are none.
    if (ioctl(stream_.lowest_layer().native_handle(), SIOCOUTQ, &bytes) != 0) {
      return 0;
    }
    return bytes;
  }

  void CloseStream() {
    if (const std::string alert = CloseNotify(); !alert.empty()) {
      (void)::send(stream_.lowest_layer().native_handle(), alert.data(),
                   alert.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    }
    error_code ignored;
    stream_.lowest_layer().close(ignored);
  }

  Error ErrorOf(std::string_view what, const error_code& error) const {
    if (!patience_.ended()) return NetworkError(what, error);
    return {ErrorCode::kIo, fmt::format("{}: timed out", what)};
  }

  void HasRead(const error_code& error, size_t size, OnRead& done) {
    reading_ = false;
    patience_.EndRead();
    // Without TLS's own goodbye the end is one, too: HTTP says where it may be.
    if (error == asio::error::eof ||
        error == asio::ssl::error::stream_truncated) {
      return done(std::string_view());
    }
    if (error) return done(std::unexpected(ErrorOf("reading", error)));
    RAFT_CHECK(size <= buffer_size_, "read {} bytes into a buffer of {}", size,
               buffer_size_);
    const std::string_view bytes(buffer_.get(), size);
    if (size == buffer_size_) {
      wanted_size_ = std::min(2 * buffer_size_, kReadBytesMax);
    } else if (size < buffer_size_ / 8) {
      wanted_size_ = kReadBytesMin;
    }
    done(bytes);
  }

  // Writes what is at the back of `buffers_`, where the first are.
  void WriteSome() {
    // Short answers never wait, and nobody asks of an accepted socket whether
    // they have gone: to look would be a tenth of all that is done for them.
    if (!accepted_ || queued_ > kShortBytes) queued_ = Queued();
    patience_.BeginWrite(write_limit_);
    const size_t count = std::min(buffers_.size(), kPiecesAtOnce);
    const std::vector<asio::const_buffer> next(buffers_.rbegin(),
                                               buffers_.rbegin() + count);
    stream_.async_write_some(next, [self = this->shared_from_this()](
                                       const error_code& error, size_t size) {
      self->HasWritten(error, size);
    });
  }

  void HasWritten(const error_code& error, size_t size) {
    queued_ += static_cast<int>(size);  // Or less, if some has gone: it moves.
    while (size > 0) {
      RAFT_CHECK(!buffers_.empty(), "wrote {} bytes more than were queued",
                 size);
      const size_t part = std::min(size, buffers_.back().size());
      buffers_.back() += part;
      size -= part;
      if (buffers_.back().size() == 0) buffers_.pop_back();
    }
    if (!error && !buffers_.empty()) return WriteSome();
    patience_.EndWrite();
    pieces_.clear();
    buffers_.clear();
    OnWritten done = std::exchange(on_written_, nullptr);
    if (error) return done(std::unexpected(ErrorOf("writing", error)));
    done({});
  }

  static constexpr bool kSecure = !std::is_same_v<Stream, tcp::socket>;

  std::shared_ptr<asio::ssl::context> tls_;  // What the stream refers to.
  Stream stream_;
  bool accepted_;
  Patience patience_;
  bool reading_ = false;
  std::unique_ptr<char[]> buffer_;  // What is read.
  size_t buffer_size_ = 0;
  size_t wanted_size_ = kReadBytesMin;       // Of the next one.
  std::vector<Piece> pieces_;                // What is being written,
  std::vector<asio::const_buffer> buffers_;  // and what is left, last first.
  Milliseconds write_limit_ = kNoLimit;
  int queued_ = 0;  // When it was last looked at, with what came since.
  OnWritten on_written_;
};

using PlainSocket = SocketOf<tcp::socket>;
using TlsSocket = SocketOf<asio::ssl::stream<tcp::socket>>;

}  // namespace

SocketPtr MakeSocket(tcp::socket socket, std::shared_ptr<Tls> tls,
                     const std::string& host) {
  const bool accepted = host.empty();
  if (tls == nullptr) {
    return std::make_shared<PlainSocket>(std::move(socket), nullptr, accepted);
  }
  std::shared_ptr<asio::ssl::context> context = tls->ContextFor(accepted);
  asio::ssl::stream<tcp::socket> stream(std::move(socket), *context);
  if (!accepted) {
    stream.set_verify_callback(asio::ssl::host_name_verification(host));
    // Servers of several names choose their certificate by it. RFC 6066 §3
    // forbids IP addresses there.
    error_code is_name;
    (void)asio::ip::make_address(host, is_name);
    if (is_name) SSL_set_tlsext_host_name(stream.native_handle(), host.c_str());
  }
  return std::make_shared<TlsSocket>(std::move(stream), std::move(context),
                                     accepted);
}

}  // namespace raft::http
