#include "harness/backends/server/api/key_script.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "harness/backends/server/api/key_text.h"

namespace harness::server_sim {
namespace {

constexpr std::string_view kNoUtf8 = "\xff";
// Some are prefixes of others.
constexpr auto kNameEnds = std::to_array<std::string_view>(
    {"a", "a/b", "a b", "a?b#", "caf\xc3\xa9", "Az_09", "Z+%", "%41", "-.:;",
     "<[`{", "\xff"});
constexpr auto kValueEnds = std::to_array<std::string_view>(
    {"", "", " \"\\,%\n", "\x01\x1f\x7f", "\xc3\xa9", kNoUtf8});

std::string Field(std::string_view name, std::string_view value) {
  return fmt::format("\r\n{}: {}\r\n", name, value);
}

class KeyScript final : public Script {
 public:
  KeyScript(const Settings& settings, uint64_t number, uint64_t requests,
            StoreHashes& hashes)
      : settings_(settings),
        number_(number),
        prefix_(fmt::format("{}{}/", kScriptKeyPrefix, number)),
        requests_(requests),
        hashes_(hashes) {}

  std::optional<Exchange> Next(Random& random) override {
    if (requests_ == 0) return std::nullopt;
    --requests_;
    while (names_.size() < 3)
      names_.push_back(prefix_ +
                       std::string(kNameEnds[random.Below(kNameEnds.size())]));
    if (!due_.empty()) {
      Exchange exchange = std::move(due_.front());
      due_.pop_front();
      return exchange;
    }
    const uint64_t kind = random.Below(8);
    return kind < 4 ? Write(random) : kind < 7 ? Read(random) : List(random);
  }

 private:
  struct Pair {
    std::string name;
    std::string value;
  };
  struct Key {
    std::string name;
    std::string stored;
    std::string target;
    std::optional<std::string> value = std::nullopt;
  };

  bool compat() const { return settings_.compat != 0; }

  // `may_be_plain`: the target may be that of etcd's raftexample.
  Key DrawKey(bool may_be_plain, Random& random) const {
    const std::string& name = names_[random.Below(names_.size())];
    const std::string spelling =
        random.Below(2) == 0 ? Canonical(name) : DrawSpelling(name, random);
    if (!pairs_.empty() && random.Below(2) == 0) {
      const auto known = std::next(
          pairs_.begin(), static_cast<ptrdiff_t>(random.Below(pairs_.size())));
      return KeyFor(known->second.name, known->first, may_be_plain, random);
    }
    return KeyFor(name, spelling, may_be_plain, random);
  }

  Key KeyFor(const std::string& name, const std::string& spelling,
             bool may_be_plain, Random& random) const {
    const uint64_t route = random.Below(may_be_plain ? 4 : 3);
    const bool is_exact = route == 2 || (route == 3 && compat());
    Key key = {
        name,
        is_exact || pairs_.contains(spelling) ? spelling : Canonical(name),
        route == 3   ? spelling
        : route == 2 ? "/-/kv/?key=" + InQuery(spelling)
                     : "/-/kv" + spelling};
    if (const auto pair = pairs_.find(key.stored); pair != pairs_.end())
      key.value = pair->second.value;
    return key;
  }

