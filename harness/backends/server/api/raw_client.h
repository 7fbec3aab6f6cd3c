// RawClient: writes the bytes of requests to a member, and reads the responses
// without the product's parser.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "harness/backends/server/os/sim_socket.h"
#include "harness/backends/server/servers.h"

namespace harness::server_sim {

struct RawRequest {
  std::string head;
  std::string body = {};
  uint16_t port = kClientPort;
  bool awaits_continue = false;  // The body follows the status 100.
  bool closes = false;           // The server must close after its response.

  // The first line, shortened for a message.
  std::string Describe() const;
};

struct RawResponse {
  unsigned status = 0;
  std::string head;  // Each line has its end.
  std::string body = {};

  // The value of the first header with exactly this name.
  std::optional<std::string_view> Header(std::string_view name) const;
  // 0 if there is no such header.
  uint64_t Number(std::string_view name) const;
};

// Keeps its connection while the requests go to the same port of one process.
// It checks what RFC 9112 demands of every response, and that a process
// responds on an intact connection.
class RawClient : public std::enable_shared_from_this<RawClient> {
 public:
  // Nothing: there was no response.
  using OnResponse = std::function<void(const std::optional<RawResponse>&)>;

  RawClient(Run& run, Servers& servers, raft::http::Loop& loop)
      : run_(run), servers_(servers), loop_(loop) {}

  // `done` runs later. REQUIRES: the last request has ended.
  void Send(NodeId at, RawRequest request, OnResponse done);
  void Close();

 private:
  void Connect();
  void Write(std::string_view bytes);
  void Read();
  void TakeResponse();
  std::string_view FindDefect(const RawResponse& response) const;
  void OnSilence(std::string_view what);
  void Violate(std::string_view what);
  void End(const std::optional<RawResponse>& response);

  Run& run_;
  Servers& servers_;
  raft::http::Loop& loop_;
  NodeId at_ = raft::kNone;
  uint64_t incarnation_ = 0;
  RawRequest request_;
  OnResponse done_;  // Null between requests.
  std::shared_ptr<SimSocket> socket_;
  bool writing_ = false;
  std::string unwritten_;  // It follows the write in progress.
  std::string received_;
  Alarm limit_{run_.clock, [this] { OnSilence("has not responded in time"); }};
};

}  // namespace harness::server_sim
