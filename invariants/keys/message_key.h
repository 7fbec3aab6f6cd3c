// Stable keys for the panics and errors that a violation quotes.
//
// The library reports these as plain text. message_keys.inc gives each of its
// messages a permanent key, and ci/checks/message_keys_test.py fails when that
// table and the sources differ.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace invariants {

struct KeyedMessage {
  std::string_view key;     // KEY/2 is a copy or a part of the message KEY.
  std::string_view format;  // As in the source. Empty: the key is retired.
};

std::span<const KeyedMessage> KeyedMessages();

// Returns the keys of all messages in `text` and the Raft message types that it
// names, sorted and joined by '+'. An error may quote other errors, so there
// can be several. If `text` contains no listed message (it comes from a mutant
// or from the standard library), returns "unlisted " and `text` with numbers
// and hashes replaced by '#'.
//
// harness/campaign/message_keys.py implements the same rule for stored text.
std::string KeyOfMessage(std::string_view text);

// Returns `text` with numbers and hashes replaced by '#'.
std::string WithoutNumbers(std::string_view text);

}  // namespace invariants
