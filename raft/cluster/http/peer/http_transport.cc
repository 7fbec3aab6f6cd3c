#include "raft/cluster/http/peer/http_transport.h"

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/peer/members.h"
#include "raft/cluster/http/peer/peer_checks.h"
#include "raft/cluster/http/peer/peer_requests.h"
#include "raft/cluster/http/peer/peer_routes.h"
#include "raft/cluster/http/web/client.h"

namespace raft::http {

// Kept also by the tasks that were posted for it.
class HttpTransport::State : public std::enable_shared_from_this<State> {
 public:
  State(Loop& loop, PeerOptions options, ServerOptions server)
      : loop_(loop),
        options_(std::move(options)),
        server_options_(std::move(server)),
        members_(options_.outbox) {
    OriginPolicy& policy = server_options_.origin_policy;
    policy.check_origin = true;
    policy.trusted_header = kPeerHeader;
    policy.open_paths.emplace_back(kProbingPath);
    // Without TLS, a web page could read the streams by DNS rebinding.
    if (server_options_.tls == nullptr) {
      const Result<Address> own = ParseAddress(options_.own.address);
      if (own) policy.allowed_hosts.push_back(own->host);
    }
    options_.on_checksum_mismatch = [this] { ++checksum_mismatches; };
  }

  Result<void> Start(Receiver& receiver) {
    RAFT_CHECK(running_ == nullptr, "transport started twice");
    running_ = std::make_unique<Running>(*this, receiver);
    auto server = Server::Open(loop_, running_->routes, server_options_);
    if (!server) return std::unexpected(std::move(server.error()));
    server_ = *std::move(server);
    return {};
  }

  uint64_t CarryIdentity(IdentityGate& gate) {
    RAFT_CHECK(running_ == nullptr, "CarryIdentity called after Start");
    options_.gate = &gate;
    return options_.own.cluster;
  }

  void Send(Message&& message) {
    const NodeId to = message.to;
    const bool snapshot = message.type == MessageType::kSnap;
    if (!members_.Put(std::move(message))) return;
    loop_.Post([self = shared_from_this(), to, snapshot] {
      const auto peer = self->peers_.find(to);
      if (peer != self->peers_.end()) return peer->second->Wake();
      if (snapshot) self->TellLost(to);
    });
  }

  Result<void> SetMember(NodeId id, std::string_view text) {
    // What is posted has the order of what the members say.
    const std::lock_guard lock(changing_);
    introduced_.erase(id);
    return SetLocked(id, text);
  }

  // A leader that was added while this node was away sends it no entry before
  // it has an answer, and so not the one with its address.
  void Introduce(NodeId id, std::string_view address) {
    constexpr size_t kPeersMax = 64;  // Whatever is posted.
    const std::lock_guard lock(changing_);
    if (members_.StandingOf(id) != Members::Standing::kUnknown ||
        id == options_.own.node || peers_.size() >= kPeersMax ||
        !SetLocked(id, address)) {
      return;
    }
    introduced_[id] = kUnlimited;
    if (introduced_.size() == 1) ForgetSilentLater();
  }

  void ForgetSilentLater() {
    if (!expiry_) expiry_.emplace(loop_);
    expiry_->Set(options_.times.introduced, [this] { ForgetSilent(); });
  }

  // Nothing else would end the dialling of a peer that never becomes a member.
  void ForgetSilent() {
    const std::lock_guard lock(changing_);
    for (auto it = introduced_.begin(); it != introduced_.end();) {
      const NodeId id = it->first;
      const auto peer = peers_.find(id);
      const uint64_t received =
          peer == peers_.end() ? 0 : peer->second->Status().received_bytes;
      if (std::exchange(it->second, received) != received) {
        ++it;
        continue;
      }
      it = introduced_.erase(it);
      members_.Erase(id);
      loop_.Post([self = shared_from_this(), id] { self->Forget(id); });
    }
    if (!introduced_.empty()) ForgetSilentLater();
  }

  Result<void> SetLocked(NodeId id, std::string_view text) {
    auto address = ParseAddress(text);
    if (!address) return std::unexpected(std::move(address.error()));
    if (id == options_.own.node) return {};
    RAFT_CHECK(running_ != nullptr,
               "node {} added before the transport started", IdText(id));
    if (stopped_) return Fail(ErrorCode::kStopped);
    auto outbox = members_.Set(id, std::string(text));
    if (outbox == nullptr) return {};
    loop_.Post([self = shared_from_this(), id, address = *std::move(address),
                outbox = std::move(outbox)]() mutable {
      self->Meet(id, address, std::move(outbox));
    });
    return {};
  }

