#include "harness/lin/calls/calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/flags/shell_word.h"
#include "harness/lin/calls/outcomes.h"
#include "harness/lin/formats/unicode.h"
#include "invariants/linearizability/model.h"

namespace harness {

Call CallLog::NewCall(size_t line) const {
  return {.id = static_cast<uint32_t>(calls.size()),
          .line = static_cast<uint32_t>(line),
          .file = static_cast<uint16_t>(files.size() - 1)};
}

uint16_t CallLog::FunctionOf(std::string_view name) {
  for (size_t i = 0; i < functions.size(); ++i) {
    if (functions[i] == name) return static_cast<uint16_t>(i);
  }
  // Nobody has so many; the last one stands for all others, which nobody knows.
  constexpr size_t kMost = 1000;
  if (functions.size() == kMost) return kMost - 1;
  functions.emplace_back(name);
  meanings.push_back(FindFunction(name));
  return static_cast<uint16_t>(functions.size() - 1);
}

std::optional<Function> CallLog::MeaningOf(std::string_view name) const {
  const auto known = std::ranges::find(functions, name);
  if (known == functions.end()) return FindFunction(name);
  return meanings[static_cast<size_t>(known - functions.begin())];
}

std::string_view CallLog::ResultMode(uint16_t function,
                                     const Rules& rules) const {
  std::string_view mode;
  // The entry for all functions comes first.
  for (const auto& [name, given] : rules.results) {
    if (name.empty() || FindFunction(name) == meanings[function]) mode = given;
  }
  return mode;
}

void CallLog::ListUnused(std::string_view name) {
  if (std::ranges::find(unused_fields, name) == unused_fields.end()) {
    unused_fields.emplace_back(name);
  }
}

void CallLog::Note(std::string note) {
  if (std::ranges::find(notes, note) == notes.end()) {
    notes.push_back(std::move(note));
  }
}

void CallLog::CountError(std::string_view message) {
  constexpr size_t kMessagesMax = 100;
  const std::string excerpt = Printable(message, 40);
  const bool is_new = excerpt != message || !errors.contains(excerpt);
  if (is_new && MayReportAbsence(message)) absence_errors.emplace(message);
  if (errors.size() < kMessagesMax || errors.contains(excerpt)) {
    ++errors[excerpt];
  }
}

void CallLog::Guess(std::string note) {
  if (guess.empty()) guess = note;
  Note(std::move(note));
}

bool CallLog::NameModel(std::string_view field, std::string_view value) {
  std::string name = Folded(value);
  std::erase(name, '"');
  if (name.ends_with("model")) name.erase(name.rfind("model"));
  if (name == "fifo" || name == "fifoqueue") name = "queue";
  mentions_queue |= name == "queue";
  if (!ListHas(" model modelname datatype ", Folded(field))) return false;
  for (const lin::Model& known : lin::Models()) {
    if (Folded(known.name) != name) continue;
    named_model = known.name;
    return true;
  }
  return false;
}

std::string CallLog::Spelling(lin::Value value) const {
  return SpellingOf(Datum::From(values, value), values);
}

std::unexpected<raft::Error> CallLog::BadCall(const Call& call,
                                              std::string_view reason) const {
  return BadLine(files[call.file], call.line, reason);
}

std::unexpected<raft::Error> CallLog::BadFile(std::string_view reason) const {
  return BadLine(files.empty() ? "" : files[0], 1, reason);
}

std::string OptionWith(std::string_view option, std::string_view word) {
  return fmt::format("{}{}{}", option, word.starts_with('-') ? '=' : ' ',
                     word.empty() ? "''" : ShellWord(word));
}

std::string UnknownFunctionText(std::string_view name) {
  return fmt::format(
      "unknown function '{}'; map it with {}, where NAME "
      "is read, write, delete, cas or another known function",
      Excerpt(name), OptionWith("--functions", Excerpt(name) + "=NAME"));
}

std::unexpected<raft::Error> BadLine(std::string_view path, size_t line,
                                     std::string_view reason) {
  return raft::Fail(
      raft::ErrorCode::kBadBytes,
      fmt::format("{}:{}: {}", path, line, Printable(reason, 600)));
}

}  // namespace harness
