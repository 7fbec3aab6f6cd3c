#include "harness/lin/read_calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>

#include "harness/lin/csv_records.h"
#include "harness/lin/edn_records.h"
#include "harness/lin/etcd_reader.h"
#include "harness/lin/event_reader.h"
#include "harness/lin/json_records.h"
#include "harness/lin/lin_ops_reader.h"
#include "harness/lin/log_records.h"
#include "harness/lin/operation_reader.h"

namespace harness {
namespace {

constexpr std::string_view kBlanks = " \t\r\n";

// Whether the names are those of a table of operations or events.
bool IsHeader(const CsvRecords& records, const Rules& rules) {
  size_t known = 0;
  for (const std::string_view name : records.names()) {
    const bool is_given =
        std::any_of(rules.fields.begin(), rules.fields.end(),
                    [&](const auto& field) { return field.second == name; });
    known += is_given || RoleOf(name) != Role::kNone ? 1 : 0;
  }
  return known >= 3;
}

// Whether a map that begins with a text is an object: a name of EDN has no
// colon behind it, or one that belongs to a keyword.
bool IsObject(std::string_view map) {
  size_t at = map.find('"') + 1;
  while (at < map.size() && map[at] != '"') at += map[at] == '\\' ? 2 : 1;
  at = map.find_first_not_of(kBlanks, at + 1);
  if (at == std::string_view::npos) return true;  // Either is cut short.
  if (map[at] != ':') return false;
  const std::string_view value = map.substr(at + 1);
  return value.empty() || value[0] < 'a' || value[0] > 'z' ||
         value.starts_with("true") || value.starts_with("false") ||
         value.starts_with("null");
}

// Null if nobody knows how it is written.
std::unique_ptr<Records> Open(std::string_view text, const Rules& rules,
                              CallLog& log) {
  const size_t begin = text.find_first_not_of(kBlanks);
  const size_t inner = text.find_first_not_of(" \t\r\n[", begin);
  if (inner == std::string_view::npos || text[inner] == ']') {
    return std::make_unique<JsonRecords>(text, log.values);  // An empty array.
  }
  const size_t name = text.find_first_not_of(kBlanks, inner + 1);
  const bool is_object = text[inner] == '{';
  if (is_object && name != std::string_view::npos &&
      (text[name] == '}' ||
       (text[name] == '"' && IsObject(text.substr(name))))) {
    return std::make_unique<JsonRecords>(text, log.values);
  }
  // A log may begin with `[main] INFO`.
  if (is_object || text[inner] == ';' || text[inner] == '(' ||
      text[inner] == '#' || text[inner] == '^') {
    log.notation = Notation::kEdn;
    return std::make_unique<EdnRecords>(text, log.values);
  }
  auto table = std::make_unique<CsvRecords>(text);
  if (IsHeader(*table, rules)) {
    log.notation = Notation::kTexts;
    return table;
  }
  if (!LooksLikeALog(text)) return nullptr;
  log.notation = Notation::kEdn;
  return std::make_unique<LogRecords>(text, log.values);
}

// Reads all records of a file into the log.
class File {
 public:
  File(Source& source, bool joined, const Rules& rules, CallLog& log)
      : source_(source), joined_(joined), rules_(rules), log_(log) {}

  raft::Result<void> Read() {
    const std::string_view text = source_.text();
    if (text.find_first_not_of(kBlanks) == std::string_view::npos) return {};
    records_ = Open(text, rules_, log_);
    if (records_ == nullptr) {
      return BadLine(log_.files.back(), 1,
                     "unrecognized format: expected JSON, EDN, a Jepsen log or "
                     "CSV with a header (use --fields for other column names)");
    }
    ReserveFor(text);
    before_last_ = text.data();
    const auto first = Next();
    if (!first) return std::unexpected(first.error());
    const auto read = *first ? ReadAs() : raft::Result<void>();
    log_.left_out.lines += records_->passed_over();
    return read;
  }

 private:
  raft::Result<bool> Next() {
    // What stands before the last record has been read and counted.
    source_.GiveBackUntil(before_last_);
    before_last_ = records_->place();
    const auto next = records_->Next(record_);
    if (!next) return Bad(records_->line(), next.error());
    return *next;
  }
  std::unexpected<raft::Error> Bad(size_t line, const raft::Error& error) {
    return BadLine(log_.files.back(), line, error.Text());
  }

  void ReserveFor(std::string_view text) {
    constexpr size_t kLeastBytes = 50;  // Of a call.
    log_.calls.Reserve(log_.calls.size() + text.size() / kLeastBytes);
  }

