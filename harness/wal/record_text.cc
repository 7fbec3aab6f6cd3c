#include "harness/wal/record_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "raft/durable/wal/record_data.h"

namespace harness {
namespace {

using raft::wal::RecordType;
using raft::wal::SegmentRecord;

// Who the members are where a snapshot ends.
std::string TextOf(const raft::ConfState& members) {
  const std::pair<const char*, const raft::IdList*> groups[] = {
      {"voters", &members.voters},
      {"outgoing voters", &members.voters_outgoing},
      {"learners", &members.learners},
      {"next learners", &members.learners_next}};
  std::string text;
  for (const auto& [name, ids] : groups) {
    if (ids->empty()) continue;
    text += fmt::format(", {} {:x}", name, fmt::join(*ids, " "));
  }
  return text + (members.auto_leave ? ", auto-leave" : "");
}

// Removes a protobuf field of type uint64 with this tag from the front.
std::optional<uint64_t> TakeIdField(std::string_view& data, char tag) {
  if (!data.starts_with(tag)) return std::nullopt;
  constexpr size_t kVarintBytesMax = 10;
  uint64_t id = 0;
  for (size_t i = 1; i < data.size() && i <= kVarintBytesMax; ++i) {
    const auto byte = static_cast<uint8_t>(data[i]);
    id |= uint64_t{byte & 0x7fU} << (7 * (i - 1));
    if (byte >= 0x80) continue;
    data.remove_prefix(i + 1);
    return id;
  }
  return std::nullopt;
}

// Whose log it is: as text where it is one, else as hexadecimal digits.
std::string TextOfMetadata(std::string_view data) {
  if (const auto etcd = DecodeEtcdMetadata(data)) {
    return fmt::format("{} bytes: node {:x}, cluster {:x}", data.size(),
                       etcd->node, etcd->cluster);
  }
  constexpr size_t kShown = 40;
  const std::string_view shown = data.substr(0, kShown);
  const bool is_text = std::ranges::all_of(
      shown, [](char letter) { return letter >= ' ' && letter <= '~'; });
  std::string text;
  for (const char letter : shown) {
    text += is_text ? std::string(1, letter)
                    : fmt::format("{:02x}", static_cast<uint8_t>(letter));
  }
  return fmt::format("{} bytes{}{}{}", data.size(), data.empty() ? "" : ": ",
                     text, data.size() > kShown ? "..." : "");
}

}  // namespace

std::optional<EtcdMetadata> DecodeEtcdMetadata(std::string_view data) {
  const auto node = TakeIdField(data, '\x08');
  const auto cluster = TakeIdField(data, '\x10');
  if (!node || !cluster || !data.empty()) return std::nullopt;
  return EtcdMetadata{.node = *node, .cluster = *cluster};
}

const char* NameOf(RecordType type) {
  switch (type) {
    case RecordType::kMetadata:
      return "metadata";
    case RecordType::kEntry:
      return "entry";
    case RecordType::kState:
      return "state";
    case RecordType::kCrc:
      return "checksum";
    case RecordType::kSnapshot:
      return "snapshot";
  }
  return "";
}

std::string TextOf(const raft::HardState& state) {
  return fmt::format("commit {}, term {}, vote {:x}", state.commit, state.term,
                     state.vote);
}

std::string TextOf(const SegmentRecord& read) {
  const raft::wal::Record& record = read.record;
  if (const auto* entry = std::get_if<raft::Entry>(&read.content)) {
    const char* kind =
        entry->type == raft::EntryType::kNormal ? "" : ", membership change";
    return fmt::format("{} of term {}, {} bytes{}", entry->index, entry->term,
                       entry->data.size(), kind);
  }
  if (const auto* state = std::get_if<raft::HardState>(&read.content)) {
    return TextOf(*state);
  }
  if (const auto* end =
          std::get_if<raft::wal::SnapshotRecord>(&read.content)) {
    return fmt::format("up to entry {} of term {}{}", end->index, end->term,
                       end->conf_state ? TextOf(*end->conf_state) : "");
  }
  if (record.type == RecordType::kMetadata) {
    return TextOfMetadata(record.data.value_or(""));
  }
  std::string text = fmt::format("{:08x}", record.crc);
  if (record.number) text += fmt::format(", log {:016x}", *record.number);
  return text;
}

}  // namespace harness
