#include "raft/example/kv_server/store/json_snapshot.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/example/kv/store.h"

namespace kv {
namespace {

std::string Why(std::string_view text) {
  const auto store = ReadJson(text, 9);
  return store ? "accepted" : std::string(store.error().detail);
}

TEST(JsonSnapshot, IsReadAsItWasWritten) {
  Store store(9);
  for (const std::string key : {"", "a", "\"{}\\", "\xc3\xa4"}) {
    store.Apply({.key = key, .value = "of " + key});
  }
  std::string text;
  ASSERT_TRUE(WriteJson(store, [&](std::string_view piece) { text += piece; }));
  EXPECT_EQ(ReadJson(text, 9), store);
  EXPECT_EQ(ReadJson("{}", 9), Store(9));
}

TEST(JsonSnapshot, IsAnObjectOfTexts) {
  for (const char* const text :
       {"", "7", "\"a\"", "[\"a\"]", "[{\"a\":\"b\"}]", "{\"a\":\"b\"",
        "{\"a\":7,", "{\"a\":\"b\"}{}"}) {
    EXPECT_EQ(Why(text),
              "unrecognized snapshot format: expected a kv_server snapshot or "
              "a JSON object")
        << text;
  }
  for (const char* const value :
       {"7", "-7", "0.5", "null", "true", "[\"b\"]", "{\"x\":\"y\"}"}) {
    const std::string text =
        R"({"a":"b","c":)" + std::string(value) + R"(,"d":"e"})";
    EXPECT_EQ(Why(text),
              "the snapshot has a non-string value for the key \"c\"")
        << text;
  }
}

}  // namespace
}  // namespace kv