  // Whether the first record is a whole operation, with its times.
  bool IsOperation() const {
    Roles roles(rules_.fields);
    bool has_call = false;
    for (size_t i = 0; i < record_.fields.size(); ++i) {
      const Role role = roles.Of(i, record_.fields[i].name);
      has_call |= role == Role::kCalled;
      if (role == Role::kType &&
          EventParser::FindType(record_.fields[i].datum) ==
              Event::Type::kInvoke) {
        return false;
      }
    }
    return has_call;
  }

  // A name that was given, and that no record has: neither those that are
  // known, nor this one and the rest.
  std::string FindMissing(Roles roles) {
    bool more = !roles.Missing().empty();
    while (more) {
      for (size_t i = 0; i < record_.fields.size(); ++i) {
        roles.Of(i, record_.fields[i].name);
      }
      more = !roles.Missing().empty() && Next().value_or(false);
    }
    return roles.Missing();
  }
  std::unexpected<raft::Error> NowhereIs(std::string_view field) {
    return BadLine(log_.files.back(), 1,
                   fmt::format("no record has the field '{}'", field));
  }

  template <typename Reader>
  raft::Result<void> AddAll(Reader& reader) {
    constexpr bool kHasRoles = requires { reader.roles(); };
    if (!kHasRoles && !rules_.fields.empty()) {
      return BadLine(log_.files.back(), record_.line,
                     fmt::format("the field names of {} are fixed, so --fields "
                                 "'{}' does not apply",
                                 log_.format, rules_.fields.begin()->second));
    }
    while (true) {
      if (auto added = reader.Add(record_); !added) {
        const size_t line = record_.line;
        if constexpr (kHasRoles) {
          // It may lack what has the wrong name.
          const std::string missing = FindMissing(reader.roles());
          if (!missing.empty()) return NowhereIs(missing);
        }
        return Bad(line, added.error());
      }
      const auto next = Next();
      if (!next) return std::unexpected(next.error());
      if (!*next) return {};
    }
  }

  raft::Result<void> ReadAs() {
    const Datum* const format = record_.Find("format");
    const bool is_header = format != nullptr && format->text == kLinOps;
    if (is_header || LinOpsReader::Knows(record_)) {
      return ReadLinOps(is_header);
    }
    if (format != nullptr && format->text.starts_with("lin-ops-")) {
      return BadLine(log_.files.back(), record_.line,
                     fmt::format("unsupported format {}: expected lin-ops-1",
                                 format->text));
    }
    if (EtcdReader::Knows(record_, log_.values)) {
      if (auto one = BeOne("etcd operations"); !one) return one;
      EtcdReader reader(log_);
      return AddAll(reader);
    }
    if (IsOperation()) {
      if (auto one = BeOne("operations"); !one) return one;
      OperationReader reader(log_, rules_);
      if (auto added = AddAll(reader); !added) return added;
      return NoteFields(reader.roles());
    }
    if (auto one = BeOne("events"); !one) return one;
    EventReader reader(log_, rules_, joined_ || rules_.by_time);
    if (auto added = AddAll(reader); !added) return added;
    if (auto finished = reader.Finish(); !finished) return finished;
    return NoteFields(reader.roles());
  }

  raft::Result<void> ReadLinOps(bool has_header) {
    if (auto one = BeOne(kLinOps); !one) return one;
    LinOpsReader reader(log_, joined_);
    bool has_operation = true;
    if (has_header) {
      if (auto read = reader.ReadHeader(record_); !read) {
        return Bad(record_.line, read.error());
      }
      const auto next = Next();
      if (!next) return std::unexpected(next.error());
      has_operation = *next;
    }
    log_.one_call_each = !joined_;
    if (has_operation) {
      if (auto added = AddAll(reader); !added) return added;
    }
    if (auto finished = reader.Finish(); !finished) {
      return Bad(records_->line(), finished.error());
    }
    return {};
  }

  // Files that are one history are of one format.
  raft::Result<void> BeOne(std::string_view format) {
    if (log_.format.empty() || log_.format == format) {
      log_.format = format;
      return {};
    }
    return BadLine(
        log_.files.back(), record_.line,
        fmt::format(
            "cannot join formats: this file has {} but the first file has {}",
            format, log_.format));
  }

  raft::Result<void> NoteFields(const Roles& roles) {
    const std::string missing = roles.Missing();
    if (!missing.empty()) return NowhereIs(missing);
    for (const std::string& name : roles.Unused()) {
      if (std::find(log_.unused_fields.begin(), log_.unused_fields.end(),
                    name) == log_.unused_fields.end()) {
        log_.unused_fields.push_back(name);
      }
    }
    return {};
  }

  Source& source_;
  const bool joined_;
  const Rules& rules_;
  CallLog& log_;
  std::unique_ptr<Records> records_;
  Record record_;
  const char* before_last_ = nullptr;
};

}  // namespace

raft::Result<void> ReadCalls(Source& source, bool joined, const Rules& rules,
                             CallLog& log) {
  return File(source, joined, rules, log).Read();
}

}  // namespace harness
