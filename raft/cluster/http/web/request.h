// What HTTP says: requests, answers and their headers, as plain data.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/base/byte_string.h"

namespace raft::http {

class Certificate;  // raft/cluster/http/net/certificate.h

// Header fields, in order. Names compare without case.
class Headers {
 public:
  using Field = std::pair<std::string, std::string>;

  Headers() = default;
  Headers(std::initializer_list<Field> fields) : fields_(fields) {}

  void Add(std::string_view name, std::string_view value) {
    fields_.emplace_back(name, value);
  }
  // The first value of that name; empty if there is none.
  std::string_view Get(std::string_view name) const;
  // All values of that name, joined by commas (RFC 9110 §5.3); nothing if there
  // is none.
  std::optional<std::string> Joined(std::string_view name) const;
  // Replaces all values of that name.
  void Set(std::string_view name, std::string_view value);

  auto begin() const { return fields_.begin(); }
  auto end() const { return fields_.end(); }

 private:
  std::vector<Field> fields_;
};

// True if the two are the same but for the case of letters.
bool SameWord(std::string_view a, std::string_view b);

// Splits a field value at its commas, and drops spaces and empty elements.
std::vector<std::string_view> ListElements(std::string_view value);

struct Request {
  std::string method = "GET";
  std::string target = "/";  // Path and query as they came, not decoded.
  Headers headers;
  ByteString body;  // So that a long one need not be copied to be kept.
  // Set by a server with TLS: the client's verified certificate.
  std::shared_ptr<const Certificate> certificate = nullptr;

  // Returns true for GET and HEAD.
  bool IsRead() const { return method == "GET" || method == "HEAD"; }

  // The target without its query.
  std::string_view path() const {
    return std::string_view(target).substr(0, target.find('?'));
  }
};

struct Response {
  unsigned status = 200;
  Headers headers = {};  // Without those that say where the body ends.
  std::string body = {};
};

// An answer that says in one line what is wrong.
Response Refusal(unsigned status, std::string_view text);

// The first lines of a message, up to the empty one. What would end a line
// inside of a value is left out of it. `length` of the body; kEndless: it comes
// in chunks, until one is empty.
inline constexpr uint64_t kEndless = ~uint64_t{0};
std::string HeadOf(const Request& request, std::string_view host,
                   uint64_t length);
std::string HeadOf(const Response& response, uint64_t length, bool keep_alive);
// The same as a server sends it, with a Date. An HTTP/1.0 client is told that
// the connection stays open, and gets an endless body without chunks.
std::string DatedHeadOf(const Response& response, uint64_t length,
                        bool keep_alive, bool http10);
std::string DatedHeadOf(const Response& response, uint64_t length,
                        bool keep_alive, bool http10,
                        std::chrono::system_clock::time_point date);

}  // namespace raft::http
