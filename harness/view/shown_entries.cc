#include "harness/view/shown_entries.h"

#include <fmt/format.h>

#include <utility>

#include "raft/describe/describe.h"

namespace harness {
namespace {

constexpr size_t kShownMost = 32;  // Characters of a value.

// Spells out etcd's notation: `v1 r2` is `add voter 1, remove node 2`.
std::string ChangeWords(std::string_view changes) {
  std::string text;
  for (size_t i = 0; i < changes.size(); ++i) {
    const char c = changes[i];
    const bool starts_word = i == 0 || changes[i - 1] == ' ';
    const bool has_id = i + 1 < changes.size() && changes[i + 1] >= '0' &&
                        changes[i + 1] <= '9';
    const size_t kind = std::string_view("vlru").find(c);
    if (starts_word && has_id && kind != std::string_view::npos) {
      constexpr std::string_view kVerbWords[] = {
          "add voter ", "add learner ", "remove node ", "update node "};
      text += kVerbWords[kind];
    } else {
      text += c == ' ' ? std::string(", ") : std::string(1, c);
    }
  }
  return text;
}

std::string TextOf(const raft::Entry& entry) {
  if (entry.type != raft::EntryType::kNormal) {
    // `1/2 EntryConfChangeV2 v1`: what comes after the type.
    std::string text = raft::DescribeEntry(entry);
    const size_t first = text.find(' ');
    const size_t second =
        first == std::string::npos ? first : text.find(' ', first + 1);
    return second == std::string::npos || second + 1 == text.size()
               ? "leave the joint configuration"
               : ChangeWords(text.substr(second + 1));
  }
  if (entry.data.empty()) return "empty";
  const auto command = kv::Decode(entry.data.view());
  if (!command) return raft::Quote(entry.data.view());
  return fmt::format("{}, request {} of client {}", DescribeCommand(*command),
                     command->sequence, command->client);
}

// A long value is shown by its beginning.
std::string Short(std::string_view value) {
  if (value.size() <= kShownMost) return std::string(value);
  return fmt::format("{}... ({} bytes)", value.substr(0, kShownMost),
                     value.size());
}

std::string OrNothing(std::string_view value) {
  return value.empty() ? "absent" : Short(value);
}

}  // namespace

std::string DescribeCommand(const kv::Command& command) {
  switch (command.kind) {
    case kv::Command::Kind::kPut:
      return fmt::format("put {}={}", command.key, Short(command.value));
    case kv::Command::Kind::kDelete:
      return fmt::format("delete {}", command.key);
    case kv::Command::Kind::kCompareAndSet:
      return fmt::format("set {}={} if it is {}", command.key,
                         Short(command.value), OrNothing(command.expected));
    case kv::Command::Kind::kGet:
      return fmt::format("read {}", command.key);
    case kv::Command::Kind::kCreate:
      return fmt::format("create {}={}", command.key, Short(command.value));
    case kv::Command::Kind::kReplace:
      return fmt::format("replace {}={} if it is {}", command.key,
                         Short(command.value), Short(command.expected));
    case kv::Command::Kind::kDeleteEqual:
      return fmt::format("delete {} if it is {}", command.key,
                         Short(command.expected));
  }
  return "unknown command";
}

std::string DescribeOutcome(const kv::Command& command,
                            const kv::Outcome& outcome) {
  if (outcome.stale) return "superseded by a later request";
  const std::string value = OrNothing(outcome.value.view());
  switch (command.kind) {
    case kv::Command::Kind::kGet:
      return value;
    case kv::Command::Kind::kCompareAndSet:
      if (!outcome.ok) return fmt::format("failed, the value is {}", value);
      break;
    default:
      break;
  }
  return fmt::format("ok, the value was {}", value);
}

std::optional<size_t> ShownEntries::Find(raft::EntryId id) const {
  const auto found = positions_.lower_bound({id.index, id.term, {}, ""});
  if (found == positions_.end() || pool_[found->second].index != id.index ||
      pool_[found->second].term != id.term) {
    return std::nullopt;
  }
  return found->second;
}

size_t ShownEntries::PositionOf(const raft::Entry& entry) {
  Key key(entry.index, entry.term, entry.type, entry.data.view());
  const auto [place, is_new] =
      positions_.try_emplace(std::move(key), pool_.size());
  if (!is_new) return place->second;
  pool_.push_back({entry.index, entry.term,
                   as_text_ && !entry.data.empty()
                       ? std::string(entry.data.view())
                       : TextOf(entry)});
  return place->second;
}

}  // namespace harness