  void RemoveMember(NodeId id) {
    const std::lock_guard lock(changing_);
    introduced_.erase(id);
    members_.Remove(id);
    loop_.Post([self = shared_from_this(), id] { self->Forget(id); });
  }

  void Stop() {
    {
      const std::lock_guard lock(changing_);
      stopped_ = true;
    }
    if (running_ != nullptr) running_->decoding.Stop();
    loop_.RunAndWait([this] {
      ended_ = true;
      expiry_.reset();
      calls_.clear();
      peers_.clear();
      if (server_ != nullptr) server_->Close();
    });
  }

  TransportLimits limits() const {
    return {.message_bytes_max = options_.frame_bytes_max,
            .snapshot_bytes_max = options_.snapshot_bytes_max,
            .delivers_at_most_once = true};
  }

  void ServeMembers(ApplicationHandler handler) {
    RAFT_CHECK(running_ != nullptr, "ServeMembers called before Start");
    loop_.RunAndWait([&] { running_->calls.SetHandler(std::move(handler)); });
  }

  // REQUIRES: the loop's thread.
  void CallMember(NodeId id, std::string_view body, Milliseconds patience,
                  Client::OnAnswer done) {
    const Result<Address> address = ParseAddress(members_.AddressOf(id));
    if (ended_ || !address) {
      return done(Fail(ErrorCode::kUnavailable, "the member is out of reach"));
    }
    const auto client = std::make_shared<Client>(
        loop_, *address,
        ClientOptions{.tls = options_.tls,
                      .progress = options_.times.progress,
                      .answer_bytes_max = kApplicationBytesMax});
    calls_[++last_call_] = client;
    client->Call(ApplicationRequest(options_, id, body), {}, patience,
                 [this, number = last_call_,
                  done = std::move(done)](Result<Response> response) mutable {
                   const std::shared_ptr<Client> used =
                       std::move(calls_.extract(number).mapped());
                   if (!response && !used->has_sent()) {
                     response.error().code = ErrorCode::kUnavailable;
                   }
                   done(std::move(response));
                 });
  }

  std::atomic<uint64_t> checksum_mismatches = 0;

  Loop& loop() { return loop_; }
  const Members& members() const { return members_; }

  uint16_t port() const {
    RAFT_CHECK(server_ != nullptr,
               "port requested before the transport started");
    return server_->port();
  }

  std::vector<PeerStatus> Status() {
    std::vector<PeerStatus> status;
    loop_.RunAndWait([&] {
      for (const auto& [id, peer] : peers_) status.push_back(peer->Status());
    });
    return status;
  }

 private:
  // What there is once a receiver is known.
  struct Running {
    Running(State& state, Receiver& receiver)
        : context{.loop = state.loop_,
                  .options = state.options_,
                  .receiver = receiver,
                  .on_bulk =
                      std::bind_front(&Members::AddBulkBytes, &state.members_),
                  .on_dialed =
                      std::bind_front(&Members::SetDialed, &state.members_)},
          decoding(state.loop_.network() == nullptr
                       ? Loop()
                       : Loop(*state.loop_.network())),
          posts(
              state.loop_, decoding, state.options_, state.members_, receiver,
              [&state](NodeId from, size_t bytes) {
                const auto peer = state.peers_.find(from);
                if (peer != state.peers_.end()) peer->second->HasPosted(bytes);
              },
              std::bind_front(&State::Introduce, &state), context.on_bulk),
          streams(
              state.options_, state.members_,
              [&state](StreamWish wish, std::unique_ptr<OpenAnswer> answer) {
                state.Attach(wish, std::move(answer));
              }),
          probes(state.loop_,
                 [&state](NodeId from) {
                   const auto peer = state.peers_.find(from);
                   if (peer != state.peers_.end()) peer->second->NoteActivity();
                 }),
          calls(state.options_, state.members_),
          routes(state.server_options_.tls, state.members_,
                 state.options_.logger) {
      routes.Add("POST", std::string(kApplicationPath), calls);
      routes.Add("POST", std::string(kPostPath), posts);
      routes.Add("GET", std::string(kStreamPath), streams);
      routes.Add("GET", std::string(kProbingPath), probes);
    }

