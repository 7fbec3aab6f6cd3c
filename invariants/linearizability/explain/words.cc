#include "invariants/linearizability/explain/words.h"

#include <fmt/format.h>

#include <string_view>

#include "invariants/linearizability/etcd/etcd_words.h"
#include "invariants/linearizability/transaction.h"

namespace lin {
namespace {

// How people call what is done to queues.
struct Spoken {
  std::string_view put = "enqueue";
  std::string_view take = "dequeue";
  std::string_view took = "dequeued";
};

Spoken SpokenOn(const Model& model) {
  if (model.kind == Kind::kStack) return {"push", "pop", "popped"};
  if (model.kind == Kind::kPriorityQueue)
    return {"insert", "delete-min", "removed the minimum"};
  return {};
}

// ` read x, which was 1; write y 2` of a transaction.
std::string Listed(const Values& values, Value argument) {
  std::string words;
  for (const Deed& deed : DeedsOf(values, argument)) {
    words += words.empty() ? " " : "; ";
    const std::string key = values.Text(deed.key);
    const std::string value = values.Text(deed.value);
    if (deed.what == Deed::What::kWrite) {
      words += fmt::format("write {} = {}", key, value);
    } else if (deed.what == Deed::What::kAppend) {
      words += fmt::format("append {} to {}", value, key);
    } else if (deed.value == kUnseen) {
      words += fmt::format("read {}", key);
    } else {
      words += fmt::format("read {} = {}", key, value);
    }
  }
  return words;
}

std::string ReadInWords(const Model& model, const Values& values, Value seen) {
  if (seen == kUnseen) return "read an unknown value";
  if (seen == kNil && model.kind == Kind::kSet) return "read the empty set";
  if (seen == kNil && model.kind == Kind::kList) return "read the empty list";
  if (!model.name.starts_with("versioned-")) return "read " + values.Text(seen);
  const auto [rest, value] = values.Parts(seen);
  const Value version = values.Parts(rest).second;
  if (version == kUnseen) return "read " + values.Text(value);
  const std::string of = fmt::format("version {}", version);
  return value == kUnseen ? "read " + of
                          : fmt::format("read {}, {}", values.Text(value), of);
}

// What a mutation told of what was there, with a comma in front.
std::string ToldInWords(const Model& model, const Values& values,
                        const Operation& operation) {
  const Value told = operation.result;
  if (told == kUnseen) return {};
  if (model.name.starts_with("versioned-")) {
    return fmt::format(", new version {}", told);
  }
  if (model.kind != Kind::kSet) {
    return fmt::format(", previous value {}", values.Text(told));
  }
  if (operation.verb == Verb::kRemove) {
    return told == 1 ? ", which was present" : ", which was absent";
  }
  return told == 1 ? ", which was new" : ", which was already present";
}

}  // namespace

std::string DeedInWords(const Model& model, const History& history,
                        const Operation& operation) {
  const Values& values = history.values;
  const bool unknown = operation.status == Status::kUnknown;
  const std::string_view maybe = unknown ? "attempted " : "";
  const std::string argument = values.Text(operation.argument);
  const Spoken spoken = SpokenOn(model);
  switch (operation.verb) {
    case Verb::kRead:
      return ReadInWords(model, values, unknown ? kUnseen : operation.result);
    case Verb::kContains:
      return fmt::format("contains {} returned {}", argument,
                         operation.result == 0 ? "false" : "true");
    case Verb::kEnqueue:
      return fmt::format("{}{} {}", maybe, spoken.put, argument);
    case Verb::kDequeue:
      if (unknown) return fmt::format("attempted {}", spoken.take);
      if (operation.result == kNil) {
        return fmt::format("{} returned empty", spoken.take);
      }
      return fmt::format("{} {}", spoken.took,
                         operation.result == kUnseen
                             ? "(value unknown)"
                             : values.Text(operation.result));
    case Verb::kTransaction:
      if (model.name == "etcd") {
        return fmt::format("{}{}", maybe, etcd::InWords(values, operation));
      }
      return fmt::format("{}transaction{}", maybe,
                         Listed(values, operation.argument));
    default:
      break;
  }
  std::string words = fmt::format("{}{}", maybe, NameOf(operation.verb));
  if (operation.verb == Verb::kCompareAndSet && model.name == "versioned-kv") {
    words = fmt::format("{}put {} at version {}", maybe, argument,
                        operation.expected);
    if (operation.status == Status::kFailed) words += ", which failed";
  } else if (operation.verb == Verb::kDelete && model.name == "extended-kv" &&
             operation.expected != kNil) {
    words +=
        operation.expected == 1 ? " of a present key" : " of a missing key";
  } else if (operation.verb == Verb::kCompareAndSet) {
    words += fmt::format(" from {} to {}", values.Text(operation.expected),
                         argument);
    if (operation.status == Status::kFailed) words += ", which failed";
  } else if (operation.argument != kNil || operation.verb == Verb::kWrite) {
    words += " " + argument;
  }
  return words + ToldInWords(model, values, operation);
}

}  // namespace lin
