#include "harness/lin/operations/text_lists.h"

#include <algorithm>
#include <string>

#include "harness/lin/formats/collections.h"

namespace harness {

TextLists TextLists::Of(const CallLog& log) {
  TextLists lists;
  bool differ = false;
  bool appends = false;
  bool all_in_brackets = log.notation == Notation::kTexts;
  for (const Call& call : log.calls) {
    const Function function = log.MeaningOf(call);
    if (function == Function::kRead) {
      if (lin::Values::IsList(call.result)) return {};
      if (!log.values.IsText(call.result)) continue;
      const std::string_view seen = log.values.NameOf(call.result);
      lists.in_brackets_ |= seen.starts_with('[') && seen.ends_with(']');
      all_in_brackets &= seen.empty() || seen.starts_with('[');
      continue;
    }
    if (function != Function::kAppend && function != Function::kWrite) continue;
    const lin::Value piece = call.argument;
    if (piece == lin::kNil || piece == lin::kUnseen) continue;
    if (!log.values.IsText(piece)) return {};
    appends |= function == Function::kAppend;
    const std::string_view text = log.values.NameOf(piece);
    if (text.empty()) continue;
    if (!lists.cut_behind_) lists.cut_behind_ = text.back();
    differ |= *lists.cut_behind_ != text.back();
  }
  if (differ) lists.cut_behind_.reset();
  lists.in_brackets_ &= all_in_brackets;
  lists.are_texts_ = appends;
  return lists;
}

lin::Value TextLists::Cut(lin::Values& values, lin::Value text) const {
  if (in_brackets_) return ListInText(values, text);
  // The table may grow, but names never move.
  std::string_view rest = values.NameOf(text);
  lin::Value list = lin::kNil;
  while (!rest.empty()) {
    size_t length = 1;
    if (cut_behind_) {
      length = std::min(rest.find(*cut_behind_), rest.size() - 1) + 1;
    }
    list = values.Append(list, values.Name(rest.substr(0, length)));
    rest.remove_prefix(length);
  }
  return list;
}

}  // namespace harness
