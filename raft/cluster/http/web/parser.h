// Parser: the bytes of a connection as HTTP/1.1 messages. Pure: whoever has the
// connection closes it on an error.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "raft/base/byte_string.h"
#include "raft/base/error.h"
#include "raft/cluster/http/web/request.h"

namespace raft::http {

class AnyParser;  // Beast's, which takes long to compile.

// Reads one message after another. Holds no more than the beginning of a line
// or header, at most `head_bytes_max`, and what has come of the body, which its
// user bounds. A value of one thread.
class Parser {
 public:
  enum class Of : uint8_t { kRequests, kResponses };
  Parser(Of of, size_t head_bytes_max);
  Parser(Parser&&) noexcept;
  Parser& operator=(Parser&&) noexcept;
  ~Parser();

  // Takes bytes as they come, cut anywhere, up to the end of the message; what
  // is behind it waits for Next. kBadBytes: this is no HTTP, or its head is too
  // long; the connection is of no use any more.
  Result<void> Put(std::string_view bytes);
  // The other end has closed: kBadBytes if that leaves the message incomplete.
  Result<void> PutEnd();
  // Goes on to the next message. REQUIRES: done().
  Result<void> Next();

  // True if something of the message has come.
  bool begun() const;
  bool has_head() const;
  bool done() const;

  // Good once there is a head. Of a request, method, target and headers; the
  // status of a response.
  Request& message();
  unsigned status() const;
  // False if the connection ends with this message.
  bool keep_alive() const;
  // True for a request of HTTP/1.0.
  bool is_http10() const;
  // After an error in a request, the status to respond with: 414 or 431 if the
  // request line or the head is too long, otherwise 400.
  unsigned error_status() const;
  // What the head says of the body; nothing if only its end will tell.
  std::optional<uint64_t> body_size() const;
  // What has come of the body. Its user may take it away at any time.
  ByteString& body() { return message().body; }

 private:
  Result<void> PutSome(std::string_view bytes);
  Result<void> CheckIncompleteHead(std::string_view bytes);
  bool SkipEmptyLines(std::string_view& bytes);
  void NoteTooLong(std::string_view unread);
  std::unique_ptr<AnyParser> parser_;  // Of the message.
  Of of_;
  size_t head_bytes_max_;
  std::string waiting_;  // Came, and could not be read yet.
};

}  // namespace raft::http
