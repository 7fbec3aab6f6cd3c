#include "harness/lin/calls/etcd_watch.h"

#include <memory>
#include <string_view>
#include <vector>

#include "harness/lin/calls/etcd_reader.h"
#include "harness/lin/formats/collections.h"
#include "harness/lin/formats/json_records.h"

namespace harness {
namespace {

std::vector<lin::Value> ElementsIn(const lin::Values& values, lin::Value list) {
  return lin::Values::IsList(list) ? values.Elements(list)
                                   : std::vector<lin::Value>();
}

void AddEvent(lin::Value event, CallLog& log) {
  const auto member = [&](std::string_view name) {
    return Get(log.values, event, name).value_or(lin::kNil);
  };
  const bool deletes = member("Type") == log.values.Name("delete-operation");
  log.watched[member("Revision")].emplace(
      member("Key"), deletes ? lin::kNil : EtcdValueIn(log.values, event));
}

}  // namespace

raft::Result<void> ReadWatchEvents(Source& source, const Rules& rules,
                                   CallLog& log) {
  // One line has all responses of a watch, so the file is read as a whole.
  while (!source.at_end()) {
    const char* const start = std::to_address(source.text().begin());
    if (auto read = source.Extend(start); !read) return read;
  }
  JsonRecords records(source.text(), log.values,
                      {.depth_max = rules.limits.depth});
  Record record;
  while (true) {
    const auto more = records.Next(record);
    if (!more) {
      return BadLine(log.files.back(), records.line(), more.error().Text());
    }
    if (!*more) return {};
    const Datum* const responses = record.Find("Responses");
    if (responses == nullptr) continue;
    for (const lin::Value response : ElementsIn(log.values, responses->value)) {
      const lin::Value events =
          Get(log.values, response, "Events").value_or(lin::kNil);
      for (const lin::Value event : ElementsIn(log.values, events)) {
        AddEvent(event, log);
      }
    }
  }
}

}  // namespace harness
