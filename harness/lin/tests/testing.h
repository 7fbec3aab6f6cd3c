// What the tests of readers ask.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>

#include "harness/lin/read_history.h"
#include "invariants/linearizability/model.h"

namespace harness {

// `process 0 write 3`, with what it saw behind an arrow, and `?` if nobody
// knows how it ended, `!` if it failed.
inline std::string Described(const lin::History& history,
                             const lin::Operation& operation) {
  const auto text = [&](lin::Value value) {
    return history.values.Text(value);
  };
  std::string words;
  const std::string& key = history.keys[operation.key];
  if (!key.empty()) words += key + ": ";
  words += lin::NameOf(operation.verb);
  if (operation.verb == lin::Verb::kCompareAndSet) {
    words += " " + text(operation.expected);
  }
  if (operation.argument != lin::kNil || operation.verb == lin::Verb::kWrite ||
      operation.verb == lin::Verb::kCompareAndSet) {
    words += " " + text(operation.argument);
  }
  if (operation.result != lin::kUnseen) {
    words += " -> " + text(operation.result);
  }
  if (operation.status == lin::Status::kUnknown) words += " ?";
  if (operation.status == lin::Status::kFailed) words += " !";
  return words;
}

// The model and the operations of a text, or what is wrong with it.
inline std::string Told(std::string_view text, const Rules& rules = {}) {
  const auto loaded = ParseHistory("f", text, rules);
  if (!loaded) return std::string(loaded.error().Text());
  std::string told = loaded->model;
  for (const lin::Operation& operation : loaded->history.operations) {
    told += "; " + Described(loaded->history, operation);
  }
  return told;
}

}  // namespace harness
