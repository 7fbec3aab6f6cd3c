#include "harness/backends/server/api/fixed_requests.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace harness::server_sim {
namespace {

enum Trait : uint16_t {
  kNode = 1,         // See Exchange::needs_node.
  kPeer = 2,         // It goes to the peer port.
  kCloses = 4,       // See RawRequest::closes.
  kAsIs = 8,         // `line` has its version, and no Content-Length is added.
  kCompat = 16,      // These apply only with --compat,
  kNative = 32,      // without it,
  kNoLeases = 64,    // without --lease-reads,
  kLongHeads = 128,  // and with the shipped limit on heads.
};
constexpr unsigned kMalformed = kAsIs | kCloses;

struct FixedRequest {
  std::string line;
  unsigned status = 0;
  std::string part = {};  // Of the response.
  unsigned traits = 0;
  std::string fields = {};
  std::string body = {};
};

std::string PeerFields(std::string_view cluster,
                       std::string_view version = "3.4.23",
                       std::string_view oldest = "3.0.0") {
  return fmt::format(
      "X-Server-From: 63\r\nX-Server-Version: {}\r\nX-Min-Cluster-Version: "
      "{}\r\nX-Etcd-Cluster-ID: {}\r\n",
      version, oldest, cluster);
}

// Traces store the positions. No member has the id 99, and no key is named x.
// NOLINTNEXTLINE(readability-function-size): a table.
std::vector<FixedRequest> MakeFixedRequests() {
  const std::string chunked = "Transfer-Encoding: chunked\r\n";
  const std::string put = "PUT /-/kv/x HTTP/1.1";
  const std::string session = "Client-Id: 99999999\r\nClient-Sequence: ";
  const std::string url = "http://203.0.113.1:2380";
  const std::string longest_key = "/-/kv/" + std::string(4095, 'x');
  const std::string own = PeerFields("1000");  // The id of raftexample.
  return {
      // The pages for operators.
      {"GET /-/", 200, "Content-Type: text/html"},
      {"GET /-/livez", 200, "ok\n", kNode},
      {"GET /-/readyz", 200, "ok\n", kNode},
      {"HEAD /-/livez", 200, "Content-Length: 3\r\n", kNode},
      {"GET /-/status", 200, "Access-Control-Allow-Origin: *", kNode},
      {"GET /-/status", 200, "Content-Type: application/json", kNode},
      {"GET /-/metrics", 200, "Content-Type: text/plain; version=0.0.4", kNode},
      {"GET /-/members", 200, "\"clients\":", kNode},
      {"GET /-/hash", 200, "\"hash\":", kNode},
      {"GET /-/identity", 200, "\"directory\":\"0x", kNode | kNative},
      {"GET /-/identity", 422, "", kCompat},
      {"GET /-/hash?index=99999999", 503, "Retry-After: 1"},
      {"GET /raft/probing", 200, "{\"OK\":true,\"Now\":\"", kPeer},
      {"HEAD /raft/probing", 200, "Content-Type: application/json", kPeer},

      // Routes and parameters.
      {"GET /-/nothing", 404, "page not found"},
      {"OPTIONS *", 400},
      {"PUT /-/status", 405, "Allow: GET, HEAD\r\n"},
      {"PUT /-/members", 405, "Allow: GET, HEAD\r\n"},
      {"PUT /-/hash", 405, "Allow: GET"},
      {"PUT /-/backup", 405, "Allow: GET"},
      {"POST /-/kv/x", 405, "Allow: GET, PUT, DELETE, HEAD\r\n"},
      {"PATCH /x", 405, "Allow: PUT, GET, HEAD\r\n", kNative},
      {"PATCH /x", 405, "Allow: PUT, GET, POST, DELETE, HEAD\r\n", kCompat},
      {"POST /99", 405, "to add a member", kNative},
      {"DELETE /99", 405, "to delete a key", kNative},
      {"POST /x", 400, "not a member id", kCompat},
      {"DELETE /0", 400, "not a member id", kCompat},
      {"POST /99", 400, "invalid address", kCompat, "", "x"},
      {"GET /-/kv/x?y", 400, "unknown parameter y"},
      {"GET /-/kv/x?level=x", 400, "level must be"},
      {"GET /-/kv/x?level=lease", 400, "--lease-reads", kNoLeases},
      {"GET /-/kv/x?level=x&level=stale", 404, "key not found", kNode},
      {"GET /-/kv/", 404, "key not found", kNode},
      {"GET /-/kv/?prefix=x&y=1", 400, "unknown list parameter y"},
      {"GET /-/kv/?prefix=x&level=x", 400, "level must be"},
      {"GET /-/kv/?prefix=%4", 400, "prefix must be"},
      {"GET /-/kv/?after=%x0", 400, "after must be"},
      {"GET /-/kv/?limit=0", 400, "limit must be"},
      {"GET /-/kv/?limit=1001", 400, "limit must be"},
      {"GET /-/kv/?limit=1x", 400, "limit must be"},
      {"GET /-/kv/?prefix=x&limit=0x3e8", 200, "\"pairs\":[]", kNode},
      {"GET /-/kv/?key=%", 400, "key must be"},
      {"PUT /-/kv/?key=x", 400, "a stored key"},
      {"PUT /-/kv/?key=/x+", 400, "a stored key"},
      {"PUT /-/kv/?key=/x%7F", 400, "a stored key"},
      {"GET /-/kv/?key=x+", 404, "key not found", kNode},
      {"PUT " + longest_key + "x", 414, "the key exceeds", kLongHeads},
      {"GET " + longest_key + "%78", 404, "", kNode | kLongHeads},
      {"PUT " + longest_key + "%78", 414, "the key exceeds", kLongHeads},
      {"GET /-/hash?level=stale", 400, "unknown parameter"},
      {"GET /-/hash?index=x", 400, "index must be"},
      {"GET /-/backup?index=1", 400, "unknown parameter"},
      {"GET /-/backup?level=x", 400, "level must be"},

      // Membership changes.
      {"PUT /-/members/0", 400, "a member id", 0, "", url},
      {"DELETE /-/members/x", 400, "a member id"},
      {"DELETE /-/members/18446744073709551615", 400, "a member id"},
      {"GET /-/members/99", 405, "Allow: PUT, DELETE\r\n"},
      {"GET /-/members/99/lead", 405, "Allow: POST\r\n"},
      {"POST /-/members/99/x", 404, "unknown member action"},
      {"DELETE /-/members/99?force", 400, "unknown parameter"},
      {"PUT /-/members/99?force", 400, "unknown parameter", 0, "", url},
      {"POST /-/members/99/promote?learner", 400, "unknown parameter"},
      {"PUT /-/members/99?learner=1", 400, "must be true", 0, "", url},
      {"PUT /-/members/99", 400, "invalid address", 0, "", "http://x"},
      {"PUT /-/members/99", 400, "invalid address", 0, "", "http://x:0"},
      {"PUT /-/members/99", 400, "invalid address", 0, "", "http://x y:1"},
      {"PUT /-/members/99", 400, "must start with http://", kNode, "",
       "https://[::1]:1/"},
      {"PUT /-/members/99", 413, "4096", 0, "", std::string(4097, 'x')},
      {"PUT /-/members/99?learner=true", 422, "learners", kCompat, "", url},
      {"POST /-/members/99/promote", 422, "learners", kCompat},
      {"POST /-/members/99/address", 422, "address", kCompat, "", url},
      {"DELETE /-/members/99", 404, "member not found", kNode | kNative},
      {"POST /-/members/99/promote?force=false", 404, "", kNode | kNative},
      {"POST /-/members/99/address", 404, "", kNode | kNative, "", url},
      {"PUT /-/members/1", 409, "member", kNode | kNative, "", url},

      // Conditions, sessions and other headers.
      {"PUT /x", 400, "If-Match must be", 0, "If-Match: x\r\n"},
      {"PUT /x", 400, "If-Match must be", 0, "If-Match: ,\r\n"},
      {"PUT /x", 400, "If-Match must be", 0, "If-Match: \"x\r\n"},
      {"PUT /x", 400, "If-Match must be", 0, "If-Match: x\"\r\n"},
      {"PUT /x", 400, "If-Match must be", 0, "If-Match: \"x\" \"y\"\r\n"},
      {"PUT /x", 400, "If-None-Match must be", 0, "If-None-Match: \"%\"\r\n"},
      {"GET /-/kv/x", 404, "key not found", kNode, "If-Match: x\r\n"},
      {"PUT /x", 400, "sent together", 0, "Client-Id: 1\r\n"},
      {"PUT /x", 400, "sent together", 0, "Client-Sequence: 1\r\n"},
      {"PUT /x", 400, "sent together", 0, "Client-Since: 1\r\n"},
      {"PUT /x", 400, "sent together", 0, session + "0\r\n"},
      {"PUT /x", 400, "needs Client-Since", 0,
       session + "1\r\nClient-Since:\r\n"},
      {"PUT /x", 400, "needs Client-Since", 0,
       session + "1\r\nClient-Since: 18446744073709551615\r\n"},
      {"PUT /x", 400, "beyond the end", kNode | kNative,
       session + "1\r\nClient-Since: 99999999\r\n"},
      {"PUT /x", 400, "needs Client-Since", 0, session + "1\r\n"},
      {"PUT /x", 400, "Content-Range", 0, "Content-Range: bytes 0-0/1\r\n",
       "x"},
      {"PUT /x", 415, "Accept-Encoding: identity", 0,
       "Content-Encoding: identity, gzip\r\n", "x"},
      {"GET /x", 404, "key not found", kNode, "Content-Encoding: gzip\r\n"},
      {"GET /x", 421, "--allow-host", 0, "Host: other.example\r\n"},
      {"GET http://other.example/x", 421, "", 0, "Host: localhost\r\n"},
      {"GET /-/livez", 200, "", kNode, "Host: other.example\r\n"},
      {"GET /raft", 421, "", kPeer, "Host: other.example\r\n"},
      {"PUT /x", 403, "Origin", 0, "Origin: http://other.example\r\n"},
      {"PUT /x", 403, "Origin", 0, "Origin: http://other.example:2379\r\n"},
      {"PUT /x", 403, "Origin", 0, "Origin: https://app.example:80\r\n"},
      {"PUT /x", 403, "Origin", 0, "Origin: http://app.example:81\r\n"},
      {"PUT /x", 403, "Origin", 0, "Origin: null\r\n"},
      {"GET /x", 404, "key not found", kNode, "Origin: null\r\n"},

      // The syntax of HTTP.
      {"GET /x", 400, "one valid host", kCloses, "Host: a\r\nHost: a\r\n"},
      {"GET /x", 400, "one valid host", kCloses, "Host: a@localhost\r\n"},
      {"GET /x", 400, "one valid host", kCloses, "Host: localhost/\r\n"},
      {"GET /x", 400, "one valid host", kCloses, "Host: local host\r\n"},
      {"GET http:///x", 400, "one valid host", kCloses},
      {"GET ftp://localhost/x", 400, "start with a slash"},
      {"GET https://localhost?x", 404, "key not found", kNode},
      {"GET /x HTTP/2.0", 400, "malformed", kMalformed},
      {"GET", 400, "malformed", kMalformed},
      {"GET /x", 400, "malformed", kCloses, "no colon\r\n"},
      {put, 400, "malformed", kMalformed, "Content-Length: -1\r\n"},
      {put, 400, "", kMalformed, chunked + "Content-Length: 5\r\n",
       "0\r\n\r\n"},
      {put, 400, "must be chunked", kMalformed, "Transfer-Encoding: gzip\r\n"},
      {"PUT /x HTTP/1.0", 400, "must be chunked", kMalformed, chunked,
       "0\r\n\r\n"},
      {put, 501, "", kMalformed, "Transfer-Encoding: gzip, chunked\r\n",
       "0\r\n\r\n"},
      {put, 400, "malformed", kMalformed, chunked, "x\r\n"},
      {put, 400, "malformed", kMalformed, chunked, "0\r\nno colon\r\n\r\n"},
      {put, 400, "malformed", kMalformed, chunked, "0\r\na: \x01\r\n\r\n"},
      {put, 400, "malformed", kMalformed, chunked, "0;a=\"b\r\n\r\n"},
      {put, 400, "malformed", kMalformed, chunked,
       "1;a=\"\x7f\"\r\nx\r\n0\r\n\r\n"},
      {put, 413, "exceeds the limit", kMalformed,
       "Expect: 100-continue\r\nContent-Length: 8388609\r\n"},
      {"PUT /-/members/99 HTTP/1.1", 413, "4096", kAsIs, chunked,
       "1001\r\n" + std::string(4097, 'x') + "\r\n0\r\n\r\n"},
      {"GET /" + std::string(17'000, 'x'), 414, "request line", kCloses},
      {"GET /x", 431, "request head", kCloses,
       "X: " + std::string(17'000, 'x') + "\r\n"},

      // The peer port.
      {"GET /x", 404, "not found", kPeer},
      {"GET /raft/probing/x", 404, "not found", kPeer},
      {"GET /raft", 405, "Allow: POST\r\n", kPeer},
      {"POST /raft/probing", 405, "Allow: GET, HEAD\r\n", kPeer},
      {"POST /raft", 412, "cluster ID mismatch", kPeer, PeerFields("x")},
      {"POST /raft", 412, "X-Etcd-Cluster-ID: ", kPeer, PeerFields("x")},
      {"POST /raft/application", 412, "mismatch", kPeer, PeerFields("x")},
      {"GET /raft/stream/message/63", 412, "X-Server-Version: 3.", kPeer,
       PeerFields("x")},
      {"POST /raft", 412, "incompatible", kPeer, PeerFields("1", "2.9.0")},
      {"POST /raft", 412, "incompatible", kPeer, PeerFields("1", "3")},
      {"POST /raft", 412, "incompatible", kPeer, PeerFields("1", "3.x")},
      {"POST /raft", 412, "incompatible", kPeer, PeerFields("1", "")},
      {"POST /raft", 412, "incompatible", kPeer, PeerFields("1", "4.0", "3.5")},
      {"POST /raft", 412, "mismatch", kPeer | kCompat, PeerFields("1", "3.0")},
      {"POST /raft", 412, "mismatch", kPeer | kCompat,
       PeerFields("1", "3.6", "3.4")},
      {"POST /raft", 400, "", kPeer | kCompat | kCloses, own, "x"},
      {"GET /raft/stream/x/63", 404, "invalid stream", kPeer | kCompat, own},
      {"GET /raft/stream/msgapp", 404, "invalid stream", kPeer | kCompat, own},
      {"GET /raft/stream/msgapp/63", 404, "not known", kPeer | kCompat, own},
      {"POST /raft/application", 412, "this is node", kPeer | kCompat, own},
  };
}

const std::vector<FixedRequest>& FixedRequests() {
  static const std::vector<FixedRequest> requests = MakeFixedRequests();
  return requests;
}

Exchange ExchangeOf(const FixedRequest& fixed) {
  const bool as_is = (fixed.traits & kAsIs) != 0;
  const std::string length =
      as_is ? "" : fmt::format("Content-Length: {}\r\n", fixed.body.size());
  return {.raw = RawRequest{.head = fmt::format("{}{}\r\n{}{}\r\n", fixed.line,
                                                as_is ? "" : " HTTP/1.1",
                                                fixed.fields, length),
                            .body = fixed.body,
                            .port = (fixed.traits & kPeer) != 0 ? kPeerPort
                                                                : kClientPort,
                            .closes = (fixed.traits & kCloses) != 0},
          .status = fixed.status,
          .parts = {fixed.part},
          .needs_node = (fixed.traits & kNode) != 0};
}

class FixedScript final : public Script {
 public:
  FixedScript(const Settings& settings, uint64_t first, uint64_t count)
      : excluded_((settings.compat != 0 ? kNative : kCompat) |
                  (settings.leases != 0 ? kNoLeases : 0) |
                  (settings.head_bytes != 0 ? kLongHeads : 0)),
        next_(first),
        left_(count) {}

  std::optional<Exchange> Next(Random& /*random*/) override {
    while (left_ > 0 && next_ < FixedRequests().size()) {
      --left_;
      const FixedRequest& fixed = FixedRequests()[next_++];
      if ((fixed.traits & excluded_) == 0) return ExchangeOf(fixed);
    }
    return std::nullopt;
  }

 private:
  const unsigned excluded_;
  uint64_t next_;
  uint64_t left_;
};

}  // namespace

uint64_t CountFixedRequests() { return FixedRequests().size(); }

std::unique_ptr<Script> NewFixedScript(const Settings& settings, uint64_t first,
                                       uint64_t count) {
  return std::make_unique<FixedScript>(settings, first, count);
}

}  // namespace harness::server_sim
