#include "raft/example/kv_server/store/conditions.h"

#include <algorithm>
#include <utility>

#include "raft/example/kv_server/store/text.h"

namespace kv {
namespace {

// `opaque` is a tag without its quotes.
bool AddOpaqueTag(std::string_view opaque, TagList& tags) {
  if (opaque.starts_with(kDigestPrefix)) {
    tags.digests.emplace_back(opaque.substr(kDigestPrefix.size()));
    return true;
  }
  std::optional<std::string> value = PercentDecode(opaque);
  if (!value) return false;
  tags.values.push_back(*std::move(value));
  return true;
}

void SkipAnyOf(std::string_view bytes, std::string_view& text) {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(bytes)));
}

// A tag may contain commas.
std::optional<TagList> ParseQuotedTags(std::string_view rest, bool weak) {
  TagList tags;
  SkipAnyOf(", \t", rest);
  if (rest.empty()) return std::nullopt;
  for (; !rest.empty(); SkipAnyOf(", \t", rest)) {
    const bool is_weak = rest.starts_with("W/");
    rest.remove_prefix(is_weak ? 2 : 0);
    const size_t end = rest.find('"', 1);
    if (!rest.starts_with('"') || end == std::string_view::npos ||
        ((weak || !is_weak) && !AddOpaqueTag(rest.substr(1, end - 1), tags))) {
      return std::nullopt;
    }
    rest.remove_prefix(end + 1);
    SkipAnyOf(" \t", rest);
    if (!rest.empty() && !rest.starts_with(',')) return std::nullopt;
  }
  return tags;
}

}  // namespace

std::optional<TagList> ParseTagList(std::string_view field, bool weak) {
  if (field == "*") return TagList{.any = true};
  return ParseQuotedTags(field, weak);
}

bool Matches(const TagList& tags, std::string_view value, Digest digest) {
  const auto has = [](const auto& list, std::string_view wanted) {
    return std::ranges::find(list, wanted) != list.end();
  };
  return tags.any || has(tags.values, value) ||
         (!tags.digests.empty() && has(tags.digests, digest(value)));
}

bool ConditionsHold(const Conditions& conditions,
                    std::optional<std::string_view> value, Digest digest) {
  if (conditions.if_match &&
      !(value && Matches(*conditions.if_match, *value, digest))) {
    return false;
  }
  return !(conditions.if_none_match && value &&
           Matches(*conditions.if_none_match, *value, digest));
}

}  // namespace kv
