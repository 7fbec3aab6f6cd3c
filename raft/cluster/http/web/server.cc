#include "raft/cluster/http/web/server.h"

#include <sys/resource.h>

#include <algorithm>
#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/http/web/connection.h"

namespace raft::http {
namespace {

// How many connections a server may have. They are counted as files, of which
// some are left to others: a log that cannot open its next one stops its node.
size_t ConnectionsMax() {
  rlimit files{};
  RAFT_CHECK(getrlimit(RLIMIT_NOFILE, &files) == 0,
             "cannot read the open file limit");
  return files.rlim_cur - files.rlim_cur / 4;
}

// How many of `connections` may be added for clients that are reading a 503.
size_t TurnedAwayMax(size_t connections) {
  return std::min<size_t>(connections / 8 + 1, 64);
}

}  // namespace

struct Server::State {
  State(Loop& loop, Handler& handler, ServerOptions options)
      : loop(loop), handler(handler), options(std::move(options)) {}

  void Accept(SocketPtr socket) {
    RAFT_CHECK(loop.IsCurrent(), "connection accepted outside the loop thread");
    const size_t most = options.limits.connections_max;
    const bool full = waiting.size() + busy.size() >= most;
    const auto fresh = std::make_shared<Connection>(
        std::move(socket), loop.door(), handler, options);
    fresh->Begin(waiting, busy, holders);
    if (!full) return;
    const std::shared_ptr<Connection> quietest = waiting.front();
    quietest->TurnAway(turned_away);
    if (turned_away.size() > TurnedAwayMax(most)) {
      const std::shared_ptr<Connection> oldest = turned_away.front();
      oldest->Dismiss();
    }
  }

  void Close() {
    if (listener != nullptr) listener->Close();
    for (Connections* connections : {&waiting, &busy, &turned_away}) {
      while (!connections->empty()) {
        const std::shared_ptr<Connection> first = connections->front();
        first->Close();
      }
    }
  }

  Loop& loop;
  Handler& handler;
  const ServerOptions options;
  std::unique_ptr<Listener> listener;
  Connections waiting;
  Connections busy;
  Connections turned_away;
  Holders holders;
};

Result<std::unique_ptr<Server>> Server::Open(Loop& loop, Handler& handler,
                                             ServerOptions options) {
  const size_t files = loop.network() == nullptr ? ConnectionsMax() : SIZE_MAX;
  options.limits.connections_max =
      std::min(options.limits.connections_max, files - TurnedAwayMax(files));
  RAFT_CHECK(options.limits.connections_max > 0,
             "connections_max must be positive (port {})", options.port);
  options.origin_policy = WithOwnNames(std::move(options.origin_policy),
                                       options.host, options.tls != nullptr);
  auto state = std::make_shared<State>(loop, handler, std::move(options));
  auto listener =
      Listener::Open(loop, state->options.host, state->options.port,
                     state->options.tls, [raw = state.get()](SocketPtr socket) {
                       raw->Accept(std::move(socket));
                     });
  if (!listener) return std::unexpected(std::move(listener.error()));
  state->listener = *std::move(listener);
  return std::unique_ptr<Server>(new Server(std::move(state)));
}

Server::~Server() { Close(); }

uint16_t Server::port() const { return state_->listener->port(); }

size_t Server::connections() {
  size_t count = 0;
  state_->loop.RunAndWait(
      [&] { count = state_->waiting.size() + state_->busy.size(); });
  return count;
}

void Server::Close() {
  state_->loop.RunAndWait([this] { state_->Close(); });
}

Answer::Answer(std::shared_ptr<LoopDoor> door,
               std::weak_ptr<Connection> connection)
    : door_(std::move(door)), connection_(std::move(connection)) {}

Answer::~Answer() {
  if (door_ != nullptr) Send(Refusal(500, "the handler sent no response"));
}

void Answer::Send(Response response) {
  RAFT_CHECK(door_ != nullptr, "two responses to one request");
  // The connection is touched by the loop's thread alone, its count included.
  std::exchange(door_, nullptr)
      ->Post([connection = std::move(connection_),
              response = std::move(response)]() mutable {
        if (const auto client = connection.lock()) {
          client->Respond(std::move(response));
        }
      });
}

void Answer::SendNow(Response response) {
  RAFT_CHECK(door_ != nullptr, "two responses to one request");
  door_ = nullptr;
  if (const auto client = std::exchange(connection_, {}).lock()) {
    client->Respond(std::move(response));
  }
}

std::unique_ptr<OpenAnswer> Answer::Begin(const Response& head) {
  return Begin(head, kEndless);
}

std::unique_ptr<OpenAnswer> Answer::Begin(const Response& head,
                                          uint64_t bytes) {
  RAFT_CHECK(door_ != nullptr, "two responses to one request");
  door_ = nullptr;
  auto client = connection_.lock();
  if (client == nullptr || !client->BeginOpen(head, bytes)) return nullptr;
  return std::make_unique<OpenAnswer>(std::move(client));
}

OpenAnswer::OpenAnswer(std::shared_ptr<Connection> connection)
    : connection_(std::move(connection)) {}

OpenAnswer::~OpenAnswer() { Close(); }

void OpenAnswer::Write(std::string bytes, Socket::OnWritten done) {
  RAFT_CHECK(!bytes.empty(), "an empty chunk would end the response");
  connection_->WriteChunk(std::move(bytes), std::move(done));
}

void OpenAnswer::End(Socket::OnWritten done) {
  connection_->WriteChunk({}, std::move(done));
}

void OpenAnswer::OnLost(Task lost) { connection_->OnLost(std::move(lost)); }

void OpenAnswer::Close() {
  connection_->OnLost(nullptr);
  if (!connection_->lingers()) connection_->Close();
}

}  // namespace raft::http
