#include "invariants/keys/message_key.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

namespace invariants {
namespace {

// The message with `first` as its first argument and `rest` as the others.
std::string Filled(std::string_view format, std::string_view first,
                   std::string_view rest = "17") {
  std::string text;
  for (size_t open = format.find('{'); open != std::string_view::npos;
       open = format.find('{')) {
    text.append(format.substr(0, open)).append(first);
    format.remove_prefix(format.find('}', open) + 1);
    first = rest;
  }
  return text.append(format);
}

std::string_view FormatOf(std::string_view key) {
  const auto messages = KeyedMessages();
  const auto found = std::ranges::find(messages, key, &KeyedMessage::key);
  EXPECT_NE(found, messages.end()) << key;
  return found == messages.end() ? "" : found->format;
}

TEST(KeyOfMessage, RecognizesEveryListedMessageWithAnyNumbers) {
  for (const auto& [key, format] : KeyedMessages()) {
    if (format.empty() || key.contains("_fuzz-")) continue;
    for (const std::string_view number : {"7", "c0ffee1"}) {
      const std::string found = KeyOfMessage(Filled(format, number, number));
      // A message type in the fixed text sorts before the key.
      const size_t skipped = found.starts_with("Msg") ? found.find('+') + 1 : 0;
      EXPECT_EQ(found.substr(skipped), key.substr(0, key.find('/'))) << format;
    }
  }
}

TEST(KeyOfMessage, NamesEachMessageOfANestedError) {
  const std::string inner = Filled(FormatOf("raft_log-7"), "5");
  EXPECT_EQ(KeyOfMessage(Filled(FormatOf("file_disk-1"), inner)),
            "file_disk-1+raft_log-7");
}

TEST(KeyOfMessage, DistinguishesMessageTypes) {
  EXPECT_EQ(KeyOfMessage(Filled(FormatOf("possibility-12"), "MsgApp")),
            "MsgApp+possibility-12");
  EXPECT_EQ(KeyOfMessage(Filled(FormatOf("possibility-12"), "MsgSnap")),
            "MsgSnap+possibility-12");
}

TEST(KeyOfMessage, MasksNumbersAndHashesOfUnlistedText) {
  EXPECT_EQ(KeyOfMessage("954bb8416c7cbf57, c01, and fade"),
            "unlisted #, #, and fade");
  EXPECT_EQ(KeyOfMessage("v1.2 of k0 at 3rd, not deadbeef"),
            "unlisted v#.# of k# at #rd, not deadbeef");
}

}  // namespace
}  // namespace invariants
