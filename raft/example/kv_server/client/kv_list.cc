#include "raft/example/kv_server/client/kv_list.h"

#include <fmt/format.h>

#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "raft/example/kv_server/store/key_spelling.h"
#include "raft/example/kv_server/store/text.h"

namespace kv {
namespace {

using ListJson = nlohmann::ordered_json;

struct ListPage {
  std::vector<std::pair<std::string, std::string>> pairs;  // With stored keys.
  bool more = false;
};

std::string BytesInField(const ListJson& pair, const std::string& name) {
  if (pair.contains(name)) return pair.at(name);
  return DecodeSpelling(pair.at(name + "_percent_encoded").get<std::string>());
}

std::optional<ListPage> ParseListPage(const std::string& body) {
  try {
    const ListJson list = ListJson::parse(body);
    ListPage page{.pairs = {}, .more = list.at("more")};
    for (const ListJson& pair : list.at("pairs")) {
      page.pairs.emplace_back(BytesInField(pair, "key"),
                              BytesInField(pair, "value"));
    }
    if (page.more && page.pairs.empty()) return std::nullopt;
    return page;
  } catch (const ListJson::exception&) {
    return std::nullopt;
  }
}

// JSON holds only UTF-8.
void SetBytesField(ListJson& pair, const std::string& name,
                   const std::string& bytes) {
  if (IsUtf8(bytes)) {
    pair[name] = bytes;
  } else {
    pair[name + "_percent_encoded"] = PercentEncode(bytes);
  }
}

// `name` is the key as `kv get` takes it.
void PrintPair(const std::string& name, const std::string& stored_key,
               const std::string& value, bool json, bool first) {
  if (!json) {
    fmt::print("{}\t{}\n", name, IsUtf8(value) ? value : PercentEncode(value));
    return;
  }
  ListJson pair;
  SetBytesField(pair, "key", name);
  SetBytesField(pair, "stored_key", stored_key);
  SetBytesField(pair, "value", value);
  fmt::print("{}\n{}", first ? "{\"pairs\":[" : ",", pair.dump());
}

}  // namespace

std::string QueryEncode(std::string_view bytes) {
  std::string text;
  for (const char c : PercentEncode(bytes)) {
    text += c == '&' ? "%26" : c == '+' ? "%2B" : std::string(1, c);
  }
  return text;
}

raft::Result<raft::http::Response> PrintList(KvClient& client,
                                             const std::string& prefix,
                                             bool json) {
  const std::string spelled = QueryEncode(prefix);
  std::string after;
  size_t printed = 0;
  for (size_t pages = 1;; ++pages) {
    raft::http::Request request;
    request.target =
        fmt::format("/-/kv/?prefix={}&after={}", spelled, QueryEncode(after));
    auto response = client.Call(std::move(request));
    if (!response || response->status != 200) return response;
    const std::optional<ListPage> page = ParseListPage(response->body);
    if (!page) return raft::http::Refusal(502, "malformed list response");
    for (const auto& [key, value] : page->pairs) {
      const std::string name = DecodeSpelling(key).substr(key.empty() ? 0 : 1);
      PrintPair(name, key, value, json, printed++ == 0);
      after = key;
    }
    if (page->more) continue;
    if (json) {
      fmt::print("{}\n],\"pages\":{}}}\n", printed == 0 ? "{\"pairs\":[" : "",
                 pages);
    }
    if (pages > 1) {
      fmt::print(stderr,
                 "kv: the list was read in {} pages, which are not one "
                 "snapshot: concurrent writes may show in only some\n",
                 pages);
    }
    return response;
  }
}

}  // namespace kv
