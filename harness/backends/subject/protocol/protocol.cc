#include "harness/backends/subject/protocol/protocol.h"

#include <initializer_list>

#include "raft/base/fingerprint.h"

namespace harness::subject {
namespace {

void AddWords(raft::Fingerprint& hash, std::initializer_list<uint64_t> words) {
  for (const uint64_t word : words) hash.Add(word);
}

void AddList(raft::Fingerprint& hash, const std::vector<uint64_t>& words) {
  hash.Add(words.size());
  for (const uint64_t word : words) hash.Add(word);
}

void AddEvent(raft::Fingerprint& hash, const Event& event) {
  AddWords(hash, {static_cast<uint64_t>(event.kind), event.to,
                  static_cast<uint64_t>(event.type), event.term, event.index,
                  event.last, event.reject ? 1U : 0U, event.data.Hash(),
                  event.command, event.call, event.position});
  AddList(hash, event.commands);
}

void AddStatus(raft::Fingerprint& hash, const Status& status) {
  AddWords(hash, {static_cast<uint64_t>(status.role), status.term, status.vote,
                  status.leader, status.commit, status.first, status.from,
                  status.before, status.log.size(), status.peers.size()});
  for (const LogEntry& entry : status.log) {
    AddWords(hash, {entry.term, static_cast<uint64_t>(entry.command)});
  }
  for (const PeerProgress& peer : status.peers) {
    AddWords(hash, {peer.id, peer.match, peer.next});
  }
  AddList(hash, status.voters);
}

}  // namespace

uint64_t HashOf(const Request& request) {
  raft::Fingerprint hash;
  AddWords(hash,
           {static_cast<uint64_t>(request.kind), request.node, request.peer,
            request.seed, request.call, request.command, request.keep,
            static_cast<uint64_t>(request.how), request.up ? 1U : 0U,
            request.data.Hash(), request.from, request.skip, request.count});
  if (request.delay != 0) hash.Add(request.delay);
  if (request.hold != 0) AddWords(hash, {0, request.hold});
  for (const raft::Payload& record : request.disk) hash.Add(record.Hash());
  if (request.cluster != nullptr) {
    const Setup& setup = request.cluster->setup;
    AddWords(hash, {setup.nodes, setup.election_tick, setup.heartbeat_tick});
    for (const auto& option : request.cluster->settings.options) {
      hash.AddBytes(option.second);
    }
  }
  return hash.Get();
}

uint64_t HashOf(const Reply& reply) {
  raft::Fingerprint hash;
  hash.Add(reply.events.size());
  for (const Event& event : reply.events) AddEvent(hash, event);
  if (reply.status) AddStatus(hash, *reply.status);
  return hash.Get();
}

}  // namespace harness::subject
