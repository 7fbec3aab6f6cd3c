#include "raft/cluster/http/web/parser.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/version.hpp>
#include <cctype>
#include <limits>
#include <utility>

#include "raft/base/check.h"

namespace raft::http {

namespace beast = boost::beast;
using beast::error_code;
using beast::string_view;

// What a parser of requests and one of responses have in common.
class AnyParser {
 public:
  virtual ~AnyParser() = default;
  virtual size_t Put(std::string_view bytes, error_code& error) = 0;
  virtual void PutEnd(error_code& error) = 0;
  virtual bool begun() const = 0;
  virtual bool has_head() const = 0;
  virtual bool done() const = 0;
  virtual bool keep_alive() const = 0;
  virtual std::optional<uint64_t> body_size() const = 0;

  Request message;
  unsigned status = 0;
  bool has_request_line = false;
  bool is_http10 = false;
  unsigned error_status = 400;
  int empty_lines = 0;       // Before the request line.
  size_t checked_bytes = 0;  // Of the incomplete head.
};

namespace {

constexpr std::string_view kLineEnd = "\r\n";

// Another parser on the way may end the line at such a character.
bool HasControlCharacter(std::string_view line) {
  return std::ranges::any_of(
      line, [](unsigned char c) { return (c < ' ' && c != '\t') || c == 127; });
}

// True if the chunk size at the start of `bytes` is 0, as far as it has come.
bool IsLastChunk(std::string_view bytes) {
  if (bytes.starts_with(kLineEnd)) bytes.remove_prefix(kLineEnd.size());
  const size_t end = bytes.find_first_not_of('0');
  return end != 0 &&
         (end == std::string_view::npos ||
          std::isxdigit(static_cast<unsigned char>(bytes[end])) == 0);
}

// REQUIRES: each line has its end.
bool AreFieldLines(std::string_view lines) {
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find(kLineEnd));
    if (!line.contains(':') || HasControlCharacter(line)) return false;
    lines.remove_prefix(line.size() + kLineEnd.size());
  }
  return true;
}

template <bool kIsRequest>
class ParserOf final : public AnyParser,
                       private beast::http::basic_parser<kIsRequest> {
 public:
  explicit ParserOf(size_t head_bytes_max) {
    this->header_limit(static_cast<uint32_t>(head_bytes_max));
    this->body_limit(boost::none);  // Whoever takes the body bounds it.
  }

  size_t Put(std::string_view bytes, error_code& error) override {
    if (between_chunks_ && IsLastChunk(bytes)) {
      return PutLastChunk(bytes, error);
    }
    return this->put(boost::asio::buffer(bytes.data(), bytes.size()), error);
  }
  void PutEnd(error_code& error) override { this->put_eof(error); }
  bool begun() const override { return this->got_some(); }
  bool has_head() const override { return this->is_header_done(); }
  bool done() const override { return this->is_done(); }
  bool keep_alive() const override {
    return beast::http::basic_parser<kIsRequest>::keep_alive();
  }
  std::optional<uint64_t> body_size() const override {
    if (this->chunked() || this->need_eof()) return std::nullopt;
    return this->content_length().value_or(0);
  }

 private:
  // Beast does not get the trailer, because version 1.81 acts on its fields as
  // on those of the head (RFC 9110 §6.5.1). That version would also end the
  // process on a part of the last chunk.
  size_t PutLastChunk(std::string_view bytes, error_code& error) {
    const size_t end = bytes.find("\r\n\r\n", 1);
    if (end == std::string_view::npos) {
      error = beast::http::error::need_more;
      return 0;
    }
    const size_t line = bytes.find(kLineEnd, 1);
    if (!AreFieldLines(bytes.substr(line + kLineEnd.size(), end - line))) {
      error = beast::http::error::bad_field;
      return 0;
    }
    const std::string chunk = std::string(bytes.substr(0, line)) + "\r\n\r\n";
    for (size_t read = 0; !error && !done();) {
      read += this->put(boost::asio::buffer(chunk) + read, error);
    }
    // The line is complete, so only a quoted string can lack its end.
    if (error == beast::http::error::need_more) {
      error = beast::http::error::bad_chunk_extension;
    }
    return end + 2 * kLineEnd.size();
  }

  void on_request_impl(beast::http::verb, string_view method,
                       string_view target, int version, error_code&) override {
    has_request_line = true;
    is_http10 = version == 10;
    message.method.assign(method.data(), method.size());
    message.target.assign(target.data(), target.size());
  }
  void on_response_impl(int code, string_view, int, error_code&) override {
    status = static_cast<unsigned>(code);
  }
  void on_field_impl(beast::http::field, string_view name, string_view value,
                     error_code&) override {
    message.headers.Add({name.data(), name.size()},
                        {value.data(), value.size()});
  }
#if BOOST_VERSION >= 109000
  void on_trailer_field_impl(beast::http::field, string_view, string_view,
                             error_code&) override {}
#endif
  void on_header_impl(error_code&) override {
    between_chunks_ = this->chunked();
  }
  void on_body_init_impl(const boost::optional<uint64_t>&,
                         error_code&) override {}
  size_t on_body_impl(string_view body, error_code&) override {
    // A length is believed once an eighth of it has come, and before that an
    // eighth of it, and so on: it saves copies of long bodies, and garbage
    // allocates nothing.
    const size_t size = message.body.size() + body.size();
    uint64_t room = this->content_length().value_or(0);
    while (room / 8 >= size) room /= 8;
    message.body.reserve(room);
    message.body.append(body.data(), body.size());
    return body.size();
  }
  void on_chunk_header_impl(uint64_t, string_view extensions,
                            error_code& error) override {
    // Beast 1.81 takes any byte in a quoted string (RFC 9112 §7.1.1).
    if (HasControlCharacter({extensions.data(), extensions.size()})) {
      error = beast::http::error::bad_chunk_extension;
    }
    between_chunks_ = false;
  }
  size_t on_chunk_body_impl(uint64_t left, string_view body,
                            error_code&) override {
    between_chunks_ = left == body.size();
    message.body.append(body.data(), body.size());
    return body.size();
  }
  void on_finish_impl(error_code&) override {}

  bool between_chunks_ = false;  // What follows is a chunk's size.
};

