#include "raft/cluster/node/identity_record.h"

#include <fmt/format.h>

#include <chrono>
#include <locale>
#include <sstream>

#include "raft/base/payload.h"

namespace raft {
namespace {

constexpr std::string_view kFileHeader = "raftproof-identity 1\n";
constexpr std::string_view kLibraryPrefix =
    "\xff\xfe raftproof library entry\n";

std::unexpected<Error> Corrupt() {
  return Fail(ErrorCode::kBadBytes,
              "it is corrupt, or a newer version has written it");
}

std::string RegistryLines(const IdRegistry& registry) {
  std::string text =
      fmt::format("registry {:x} {:x}\n", registry.index, registry.history);
  for (const auto& [id, directory] : registry.directories) {
    text += fmt::format("member {:x} {:x} {:x}\n", id, directory.id,
                        directory.index);
  }
  return text;
}

std::string IdsLine(std::string start, const IdList& ids) {
  for (const NodeId id : ids) start += fmt::format(" {:x}", id);
  return start + '\n';
}

std::string RepairLines(const IdentityRecord& record) {
  if (record.term_bound == 0) return {};
  std::string text =
      fmt::format("terms-1 {:x} {:x} {:x}\n", record.term_bound,
                  record.term_floor, static_cast<unsigned>(record.repair));
  if (record.refilled != 0)
    text += fmt::format("refilled-1 {:x}\n", record.refilled);
  const StoredVoters& voters = record.voters;
  if (voters.index == 0) return text;
  text += IdsLine(fmt::format("voters-1 {:x}", voters.index), voters.incoming);
  if (!voters.outgoing.empty()) text += IdsLine("outgoing-1", voters.outgoing);
  return text;
}

void ParseRepairLine(std::string_view key, std::istream& words,
                     IdentityRecord& record) {
  if (unsigned phase = 0; key == "terms-1" && words >> record.term_bound >>
                                                  record.term_floor >> phase) {
    record.repair = static_cast<RepairPhase>(phase % 3);
  }
  if (key == "refilled-1") words >> record.refilled;
  if (key == "voters-1") words >> record.voters.index;
  if (key != "voters-1" && key != "outgoing-1") return;
  IdList& ids =
      key == "voters-1" ? record.voters.incoming : record.voters.outgoing;
  for (NodeId id = kNone; words >> id;) ids.push_back(id);
}

// Accepts too much. Callers encode the result again and compare it with their
// input, which also verifies the checksum.
IdentityRecord ParseLines(std::string_view text) {
  IdentityRecord record;
  std::istringstream lines{std::string(text)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    // The global locale may take a space for a separator of digits.
    words.imbue(std::locale::classic());
    std::string key;
    words >> key >> std::hex;
    if (key == "cluster") words >> record.cluster.emplace();
    if (key == "joining") record.joining = true;
    if (key == "recovered") record.recovered = true;
    if (int64_t tick = 0;
        key == "promise" && words >> record.promise.ticks >> tick) {
      record.promise.tick = std::chrono::milliseconds(tick);
    }
    if (key == "state-on-disk-1") {
      RefusedChanges& refused = record.state_on_disk.emplace();
      words >> refused.since;
      for (Index index = 0; words >> index;) refused.indexes.insert(index);
    }
    ParseRepairLine(key, words, record);
    if (key == "founders") words >> record.founders;
    if (key == "directory") words >> record.directory;
    if (key == "stopped") std::getline(words >> std::ws, record.stop_reason);
    if (key == "registry") {
      words >> record.registry.index >> record.registry.history;
    }
    if (NodeId id = kNone; key == "member" && words >> id) {
      PublishedDirectory& directory = record.registry.directories[id];
      words >> directory.id >> directory.index;
    }
  }
  return record;
}

}  // namespace

std::string EncodeIdentityRecord(const IdentityRecord& record) {
  std::string text(kFileHeader);
  if (record.cluster) text += fmt::format("cluster {:x}\n", *record.cluster);
  if (record.joining) text += "joining\n";
  if (record.recovered) text += "recovered\n";
  text += fmt::format("founders {:x}\ndirectory {:x}\n", record.founders,
                      record.directory);
  text += RegistryLines(record.registry);
  if (record.promise.ticks != 0) {
    text += fmt::format("promise {:x} {:x}\n", record.promise.ticks,
                        record.promise.tick.count());
  }
  if (record.state_on_disk) {
    text += fmt::format("state-on-disk-1 {:x}", record.state_on_disk->since);
    for (const Index index : record.state_on_disk->indexes) {
      text += fmt::format(" {:x}", index);
    }
    text += '\n';
  }
  text += RepairLines(record);
  if (!record.stop_reason.empty()) {
    text += fmt::format("stopped {}\n", record.stop_reason);
  }
  return text + fmt::format("checksum {:016x}\n", Payload(text).Hash());
}

Result<IdentityRecord> DecodeIdentityRecord(std::string_view bytes) {
  IdentityRecord record = ParseLines(bytes);
  if (EncodeIdentityRecord(record) != bytes) return Corrupt();
  return record;
}

IdentityRecord IdentityOfCopy(const IdentityRecord& source) {
  return {.cluster = source.cluster,
          .founders = source.founders,
          .registry = {.history = source.registry.history},
          .recovered = source.recovered,
          .state_on_disk = source.state_on_disk};
}

std::string SetAsideName(Term floor) {
  return fmt::format("damaged-{}", floor);
}

bool IsLibraryEntry(std::string_view data) {
  return data.starts_with(kLibraryPrefix);
}

std::string EncodeRegistryEntry(const IdRegistry& registry) {
  return std::string(kLibraryPrefix) + RegistryLines(registry);
}

Result<IdRegistry> DecodeRegistryEntry(std::string_view data) {
  IdRegistry registry = ParseLines(data).registry;
  if (EncodeRegistryEntry(registry) != data) return Corrupt();
  return registry;
}

uint64_t HashOfFounders(std::span<const Peer> founders, bool with_contexts) {
  std::map<NodeId, std::string_view> sorted;
  for (const Peer& founder : founders) {
    sorted[founder.id] = with_contexts ? founder.context.view() : "";
  }
  std::string text = "founders";
  for (const auto& [id, context] : sorted) {
    text += fmt::format(" {:x} {}:{}", id, context.size(), context);
  }
  return Payload(text).Hash();
}

uint64_t DerivedId(std::string_view purpose, uint64_t from) {
  return Payload(fmt::format("{} {:x}", purpose, from)).Hash();
}

}  // namespace raft
