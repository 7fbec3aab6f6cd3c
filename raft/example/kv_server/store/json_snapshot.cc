#include "raft/example/kv_server/store/json_snapshot.h"

#include <cstdint>
#include <istream>
#include <nlohmann/json.hpp>
#include <optional>
#include <streambuf>
#include <string>
#include <utility>

#include "raft/base/payload.h"
#include "raft/describe/quote.h"
#include "raft/example/kv_server/store/snapshot_input.h"
#include "raft/example/kv_server/store/text.h"

namespace kv {
namespace {

using Json = nlohmann::json;

void AppendJson(std::string& bytes, std::string_view text) {
  bytes += Json(text).dump();
}

// Puts each pair of the outermost object into a store as soon as it is read. A
// document of all of them would hold the values a second time.
class PairReader : public nlohmann::json_sax<Json> {
 public:
  explicit PairReader(Store& store) : store_(store) {}

  // False if the outermost value was none.
  bool found_object() const { return found_object_; }
  // The first key with something else than a text.
  const std::optional<std::string>& bad_key() const { return bad_key_; }

  bool key(string_t& key) override {
    if (depth_ == 1) key_ = std::move(key);
    return true;
  }
  bool string(string_t& text) override {
    if (depth_ != 1) return true;
    store_.Apply({.key = key_, .value = std::move(text)});
    return true;
  }
  bool null() override { return NoText(); }
  bool boolean(bool) override { return NoText(); }
  bool number_integer(number_integer_t) override { return NoText(); }
  bool number_unsigned(number_unsigned_t) override { return NoText(); }
  bool number_float(number_float_t, const string_t&) override {
    return NoText();
  }
  bool binary(binary_t&) override { return NoText(); }
  bool start_object(size_t) override {
    found_object_ |= depth_ == 0;
    return Begin();
  }
  bool start_array(size_t) override { return Begin(); }
  bool end_object() override { return End(); }
  bool end_array() override { return End(); }
  bool parse_error(size_t, const std::string&,
                   const nlohmann::detail::exception&) override {
    return false;
  }

 private:
  bool NoText() {
    if (depth_ == 1 && !bad_key_) bad_key_ = key_;
    return true;
  }
  bool Begin() {
    NoText();
    ++depth_;
    return true;
  }
  bool End() {
    --depth_;
    return true;
  }

  Store& store_;
  uint64_t depth_ = 0;  // How many objects and arrays are open.
  bool found_object_ = false;
  std::string key_;  // In the outermost object, the last that was read.
  std::optional<std::string> bad_key_;
};

class SourceBuffer : public std::streambuf {
 public:
  explicit SourceBuffer(Source& source) : source_(source) {}

 protected:
  int_type underflow() override {
    const std::string_view piece = source_.Extend({}, 1);
    if (piece.empty()) return traits_type::eof();
    // A stream buffer never writes to its input area.
    char* const begin = const_cast<char*>(piece.data());
    setg(begin, begin, begin + piece.size());
    return traits_type::to_int_type(*begin);
  }

 private:
  Source& source_;
};

}  // namespace

raft::Result<void> WriteJson(const Store& store, const Sink& put) {
  std::string piece;
  const std::string* bad = nullptr;
  put("{");
  store.ForEachWith("",
                    [&](const std::string& key, const raft::Payload& value) {
                      if (!IsUtf8(key) || !IsUtf8(value.view())) {
                        bad = &key;
                        return false;
                      }
                      AppendJson(piece, key);
                      piece += ':';
                      AppendJson(piece, value.view());
                      put(piece);
                      piece = ",";
                      return true;
                    });
  put("}");
  if (bad == nullptr) return {};
  return raft::Fail(
      raft::ErrorCode::kBadBytes,
      "cannot create a snapshot: the key " + raft::Quote(*bad) +
          " or its value is not UTF-8, so raftexample would corrupt it");
}

raft::Result<Store> ReadJson(std::string_view text, size_t clients_kept) {
  SnapshotInput input(text);
  return ReadJson(input, clients_kept);
}

raft::Result<Store> ReadJson(Source& text, size_t clients_kept) {
  SourceBuffer buffer(text);
  std::istream stream(&buffer);
  Store store(clients_kept, SessionValues::kDropped);
  PairReader reader(store);
  if (!Json::sax_parse(stream, &reader) || !reader.found_object()) {
    return raft::Fail(raft::ErrorCode::kBadBytes,
                      "unrecognized snapshot format: expected a kv_server "
                      "snapshot or a JSON object");
  }
  if (reader.bad_key()) {
    return raft::Fail(raft::ErrorCode::kBadBytes,
                      "the snapshot has a non-string value for the key " +
                          raft::Quote(*reader.bad_key()));
  }
  return store;
}

}  // namespace kv
