#include "raft/example/kv/sessions.h"

#include <string>
#include <utility>
#include <vector>

namespace kv {
namespace {

using Clients = SharedMap<Session, &Session::client>;

constexpr uint64_t kOk = 1;
constexpr uint64_t kFound = 2;

uint64_t FlagsOf(const Outcome& outcome) {
  return (outcome.ok ? kOk : 0) | (outcome.found ? kFound : 0);
}

void Write(const Clients& clients, const Sink& put) {
  std::string piece;
  AppendNumber(piece, clients.size());
  put(piece);
  clients.ForEach([&](const Session& session) {
    piece.clear();
    AppendNumber(piece, session.client);
    AppendNumber(piece, session.sequence);
    AppendNumber(piece, FlagsOf(session.outcome));
    AppendString(piece, session.outcome.value.view());
    put(piece);
  });
}

bool ReadClients(Reader& reader, bool keeps_values, Clients& clients) {
  std::vector<Session> sessions;
  bool makes_sense = true;
  // Each round reads at least a byte or fails, so a large count ends early.
  for (uint64_t left = reader.Number(); left > 0 && !reader.failed(); --left) {
    Session session;
    session.client = reader.Number();
    session.sequence = reader.Number();
    const uint64_t flags = reader.Number();
    session.outcome.ok = (flags & kOk) != 0;
    session.outcome.found = (flags & kFound) != 0;
    const std::string_view value = reader.String();
    if (keeps_values) session.outcome.value = raft::Payload(value);
    makes_sense &= flags <= (kOk | kFound) && session.sequence > 0;
    makes_sense &= sessions.empty() || sessions.back().client < session.client;
    sessions.push_back(std::move(session));
  }
  if (makes_sense) clients = Clients(std::move(sessions));
  return makes_sense;
}

void Add(const Clients& clients, raft::Fingerprint& fingerprint) {
  fingerprint.Add(clients.size());
  clients.ForEach([&](const Session& session) {
    fingerprint.Add(session.client);
    fingerprint.Add(session.sequence);
    fingerprint.Add(FlagsOf(session.outcome));
    fingerprint.Add(session.outcome.value.Hash());
  });
}

}  // namespace

const Session* Sessions::Find(uint64_t client) const {
  const Session* const recent = recent_.Find(client);
  return recent != nullptr || older_.empty() ? recent : older_.Find(client);
}

void Sessions::Put(Session session) {
  if (!keeps_values()) session.outcome.value = {};
  if (!older_.empty()) older_.Erase(session.client);
  recent_.Put(std::move(session));
  if (recent_.size() >= kept_) older_ = std::exchange(recent_, Clients());
}

void Sessions::WriteTo(const Sink& put) const {
  Write(recent_, put);
  if (!older_.empty()) Write(older_, put);
}

bool Sessions::Read(Reader& reader) {
  if (!ReadClients(reader, keeps_values(), recent_)) return false;
  if (reader.Done() || reader.failed()) return true;
  if (!ReadClients(reader, keeps_values(), older_) || older_.empty()) {
    return false;
  }
  bool makes_sense = true;
  recent_.ForEach([&](const Session& session) {
    makes_sense &= older_.Find(session.client) == nullptr;
  });
  return makes_sense;
}

void Sessions::AddTo(raft::Fingerprint& fingerprint) const {
  Add(recent_, fingerprint);
  if (!older_.empty()) Add(older_, fingerprint);
}

}  // namespace kv
