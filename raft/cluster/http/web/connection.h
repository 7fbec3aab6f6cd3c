// Connection: one client of a server, request after request. For server.cc.
#pragma once

#include <chrono>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "raft/cluster/http/net/socket.h"
#include "raft/cluster/http/web/parser.h"
#include "raft/cluster/http/web/request.h"
#include "raft/cluster/http/web/server.h"

namespace raft::http {

// Connections of a server, first the one of which nothing was heard for
// longest. It has a list of those that wait for bytes of their client, and one
// of those whose client waits.
using Connections = std::list<std::shared_ptr<Connection>>;

// Those of them with a long body or answer, first who has had it for longest.
struct Holders {
  std::list<Connection*> connections;
  size_t bytes = 0;
  size_t request_bytes = 0;  // The part of `bytes` in request bodies.
};

// Belongs to the loop's thread. Kept by what is under way of it and by its
// server's list, which it leaves when it closes.
class Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(SocketPtr socket, std::shared_ptr<LoopDoor> door, Handler& handler,
             const ServerOptions& options);

  // Joins its server's connections, which it leaves by itself, and begins.
  void Begin(Connections& waiting, Connections& busy, Holders& holders);
  void Close();
  // Makes room for another connection. Closes if it is between two requests;
  // otherwise moves to `turned_away` for good, and responds with 503.
  void TurnAway(Connections& turned_away);
  // Closes a connection that was turned away, without waiting for its client.
  void Dismiss();
  // True once the last response is written.
  bool lingers() const { return phase_ == Phase::kLingering; }

  void Respond(Response response);

  // For OpenAnswer. False if the client has gone.
  bool BeginOpen(Response head, uint64_t bytes);
  // Empty `bytes` end the response.
  void WriteChunk(std::string bytes, Socket::OnWritten done);
  void OnLost(Task lost) { lost_ = std::move(lost); }

 private:
  using Clock = std::chrono::steady_clock;
  enum class Phase : uint8_t {
    kOpening,     // The TLS handshake.
    kReading,     // Of a request.
    kContinuing,  // 100 Continue is being written.
    kAnswering,   // The handler has the request, or a response is written.
    kLingering,   // What the client still sends is discarded.
  };

  void MoveTo(Connections& connections);
  void Hold(size_t bytes, bool of_request = false);
  bool MakeRoom(bool optional);
  void Shed();
  void Read();
  void HasRead(const Result<std::string_view>& bytes);
  void GoOn();
  bool TakeHead();
  bool BodyFits();
  void Refuse(Response response);
  void RefuseAndClose(Response response);
  void AddCacheControl(Response& response) const;
  void Write(Response response, bool keep_alive);
  void NextRequest();
  void Linger();
  void WatchForLoss();
  void WriteOpen(std::vector<Piece> pieces, Socket::OnWritten done);
  Milliseconds Patience() const;
  Milliseconds LeftUntilEnd() const;

  SocketPtr socket_;
  std::shared_ptr<LoopDoor> door_;
  Handler& handler_;  // Not called once closed.
  ServerLimits limits_;
  const OriginPolicy& origin_policy_;  // Not used once closed.
  const std::string& cache_control_;   // The same.
  std::shared_ptr<const Certificate> certificate_;
  Phase phase_ = Phase::kOpening;
  bool reading_ = false;            // The socket has a read in progress.
  bool answered_ = false;           // An earlier request has had its response.
  bool handled_ = false;            // The handler has the request.
  bool shed_ = false;               // The request is to get 503.
  bool turned_away_ = false;        // It stays in the list that it is in.
  Connections* waiting_ = nullptr;  // The lists of its server, null if closed,
  Connections* busy_ = nullptr;
  Connections* in_ = nullptr;    // the one it is in,
  Connections::iterator place_;  // and where.
  Holders* holders_ = nullptr;
  size_t held_ = 0;  // Its share of their bytes; 0: it is none of them.
  bool holds_request_ = false;
  Clock::time_point held_since_;
  Parser parser_;
  Clock::time_point
      end_;  // When a head must be there, or who was refused gone.
  bool head_taken_ = false;  // The handler has seen it.
  uint64_t body_bytes_max_ = 0;
  bool head_only_ = false;  // HEAD: the answer has no body.
  bool repeatable_ = false;  // GET: 503 may replace the response.
  // Of an open answer: pieces are being written, the next and what follows it,
  // and who hears that the client has gone.
  bool writing_ = false;
  std::string next_chunk_;
  Socket::OnWritten next_written_;
  Task lost_;
};

}  // namespace raft::http
