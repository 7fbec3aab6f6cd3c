#include "harness/lin/formats/record_stream.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "harness/lin/calls/field_roles.h"
#include "harness/lin/formats/csv_records.h"
#include "harness/lin/formats/edn_records.h"
#include "harness/lin/formats/json_records.h"
#include "harness/lin/formats/log_records.h"

namespace harness {
namespace {

constexpr std::string_view kWhitespace = " \t\r\n";
constexpr size_t kNotFound = std::string_view::npos;

// Whether a map that begins with a text is an object: a name of EDN has no
// colon behind it, or one that belongs to a keyword.
bool IsObject(std::string_view map) {
  size_t at = map.find('"') + 1;
  while (at < map.size() && map[at] != '"') at += map[at] == '\\' ? 2 : 1;
  at = map.find_first_not_of(kWhitespace, at + 1);
  if (at == kNotFound) return true;  // Either is cut short.
  if (map[at] != ':') return false;
  const std::string_view value = map.substr(at + 1);
  return value.empty() || value[0] < 'a' || value[0] > 'z' ||
         value.starts_with("true") || value.starts_with("false") ||
         value.starts_with("null");
}

std::string_view AfterWhitespace(std::string_view text) {
  return text.substr(
      std::min(text.find_first_not_of(kWhitespace), text.size()));
}

// Skips lines that start with `//`, or with a `#` that starts no EDN value.
std::string_view AfterComments(std::string_view text) {
  while (true) {
    text = AfterWhitespace(text);
    const std::string_view line = text.substr(0, text.find('\n'));
    const bool is_comment = line.starts_with("//") || line.starts_with("# ") ||
                            (line.starts_with('#') && !line.starts_with("#_") &&
                             line.find_first_of("{[(") == kNotFound);
    if (!is_comment) return text;
    text.remove_prefix(line.size());
  }
}

enum class Syntax : uint8_t { kJson, kEdn, kPython, kOther };

Syntax SyntaxOf(std::string_view text) {
  const size_t inner = text.find_first_not_of(" \t\r\n[");
  if (inner == kNotFound || text[inner] == ']') return Syntax::kJson;
  if (text[inner] == '{') {
    const std::string_view name = AfterWhitespace(text.substr(inner + 1));
    if (name.starts_with('\'')) return Syntax::kPython;
    return name.starts_with('}') || (name.starts_with('"') && IsObject(name))
               ? Syntax::kJson
               : Syntax::kEdn;
  }
  if (std::string_view(";(#^").contains(text[inner])) return Syntax::kEdn;
  // An event may be a vector, and a log may begin with `[main] INFO`.
  if (!text.starts_with('[')) return Syntax::kOther;
  const std::string_view first = text.substr(0, text.find(']'));
  if (first.contains(" :") || first.contains("\t:") || first.contains(",:"))
    return Syntax::kEdn;
  return first.contains(',') && first.contains('"') ? Syntax::kJson
                                                    : Syntax::kOther;
}

// The number of line ends in `text` before its part `rest`.
size_t CountLines(std::string_view text, std::string_view rest) {
  return static_cast<size_t>(std::count(text.begin(), rest.begin(), '\n'));
}

}  // namespace

std::unexpected<raft::Error> RecordStream::Refuse(size_t line,
                                                  std::string_view why) const {
  return BadLine(log_.files.back(), line, why);
}

std::unexpected<raft::Error> RecordStream::TooLong() const {
  return Refuse(records_ ? records_->restart_line() : 1,
                fmt::format("no record ends within {} bytes; raise --max-line "
                            "if a record is that long",
                            rules_.limits.record_bytes));
}

raft::Result<void> RecordStream::Grow(const char* keep) {
  const std::string_view text = source_.text();
  const auto kept = static_cast<uint64_t>(text.data() + text.size() - keep);
  if (kept > rules_.limits.record_bytes + kParserLookaheadBytes) {
    return TooLong();
  }
  return source_.Extend(keep);
}

bool RecordStream::NamesAnOperation(
    const std::vector<std::string>& names) const {
  std::set<Role> roles;
  for (const std::string& name : names) {
    roles.insert(DescribeField(name, rules_).role);
  }
  roles.erase(Role::kNone);
  roles.erase(Role::kId);
  return roles.size() >= 3;
}

raft::Result<void> RecordStream::Open() {
  while (true) {
    const char* const start = std::to_address(source_.text().begin());
    if (auto grown = Grow(start); !grown) return grown;
    const auto detected = Detect();
    if (!detected) return std::unexpected(detected.error());
    if (*detected) return {};
  }
}

// Returns false if it needs more text.
raft::Result<bool> RecordStream::Detect() {
  const std::string_view all = source_.text();
  const std::string_view text = AfterComments(all);
  if (text.size() < kParserLookaheadBytes && !source_.at_end()) return false;
  const Syntax syntax = SyntaxOf(text);
  const bool is_bracketed = text.find_first_of("[{(") == 0;
  const bool has_edn_comment = text.starts_with(';') && text.contains("{:");
  if (!is_bracketed && !has_edn_comment && OpenTable(all, 0)) {
    return true;
  }
  if (syntax == Syntax::kPython) {
    return Refuse(1 + CountLines(all, text),
                  "strings in single quotes are not JSON; in Python, write "
                  "the records with json.dumps");
  }
  constexpr size_t kTitleLinesMax = 20;
  if (syntax != Syntax::kOther) {
    if (text.starts_with(';') && !has_edn_comment &&
        OpenTable(all, kTitleLinesMax)) {
      return true;
    }
    return OpenBracketed(text, syntax == Syntax::kEdn,
                         {.first_line = 1 + CountLines(all, text),
                          .depth_max = rules_.limits.depth});
  }
  if (LooksLikeALog(all)) {
    log_.notation = Notation::kEdn;
    records_ =
        std::make_unique<LogRecords>(all, log_.values, rules_.limits.depth);
    return true;
  }
  if (OpenTable(all, kTitleLinesMax)) return true;
  return Refuse(1,
                "unrecognized format: expected JSON, EDN, a Jepsen log or CSV "
                "with a header (use --fields for other column names)");
}

bool RecordStream::OpenTable(std::string_view text, size_t title_lines) {
  auto table = CsvRecords::Open(text, title_lines,
                                [&](const std::vector<std::string>& names) {
                                  return NamesAnOperation(names);
                                });
  if (table == nullptr) return false;
  log_.notation = Notation::kTexts;
  records_ = std::move(table);
  return true;
}

raft::Result<bool> RecordStream::OpenBracketed(std::string_view text,
                                               bool is_edn,
                                               RecordOptions options) {
  log_.notation = is_edn ? Notation::kEdn : Notation::kJson;
  if (text.starts_with('{')) {
    const WrapperMembers outer = ScanMembers(text.substr(1), is_edn);
    std::vector<std::string> names;
    names.reserve(outer.members.size());
    for (const WrapperMember& member : outer.members)
      names.push_back(member.name);
    const auto list =
        std::ranges::find_if(outer.members, [&](const WrapperMember& m) {
          return NamesAnOperation(m.element_names) && !rules_.Ignores(m.name);
        });
    const bool is_record =
        NamesAnOperation(names) &&
        std::ranges::any_of(names, [&](const std::string& name) {
          const Role role = DescribeField(name, rules_).role;
          return role == Role::kFunction || role == Role::kValue;
        });
    if (!is_record && list != outer.members.end()) {
      for (auto other = outer.members.begin(); other != list; ++other) {
        ReadMember(*other);
      }
      const std::string_view inner = text.substr(1 + list->begin);
      options.first_line += CountLines(text, inner);
      options.one_list = is_wrapped_ = true;
      wrapped_in_ = list->name;
      text = inner;
    } else if (!is_record && outer.end == kNotFound && !source_.at_end()) {
      return false;
    }
  }
  if (is_edn) {
    records_ = std::make_unique<EdnRecords>(text, log_.values, options);
  } else {
    records_ = std::make_unique<JsonRecords>(text, log_.values, options);
  }
  return true;
}

raft::Result<bool> RecordStream::Next(Record& record) {
  while (!is_done_) {
    const auto next = records_->Next(record);
    const std::string_view text = source_.text();
    const auto unread =
        static_cast<size_t>(text.data() + text.size() - records_->place());
    if (unread < kParserLookaheadBytes && !source_.at_end()) {
      // The end of the window may have cut the record.
      if (auto grown = Grow(records_->restart()); !grown) {
        return std::unexpected(grown.error());
      }
      records_->Resume(source_.text());
      continue;
    }
    if (!next) return Refuse(records_->line(), next.error().Text());
    if (*next) {
      const auto bytes =
          static_cast<uint64_t>(records_->place() - records_->restart());
      if (bytes > rules_.limits.record_bytes) return TooLong();
      return true;
    }
    is_done_ = true;
    log_.left_out.lines += records_->passed_over();
    if (auto read = ReadWrapperEnd(); !read) {
      return std::unexpected(read.error());
    }
  }
  return false;
}

void RecordStream::ReadMember(const WrapperMember& member) {
  const bool is_ignored = rules_.Ignores(member.name);
  if (!is_ignored && log_.NameModel(member.name, member.value)) return;
  log_.ListUnused(member.name);
  if (is_ignored || !member.value.starts_with('{')) return;
  // An object such as `config` may name the model.
  for (const WrapperMember& inner :
       ScanMembers(member.value.substr(1), log_.notation == Notation::kEdn)
           .members) {
    if (log_.named_model.empty()) log_.NameModel(inner.name, inner.value);
  }
}

raft::Result<void> RecordStream::ReadWrapperEnd() {
  if (!is_wrapped_) return {};
  const char* rest = records_->place();
  while (!source_.at_end()) {
    if (auto grown = Grow(rest); !grown) return grown;
    rest = source_.text().data();
  }
  const std::string_view text =
      source_.text().substr(static_cast<size_t>(rest - source_.text().data()));
  const WrapperMembers outer =
      ScanMembers(text, log_.notation == Notation::kEdn);
  for (const WrapperMember& member : outer.members) {
    if (NamesAnOperation(member.element_names) &&
        !rules_.Ignores(member.name)) {
      return Refuse(
          line() + CountLines(text, &text[member.begin]),
          fmt::format("both '{}' and '{}' contain operations; name "
                      "one in --ignore-fields, or put all in one list",
                      wrapped_in_, member.name));
    }
    ReadMember(member);
  }
  if (outer.end == kNotFound) return Refuse(line(), "unterminated object");
  if (AfterComments(text.substr(outer.end)).empty()) return {};
  return Refuse(line(), fmt::format("unexpected characters after the object "
                                    "that contains '{}'",
                                    wrapped_in_));
}

}  // namespace harness