  // The sizes lie around those at which tags, sessions and reads change.
  std::string DrawValue(Random& random) {
    constexpr auto kSizes = std::to_array<size_t>(
        {0, 1, 1, 1, 1, 1, 1, 1024, 1025, 2047, 2048, 2049, 17'000});
    size_t size = kSizes[random.Below(kSizes.size())];
    if (size == 0) return "";
    if (settings_.frame_bytes != 0) size = std::min<size_t>(size, 2049);
    std::string value = fmt::format(
        "v{}{}", requests_, kValueEnds[random.Below(kValueEnds.size())]);
    value.resize(std::max(size, value.size()), 'v');
    return value;
  }

  // The response must show the position of the last write, or a later one. A
  // stale read that does not is not judged.
  void AddLevel(Exchange& exchange, Random& random) {
    constexpr auto kLevels =
        std::to_array<std::string_view>({"", "linearizable", "stale", "lease"});
    std::string& target = exchange.request.target;
    const auto level = kLevels[random.Below(settings_.leases != 0 ? 4 : 3)];
    exchange.parts.push_back(Field("Cache-Control", "no-store"));
    exchange.on_passed = std::bind_front(&KeyScript::CheckPosition, this);
    if (level.empty() || !target.starts_with("/-/")) return;
    target +=
        fmt::format("{}level={}", target.contains('?') ? '&' : '?', level);
    if (level != "stale") return;
    exchange.applies = [this](const RawResponse& response) {
      return !response.Header("Raft-Index") ||
             response.Number("Raft-Index") >= std::max<uint64_t>(written_, 1);
    };
  }

  std::string CheckPosition(const RawResponse& response) {
    const raft::Index index = response.Number("Raft-Index");
    if (response.Number("Raft-Term") == 0) return "no Raft-Term";
    if (index < std::max<uint64_t>(written_, 1))
      return fmt::format("the Raft-Index {} after a write at {}", index,
                         written_);
    seen_ = index;
    return "";
  }

  Exchange Read(Random& random) {
    const Key key = DrawKey(/*may_be_plain=*/true, random);
    const bool is_head = random.Below(4) == 0;
    Exchange exchange = {{is_head ? "HEAD" : "GET", key.target}};
    for (const bool none : {true, false}) {
      if (random.Below(4) != 0) continue;
      const Condition condition = DrawCondition(none, key.value, random);
      exchange.request.fields += condition.fields;
      if (!condition.holds) exchange.status = none ? 304 : 412;
    }
    AddLevel(exchange, random);
    if (!key.value) {
      exchange.status = 404;
      return exchange;
    }
    exchange.parts.push_back(Field("ETag", TagOf(*key.value)));
    if (exchange.status != 200) return exchange;
    exchange.parts.insert(
        exchange.parts.end(),
        {Field("Content-Length", std::to_string(key.value->size())),
         Field("Content-Type", "application/octet-stream"),
         Field("X-Content-Type-Options", "nosniff")});
    exchange.body = is_head ? "" : *key.value;
    return exchange;
  }

  Exchange List(Random& random) {
    const Key key = DrawKey(/*may_be_plain=*/false, random);
    const std::string prefix =
        random.Below(2) == 0
            ? prefix_
            : key.name.substr(0, prefix_.size() + 1 + random.Below(3));
    const std::string after = random.Below(3) == 0 ? key.stored : "";
    const uint64_t limit = random.Below(4);
    Exchange exchange = {{"GET", "/-/kv/?prefix=" + InQuery(prefix.substr(1))}};
    if (!after.empty()) exchange.request.target += "&after=" + InQuery(after);
    if (limit != 0) exchange.request.target += fmt::format("&limit={}", limit);
    AddLevel(exchange, random);

    nlohmann::ordered_json list = {{"pairs", nlohmann::ordered_json::array()},
                                   {"more", false}};
    for (const auto& [stored, pair] : pairs_) {
      if (stored <= after || !pair.name.starts_with(prefix)) continue;
      if (limit != 0 && list["pairs"].size() == limit) {
        list["more"] = true;
      } else if (pair.value.contains(kNoUtf8)) {
        list["pairs"].push_back(
            {{"key", stored},
             {"value_percent_encoded", Canonical(pair.value)}});
      } else {
        list["pairs"].push_back({{"key", stored}, {"value", pair.value}});
      }
    }
    exchange.parts.push_back(Field("Content-Type", "application/json"));
    exchange.body = list.dump() + "\n";
    return exchange;
  }

  Exchange Write(Random& random) {
    const bool deletes = random.Below(compat() ? 16 : 4) == 0;
    const Key key = DrawKey(/*may_be_plain=*/!deletes, random);
    const std::string value = deletes ? "" : DrawValue(random);
    Exchange exchange = {
        .request = {deletes ? "DELETE" : "PUT", key.target, "", value},
        .status = deletes && !key.value ? 404U : 204U,
        .is_idempotent = false};
    for (const bool none : {false, true}) {
      if (random.Below(compat() ? 16 : 3) != 0) continue;
      const Condition condition = DrawCondition(none, key.value, random);
      exchange.request.fields += condition.fields;
      if (!condition.holds) exchange.status = 412;
    }
    const bool has_session = random.Below(compat() ? 16 : 2) == 0;
    if (has_session) AddSession(exchange);
    if (compat() && (deletes || !exchange.request.fields.empty() ||
                     value.contains(kNoUtf8)))
      return {.request = exchange.request, .status = 422};
    // The response to a repeated write has no tag.
    if (exchange.status == 412 && key.value && !has_session)
      exchange.parts.push_back(Field("ETag", TagOf(*key.value)));
    if (has_session) PlanRetry(exchange, random);

    const bool changes =
        exchange.status == 204 && (deletes || key.value != value);
    const bool hashes = changes && !has_session && random.Below(3) == 0;
    exchange.on_passed = [=, this](const RawResponse& response) {
      std::string wrong = CheckPosition(response);
      written_ = seen_;
      if (changes) pairs_[key.stored] = {key.name, value};
      if (changes && deletes) pairs_.erase(key.stored);
      if (hashes) PlanHashes(deletes ? -1 : key.value ? 0 : 1);
      return wrong;
    };
    return exchange;
  }

  // After an eviction, the outcome of a retry is unknown.
  void AddSession(Exchange& exchange) {
    constexpr uint64_t kFirstClient = uint64_t{1} << 40U;
    exchange.request.fields += fmt::format(
        "Client-Id: {}\r\nClient-Sequence: {}\r\nClient-Since: {}\r\n",
        kFirstClient + number_, ++sequence_, seen_);
    exchange.is_idempotent = settings_.sessions_kept == 0;
  }

  // A retry has the first result, and no effect. That of an earlier write has
  // an unknown outcome.
  void PlanRetry(const Exchange& write, Random& random) {
    const uint64_t kind = random.Below(4);
    if (kind == 0) due_.push_back(write);
    if (kind == 1 && last_in_session_)
      due_.push_back({.request = *last_in_session_, .status = 504});
    last_in_session_ = write.request;
  }

  // The last write has changed the number of keys by `added`.
  void PlanHashes(int added) {
    for (const raft::Index index : {written_ - 1, written_, written_}) {
      due_.push_back(
          {.request = {"GET", fmt::format("/-/hash?index={}", index)},
           .parts = {fmt::format(R"("index":{},"keys":)", index)},
           // A snapshot replaces the hashes before it.
           .applies =
               [](const RawResponse& came) { return came.status != 410; },
           .on_passed = std::bind_front(&KeyScript::CheckHash, this, index,
                                        written_, added)});
    }
  }

  std::string CheckHash(raft::Index index, raft::Index write, int added,
                        const RawResponse& response) {
    auto json = nlohmann::json::parse(response.body);
    json.erase("id");
    const std::string text = json.dump();
    const std::string& first = hashes_.try_emplace(index, text).first->second;
    if (first != text) return fmt::format("{} after {}", text, first);
    if (index != write || !hashes_.contains(write - 1)) return "";
    const auto before = nlohmann::json::parse(hashes_[write - 1]);
    if (json["hash"] != before["hash"] &&
        json["keys"] == before["keys"].get<int>() + added)
      return "";
    return fmt::format("{}, although a write has changed {} and added {} keys",
                       text, before.dump(), added);
  }

  const Settings& settings_;
  const uint64_t number_;
  const std::string prefix_;
  uint64_t requests_;  // That are left.
  StoreHashes& hashes_;
  std::vector<std::string> names_;
  std::map<std::string, Pair> pairs_;  // By stored key.
  std::deque<Exchange> due_;
  uint64_t sequence_ = 0;
  std::optional<PlainRequest> last_in_session_;
  raft::Index written_ = 0;  // The Raft-Index of the last write,
  raft::Index seen_ = 0;     // and of the last response.
};

}  // namespace

std::unique_ptr<Script> NewKeyScript(const Settings& settings, uint64_t number,
                                     uint64_t requests, StoreHashes& hashes) {
  return std::make_unique<KeyScript>(settings, number, requests, hashes);
}

}  // namespace harness::server_sim
