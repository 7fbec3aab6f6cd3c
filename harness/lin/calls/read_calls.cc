#include "harness/lin/calls/read_calls.h"

#include <fmt/format.h>

#include <string>

#include "harness/lin/calls/etcd_reader.h"
#include "harness/lin/calls/event_reader.h"
#include "harness/lin/calls/lin_ops_reader.h"
#include "harness/lin/calls/operation_reader.h"
#include "harness/lin/calls/outcomes.h"
#include "harness/lin/calls/record_fields.h"
#include "harness/lin/formats/record_stream.h"

namespace harness {
namespace {

// Reads all records of a file into the log.
class File {
 public:
  File(Source& source, bool joined, const Rules& rules, CallLog& log)
      : joined_(joined),
        rules_(rules),
        log_(log),
        records_(source, rules, log) {}

  raft::Result<void> Read() {
    if (auto opened = records_.Open(); !opened) return opened;
    const auto first = Next();
    if (!first) return std::unexpected(first.error());
    return *first ? ReadAs() : raft::Result<void>();
  }

 private:
  raft::Result<bool> Next() { return records_.Next(record_); }
  std::unexpected<raft::Error> Bad(size_t line, const raft::Error& error) {
    return BadLine(log_.files.back(), line, error.Text());
  }

  // Whether the first record is a whole operation, with its times.
  bool IsOperation() const {
    bool has_call = false;
    for (const auto& [name, datum] : record_.fields) {
      const Role role = DescribeField(name, rules_).role;
      has_call |= role == Role::kCalled;
      if (role == Role::kType &&
          OutcomeOf(datum, log_.values, rules_) == OutcomeWord::kInvoke) {
        return false;
      }
    }
    return has_call;
  }

  // A name that --fields gives, and that no record has had; empty if none.
  std::string Missing() const {
    for (const auto& [option, name] : rules_.fields) {
      if (!log_.fields.Has(name)) return name;
    }
    return {};
  }
  // The same after looking at this record and the rest.
  std::string FindMissing() {
    RecordFields fields(log_, rules_);
    while (!Missing().empty() && fields.Load(record_) &&
           fields.Expand(FieldSide::kRequest) && Next().value_or(false)) {
    }
    return Missing();
  }
  std::unexpected<raft::Error> NowhereIs(std::string_view field) {
    return BadLine(log_.files.back(), 1,
                   fmt::format("no record has the field '{}'", field));
  }

  template <typename Reader>
  raft::Result<void> AddAll(Reader& reader, bool has_roles) {
    if (!has_roles && !rules_.fields.empty()) {
      return BadLine(log_.files.back(), record_.line,
                     fmt::format("the field names of {} are fixed, so --fields "
                                 "'{}' does not apply",
                                 log_.format, rules_.fields.begin()->second));
    }
    while (true) {
      if (auto added = reader.Add(record_); !added) {
        const size_t line = record_.line;
        // It may lack what has the wrong name.
        const std::string missing = FindMissing();
        if (!missing.empty()) return NowhereIs(missing);
        return Bad(line, added.error());
      }
      const auto next = Next();
      if (!next) return std::unexpected(next.error());
      if (!*next) break;
    }
    if (!Missing().empty()) return NowhereIs(Missing());
    return {};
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
      if (auto one = BeOne(kEtcdOperations); !one) return one;
      EtcdReader reader(log_, rules_);
      return AddAll(reader, /*has_roles=*/false);
    }
    if (IsOperation()) {
      if (auto one = BeOne("operations"); !one) return one;
      const size_t line = record_.line;
      OperationReader reader(log_, rules_);
      if (auto added = AddAll(reader, /*has_roles=*/true); !added) return added;
      if (auto finished = reader.Finish(); !finished) {
        return Bad(line, finished.error());
      }
      return {};
    }
    if (auto one = BeOne("events"); !one) return one;
    EventReader reader(log_, rules_, joined_ || rules_.by_time);
    if (auto added = AddAll(reader, /*has_roles=*/true); !added) return added;
    return reader.Finish();
  }

  raft::Result<void> ReadLinOps(bool has_header) {
    if (auto one = BeOne(kLinOps); !one) return one;
    LinOpsReader reader(log_, rules_, joined_);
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
      if (auto added = AddAll(reader, /*has_roles=*/false); !added) {
        return added;
      }
    }
    if (auto finished = reader.Finish(); !finished) {
      return Bad(records_.line(), finished.error());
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

  const bool joined_;
  const Rules& rules_;
  CallLog& log_;
  RecordStream records_;
  Record record_;
};

}  // namespace

raft::Result<void> ReadCalls(Source& source, bool joined, const Rules& rules,
                             CallLog& log) {
  return File(source, joined, rules, log).Read();
}

}  // namespace harness