    PeerContext context;
    Loop decoding;  // Of long messages.
    PostedMessages posts;
    WantedStreams streams;
    Probes probes;
    ApplicationCalls calls;
    PeerRoutes routes;
  };

  void Meet(NodeId id, const Address& address, std::shared_ptr<Outbox> outbox) {
    if (ended_) return;
    Forget(id);
    const auto peer =
        peers_.emplace(id, std::make_unique<Peer>(running_->context, id,
                                                  address, std::move(outbox)));
    RAFT_CHECK(peer.second, "peer {} added twice", IdText(id));
    peer.first->second->Wake();
  }

  // It has moved or was removed, and took with it what was on its way.
  void Forget(NodeId id) {
    if (peers_.erase(id) > 0) TellLost(id);
  }

  // Silence about a snapshot would keep the leader waiting for ever.
  void TellLost(NodeId id) {
    if (ended_) return;
    running_->context.receiver.Unreachable(id);
    running_->context.receiver.SnapshotEnded(id, false);
  }

  void Attach(StreamWish wish, std::unique_ptr<OpenAnswer> answer) {
    RAFT_CHECK(loop_.IsCurrent(),
               "stream of node {} attached outside the loop thread",
               IdText(wish.from));
    const auto peer = peers_.find(wish.from);
    // Just removed, or not met yet: it dials again.
    if (peer == peers_.end()) return;
    peer->second->Attach(wish.kind, std::move(answer), wish.checked);
  }

  Loop& loop_;
  PeerOptions options_;  // Does not change after Start.
  ServerOptions server_options_;
  Members members_;
  std::mutex changing_;
  bool stopped_ = false;              // Under `changing_`.
  // Peers that only their own posts have named, with the bytes received from
  // them at the last look. Under `changing_`.
  std::map<NodeId, uint64_t> introduced_;
  std::unique_ptr<Running> running_;  // Set by Start, before all else.
  std::unique_ptr<Server> server_;
  // The loop's.
  bool ended_ = false;
  std::optional<Timer> expiry_;  // Of `introduced_`.
  uint64_t last_call_ = 0;
  std::map<uint64_t, std::shared_ptr<Client>> calls_;
  std::map<NodeId, std::unique_ptr<Peer>> peers_;
};

HttpTransport::HttpTransport(Loop& loop, PeerOptions options,
                             ServerOptions server)
    : state_(std::make_shared<State>(loop, std::move(options),
                                     std::move(server))) {}

HttpTransport::~HttpTransport() { Stop(); }

Result<void> HttpTransport::Start(Receiver& receiver) {
  return state_->Start(receiver);
}
void HttpTransport::Send(Message&& message) {
  state_->Send(std::move(message));
}
Result<void> HttpTransport::SetMember(NodeId id, std::string_view address) {
  return state_->SetMember(id, address);
}
void HttpTransport::RemoveMember(NodeId id) { state_->RemoveMember(id); }
void HttpTransport::Stop() { state_->Stop(); }
std::optional<uint64_t> HttpTransport::CarryIdentity(IdentityGate& gate) {
  return state_->CarryIdentity(gate);
}
TransportLimits HttpTransport::limits() const { return state_->limits(); }
std::optional<uint64_t> HttpTransport::BulkBytesFrom(NodeId id) const {
  return state_->members().BulkBytesFrom(id);
}

bool HttpTransport::CanDial(NodeId id) const {
  return state_->members().IsDialed(id);
}

uint64_t HttpTransport::checksum_mismatches() const {
  return state_->checksum_mismatches;
}

uint16_t HttpTransport::port() const { return state_->port(); }
std::vector<PeerStatus> HttpTransport::Status() { return state_->Status(); }
void HttpTransport::ServeMembers(ApplicationHandler handler) {
  state_->ServeMembers(std::move(handler));
}
void HttpTransport::CallMember(NodeId id, std::string body,
                               Milliseconds patience,
                               MoveOnlyFunction<void(Result<Response>)> done) {
  state_->loop().Post([state = state_, id, body = std::move(body), patience,
                       done = std::move(done)]() mutable {
    state->CallMember(id, body, patience, std::move(done));
  });
}

}  // namespace raft::http
