#include "harness/backends/server/checks/key_lists.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "harness/backends/server/api/key_script.h"

namespace harness::server_sim {
namespace {

// A page may end early once it has so many bytes.
constexpr uint64_t kPageBytes = 1 << 20;
constexpr uint64_t kDefaultLimit = 1000;

std::string StoredKey(uint64_t key) { return fmt::format("/{}", key); }

bool IsSelected(const Call& call, std::string_view key) {
  if (call.range == Call::Range::kAll) return true;
  return call.range == Call::Range::kPrefix
             ? key.starts_with(StoredKey(call.key))
             : key > StoredKey(call.key);
}

struct Page {
  std::map<std::string, std::string> pairs;
  StoreSize size;
  bool more = false;
};

// Returns what is wrong with the form of `json`; empty if nothing is.
std::string_view Parse(const Call& call, std::string_view json, Page& page) {
  const auto list = nlohmann::json::parse(json, nullptr, false);
  if (!list.contains("pairs") || !list.contains("more"))
    return "lacks `pairs` or `more`";
  page.more = list["more"].get<bool>();
  for (const nlohmann::json& pair : list["pairs"]) {
    const std::string key = pair.value("key", "");
    if (!IsSelected(call, key)) return "has a key that was not requested";
    if (!page.pairs.empty() && key <= page.pairs.rbegin()->first)
      return "is not sorted";
    page.size.bytes +=
        key.size() + (page.pairs[key] = pair.value("value", "")).size();
  }
  page.size.keys = page.pairs.size();
  const uint64_t limit = call.limit != 0 ? call.limit : kDefaultLimit;
  if (page.size.keys > limit) return "exceeds its limit";
  if (page.more && page.size.keys < limit && page.size.bytes < kPageBytes)
    return "ends early";
  return "";
}

}  // namespace

std::string KeyLists::TargetOf(const Call& call) {
  std::string target = "/-/kv/?prefix=";
  if (call.range == Call::Range::kPrefix) target += std::to_string(call.key);
  if (call.range == Call::Range::kAfter)
    target += fmt::format("&after=%2F{}", call.key);
  if (call.limit != 0) target += fmt::format("&limit={}", call.limit);
  return target;
}

KeyLists::Reads KeyLists::Begin(const Call& call) {
  Reads reads;
  for (uint64_t key = 0; key <= kConditionalKey; ++key) {
    if (IsSelected(call, StoredKey(key)))
      reads[key] = history_.Begin({Call::Kind::kGet, call.at, key});
  }
  return reads;
}

void KeyLists::Check(const Call& call, const Reads& reads, raft::Index index,
                     std::string_view json) {
  Page page;
  if (const std::string_view wrong = Parse(call, json, page); !wrong.empty()) {
    return run_.events.Violate(kResponsesAreValid, "list",
                               "the response of member {} to GET {} {}",
                               call.at, TargetOf(call), wrong);
  }
  bool has_scripts_pairs = false;
  for (const auto& [key, value] : page.pairs) {
    // A script checks its own pairs, whose sizes the page may not show.
    has_scripts_pairs |= key.starts_with(kScriptKeyPrefix);
    if (key.starts_with(kScriptKeyPrefix)) continue;
    const std::optional<uint64_t> written = history_.KeyOf(value);
    if (written && StoredKey(*written) == key) continue;
    return run_.events.Violate(
        kResponsesAreValid, "listed_value",
        "member {} lists the key {} with a value that no client has put there",
        call.at, key);
  }
  for (const auto& [key, operation] : reads) {
    const std::string stored = StoredKey(key);
    if (page.more && stored > page.pairs.rbegin()->first) continue;
    const auto pair = page.pairs.find(stored);
    const bool is_listed = pair != page.pairs.end();
    history_.OnEnded(operation, call.at, is_listed ? 200 : 404);
    history_.OnServed(operation, is_listed ? 200 : 404,
                      is_listed ? pair->second : "");
  }
  if (call.range == Call::Range::kAll && !page.more && !has_scripts_pairs)
    sizes_[index] = page.size;
}

std::optional<StoreSize> KeyLists::SizeAt(raft::Index index) const {
  const auto found = sizes_.find(index);
  return found == sizes_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace harness::server_sim
