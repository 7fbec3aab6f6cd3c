#include "raft/example/kv_server/store/key_lookup.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "raft/example/kv_server/store/key_spelling.h"

namespace kv {
namespace {

// A list ends with the pair that brings it to so many.
constexpr size_t kListedBytes = 1 << 20;

bool HasKeyWithPrefix(const Store& store, std::string_view prefix) {
  bool found = false;
  store.ForEachWith(prefix, [&](const std::string&, const raft::Payload&) {
    found = true;
    return false;
  });
  return found;
}

std::set<std::string> SpellingsOfByte(char byte) {
  const std::string upper = fmt::format("%{:02X}", static_cast<uint8_t>(byte));
  const std::string lower = fmt::format("%{:02x}", static_cast<uint8_t>(byte));
  return {std::string(1, byte), upper, lower, upper.substr(0, 2) + lower[2],
          lower.substr(0, 2) + upper[2]};
}

// Returns the spellings of `name` that stored keys start with. The work depends
// on their number, not on the size of the store.
std::vector<std::string> StoredPrefixes(const Store& store,
                                        std::string_view name) {
  std::vector<std::string> prefixes = {""};
  for (size_t at = 0; at < name.size() && !prefixes.empty(); ++at) {
    const std::set<std::string> spellings = SpellingsOfByte(name[at]);
    for (const std::string& prefix : std::exchange(prefixes, {})) {
      for (const std::string& spelling : spellings) {
        std::string longer = prefix + spelling;
        if (HasKeyWithPrefix(store, longer)) {
          prefixes.push_back(std::move(longer));
        }
      }
    }
  }
  return prefixes;
}

// Calls `each` in order with the pairs from the key `first` on that match the
// spelled `prefix`, until it returns false.
template <typename Each>
void ForEachMatch(const Store& store, const std::string& prefix,
                  std::string_view first, const Each& each) {
  const std::string name = DecodeSpelling(prefix);
  std::vector<std::string> ranges = StoredPrefixes(store, name);
  std::ranges::sort(ranges);
  const std::string* enclosing = nullptr;
  bool goes_on = true;
  for (const std::string& range : ranges) {
    if (enclosing != nullptr && range.starts_with(*enclosing)) continue;
    enclosing = &range;
    store.ForEachWith(
        range,
        [&](const std::string& key, const raft::Payload& value) {
          if (DecodeSpelling(key).starts_with(name)) goes_on = each(key, value);
          return goes_on;
        },
        first);
    if (!goes_on) return;
  }
}

bool Exceeds(size_t bytes, const Question& question) {
  return question.bytes_max != 0 && bytes > question.bytes_max;
}

std::string ListPairs(const Store& store, const Question& question) {
  Pairs found;
  size_t count = 0;
  size_t listed_bytes = 0;
  ForEachMatch(store, question.text, question.after,
               [&](const std::string& key, const raft::Payload& value) {
                 if (!question.after.empty() && key <= question.after) {
                   return true;
                 }
                 found.more =
                     count++ == question.limit || listed_bytes >= kListedBytes;
                 if (found.more) return false;
                 listed_bytes += key.size() + value.size();
                 if (!Exceeds(listed_bytes, question)) {
                   found.pairs.emplace_back(key, value.view());
                 }
                 return true;
               });
  return Exceeds(listed_bytes, question) ? EncodeTooLong(listed_bytes)
                                         : EncodePairs(found);
}

}  // namespace

std::string ResolveKey(const Store& store, std::string_view spelling) {
  return store.Get(spelling) ? std::string(spelling)
                             : CanonicalSpelling(spelling);
}

std::string QueryKeys(const Store& store, const Question& question) {
  if (question.kind == Question::Kind::kPairs) {
    return ListPairs(store, question);
  }
  const std::string key =
      question.resolves ? ResolveKey(store, question.text) : question.text;
  const std::optional<raft::Payload> value = store.Get(key);
  if (value && Exceeds(value->size(), question)) {
    return EncodeTooLong(value->size());
  }
  if (question.kind == Question::Kind::kValue || !value) {
    return EncodeValue(value);
  }
  return EncodeValue(raft::Payload(key));
}

}  // namespace kv
