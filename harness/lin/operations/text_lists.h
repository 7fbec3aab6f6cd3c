// TextLists: lists that are kept as texts, which an append makes longer.
#pragma once

#include <optional>
#include <string_view>

#include "harness/lin/calls/calls.h"

namespace harness {

class TextLists {
 public:
  // Finds out whether the calls have such lists, and how their texts are cut
  // into elements: as `[1, 2]` if all that was read looks so, as in tables;
  // else behind each character with which all pieces end, if there is one, else
  // behind every character. Then one text put behind another is cut where each
  // of them is.
  static TextLists Of(const CallLog& log);

  bool are_texts() const { return are_texts_; }
  // The list that a text is.
  lin::Value Cut(lin::Values& values, lin::Value text) const;

 private:
  bool are_texts_ = false;
  bool in_brackets_ = false;
  std::optional<char> cut_behind_;
};

}  // namespace harness