std::unique_ptr<AnyParser> MakeParser(Parser::Of of, size_t head_bytes_max) {
  if (of == Parser::Of::kRequests) {
    return std::make_unique<ParserOf<true>>(head_bytes_max);
  }
  return std::make_unique<ParserOf<false>>(head_bytes_max);
}

Result<void> NoHttp(std::string_view what) {
  return Fail(ErrorCode::kBadBytes, fmt::format("malformed HTTP: {}", what));
}

}  // namespace

Parser::Parser(Of of, size_t head_bytes_max)
    : parser_(MakeParser(of, head_bytes_max)),
      of_(of),
      head_bytes_max_(head_bytes_max) {
  RAFT_CHECK(head_bytes_max <= std::numeric_limits<uint32_t>::max(),
             "the header limit of {} bytes is too large", head_bytes_max);
}
Parser::Parser(Parser&&) noexcept = default;
Parser& Parser::operator=(Parser&&) noexcept = default;
Parser::~Parser() = default;

Result<void> Parser::Put(std::string_view bytes) {
  if (waiting_.empty()) return PutSome(bytes);
  waiting_.append(bytes);
  const std::string all = std::exchange(waiting_, {});
  return PutSome(all);
}

// Some clients end a body with an extra line (RFC 9112 §2.2). Returns false if
// the bytes end inside what may be such a line.
bool Parser::SkipEmptyLines(std::string_view& bytes) {
  constexpr int kEmptyLinesMax = 4;
  if (of_ != Of::kRequests || parser_->begun()) return true;
  for (; parser_->empty_lines < kEmptyLinesMax; ++parser_->empty_lines) {
    if (!bytes.starts_with("\r\n")) return bytes != "\r";
    bytes.remove_prefix(2);
  }
  return true;
}

void Parser::NoteTooLong(std::string_view unread) {
  if (parser_->has_head()) return;
  const bool line_ended =
      parser_->has_request_line || unread.find('\n') < head_bytes_max_;
  parser_->error_status = line_ended ? 431 : 414;
}

// Rejects another protocol, such as TLS, without waiting for an empty line. It
// checks again only when the size has doubled, so the total work is linear.
Result<void> Parser::CheckIncompleteHead(std::string_view bytes) {
  if (bytes.size() <= 2 * parser_->checked_bytes) return {};
  parser_->checked_bytes = bytes.size();
  error_code error;
  MakeParser(of_, head_bytes_max_)->Put(bytes, error);
  if (error && error != beast::http::error::need_more &&
      error != beast::http::error::header_limit) {
    return NoHttp(error.message());
  }
  return {};
}

// Beast gets only complete heads. Its versions differ in how they limit a head
// that arrives in pieces, and in when they report that it is malformed.
Result<void> Parser::PutSome(std::string_view bytes) {
  bool readable = SkipEmptyLines(bytes);
  if (readable && !parser_->has_head()) {
    const std::string_view allowed = bytes.substr(0, head_bytes_max_);
    readable = allowed.contains("\r\n\r\n");
    if (!readable) {
      if (auto checked = CheckIncompleteHead(allowed); !checked) return checked;
    }
  }
  while (readable && !bytes.empty() && !parser_->done()) {
    error_code error;
    const size_t read = parser_->Put(bytes, error);
    RAFT_CHECK(read <= bytes.size(), "read {} bytes from an input of {}", read,
               bytes.size());
    bytes.remove_prefix(read);
    if (error == beast::http::error::need_more) {
      if (parser_->has_head()) break;
      return NoHttp("first line too short");
    }
    if (error == beast::http::error::header_limit) NoteTooLong(bytes);
    if (error) return NoHttp(error.message());
  }
  waiting_ = bytes;
  if (!parser_->done() && waiting_.size() > head_bytes_max_) {
    NoteTooLong(waiting_);
    return NoHttp(parser_->has_head() ? "line too long" : "head too long");
  }
  return {};
}

Result<void> Parser::PutEnd() {
  if (parser_->done()) return {};
  error_code error = beast::http::error::partial_message;
  if (parser_->begun() && waiting_.empty()) parser_->PutEnd(error);
  if (error) return NoHttp("unexpected end of input");
  return {};
}

Result<void> Parser::Next() {
  RAFT_CHECK(done(), "Next called before the end of the message");
  parser_ = MakeParser(of_, head_bytes_max_);
  const std::string rest = std::exchange(waiting_, {});
  return PutSome(rest);
}

bool Parser::begun() const { return parser_->begun() || !waiting_.empty(); }
bool Parser::has_head() const { return parser_->has_head(); }
bool Parser::done() const { return parser_->done(); }
Request& Parser::message() { return parser_->message; }
unsigned Parser::status() const { return parser_->status; }
bool Parser::is_http10() const { return parser_->is_http10; }
unsigned Parser::error_status() const { return parser_->error_status; }
bool Parser::keep_alive() const {
  RAFT_CHECK(has_head(), "keep_alive called before the end of the headers");
  return parser_->keep_alive();
}
std::optional<uint64_t> Parser::body_size() const {
  RAFT_CHECK(has_head(), "body_size called before the end of the headers");
  return parser_->body_size();
}

}  // namespace raft::http
