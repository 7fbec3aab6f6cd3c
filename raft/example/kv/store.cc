#include "raft/example/kv/store.h"

#include <utility>
#include <vector>

namespace kv {

namespace {

// True if `command` does what it is to do where `value` is; null: no such key.
bool Fits(const Command& command, const raft::Payload* value) {
  const std::string_view there = value == nullptr ? "" : value->view();
  switch (command.kind) {
    case Command::Kind::kCompareAndSet:
      return there == command.expected;
    case Command::Kind::kCreate:
      return value == nullptr;
    case Command::Kind::kReplace:
    case Command::Kind::kDeleteEqual:
      return value != nullptr && there == command.expected;
    default:
      return true;
  }
}

// Sessions are many, and in every snapshot: of a long value that a write has
// met they keep the beginning, more than anybody compares.
Outcome Remembered(const Command& command, Outcome outcome) {
  constexpr size_t kBytesMax = 2048;
  if (command.kind != Command::Kind::kGet && outcome.value.size() > kBytesMax) {
    outcome.value = raft::Payload(outcome.value.view().substr(0, kBytesMax));
  }
  return outcome;
}

}  // namespace

Outcome Store::Apply(const Command& command) {
  if (command.sequence == 0) return Execute(command);
  const Session* const last = sessions_.Find(command.client);
  if (last != nullptr && command.sequence < last->sequence) {
    Outcome stale;
    stale.stale = true;
    return stale;
  }
  if (last != nullptr && command.sequence == last->sequence) {
    return last->outcome;
  }
  Outcome outcome = Execute(command);
  if (sessions_.keeps_values()) outcome = Remembered(command, outcome);
  sessions_.Put({command.client, command.sequence, outcome});
  return outcome;
}

Outcome Store::Execute(const Command& command) {
  const Pair* const there = pairs_.Find(command.key);
  Outcome outcome;
  outcome.found = there != nullptr;
  if (outcome.found) outcome.value = there->value;
  outcome.ok = Fits(command, there == nullptr ? nullptr : &there->value);
  if (!outcome.ok || command.kind == Command::Kind::kGet) return outcome;
  if (command.kind == Command::Kind::kDelete ||
      command.kind == Command::Kind::kDeleteEqual) {
    pairs_.Erase(command.key);
  } else {
    pairs_.Put({command.key, raft::Payload(command.value)});
  }
  return outcome;
}

std::optional<raft::Payload> Store::Get(std::string_view key) const {
  const Pair* const pair = pairs_.Find(key);
  if (pair == nullptr) return std::nullopt;
  return pair->value;
}

uint64_t Store::LastOf(uint64_t client) const {
  const Session* const session = sessions_.Find(client);
  return session == nullptr ? 0 : session->sequence;
}

raft::Payload Store::Snapshot() const {
  std::string bytes;
  bytes.reserve(512);  // Enough for a simulated one, of which there are many.
  WriteTo([&](std::string_view piece) { bytes += piece; });
  return raft::Payload(bytes);
}

void Store::WriteTo(const Sink& put) const {
  std::string piece;
  AppendNumber(piece, pairs_.size());
  put(piece);
  pairs_.ForEach([&](const Pair& pair) {
    piece.clear();
    AppendString(piece, pair.key);
    AppendString(piece, pair.value.view());
    put(piece);
  });
  sessions_.WriteTo(put);
}

raft::Result<Store> Store::Restore(std::string_view snapshot,
                                   size_t clients_kept) {
  Reader reader(snapshot);
  return Restore(reader, clients_kept);
}

raft::Result<Store> Store::Restore(Reader& reader, size_t clients_kept,
                                   SessionValues values) {
  // A list of all pairs would need as much memory again as the map.
  constexpr size_t kBatch = 1024;
  using Pairs = SharedMap<Pair, &Pair::key>;
  Pairs earlier;
  std::vector<Pair> pairs;
  bool makes_sense = true;
  // Each round reads at least a byte or fails, so a large count ends early.
  for (uint64_t left = reader.Number(); left > 0 && !reader.failed(); --left) {
    std::string key(reader.String());
    makes_sense &= pairs.empty() || pairs.back().key < key;
    if (pairs.size() >= kBatch && left >= kBatch) {
      earlier.Append(Pairs(std::exchange(pairs, {})));
    }
    pairs.push_back({std::move(key), raft::Payload(reader.String())});
  }
  Store store(clients_kept, values);
  makes_sense &= store.sessions_.Read(reader);
  if (reader.failed()) {
    return raft::Fail(
        raft::ErrorCode::kBadBytes,
        "the store snapshot is truncated or holds a malformed number");
  }
  if (!makes_sense || !reader.Done()) {
    return raft::Fail(
        raft::ErrorCode::kBadBytes,
        "the store snapshot has unsorted keys or clients, an outcome with "
        "unknown flags, an invalid session, or trailing bytes");
  }
  store.pairs_ = Pairs(std::move(pairs));
  if (earlier.empty()) return store;
  earlier.Append(store.pairs_);
  store.pairs_ = std::move(earlier);
  return store;
}

void Store::AddTo(raft::Fingerprint& fingerprint) const {
  fingerprint.Add(pairs_.size());
  pairs_.ForEach([&](const Pair& pair) {
    fingerprint.AddBytes(pair.key);
    fingerprint.Add(pair.value.Hash());
  });
  sessions_.AddTo(fingerprint);
}

}  // namespace kv
