#include "raft/example/kv_server/store/members.h"

namespace kv {

void AppendTo(std::string& bytes, const Members& members) {
  AppendNumber(bytes, members.there.size());
  for (const auto& [id, member] : members.there) {
    AppendNumber(bytes, id);
    AppendString(bytes, member.peers);
    AppendString(bytes, member.clients);
  }
  AppendNumber(bytes, members.removed.size());
  for (const raft::NodeId id : members.removed) AppendNumber(bytes, id);
}

Members ReadMembers(Reader& reader) {
  Members members;
  // Each round reads at least a byte or fails, so a large count ends early.
  for (uint64_t left = reader.Number(); left > 0 && !reader.failed(); --left) {
    Member& member = members.there[reader.Number()];
    member.peers = reader.String();
    member.clients = reader.String();
  }
  for (uint64_t left = reader.Number(); left > 0 && !reader.failed(); --left) {
    members.removed.insert(reader.Number());
  }
  return members;
}

void AppendSettingsTo(std::string& bytes, const Members& members) {
  for (const auto& [id, member] : members.there) {
    AppendNumber(bytes, member.quota.bytes);
    AppendNumber(bytes, member.quota.bytes_per_key);
    AppendNumber(bytes, member.awaits_promotion ? 1 : 0);
  }
}

void ReadSettings(Reader& reader, Members& members) {
  for (auto& [id, member] : members.there) {
    member.quota.bytes = reader.Number();
    member.quota.bytes_per_key = reader.Number();
    member.awaits_promotion = reader.Number() != 0;
  }
}

}  // namespace kv
