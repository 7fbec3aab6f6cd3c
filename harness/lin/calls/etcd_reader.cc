#include "harness/lin/calls/etcd_reader.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/lin/calls/outcomes.h"
#include "harness/lin/formats/collections.h"

namespace harness {
namespace {

namespace etcd = lin::etcd;

using What = etcd::Request::What;

// Texts of so many bytes and more are told by their hash, in some places.
constexpr size_t kHashedFrom = 20;

// FNV-1a, of 32 bits.
uint32_t HashOf(std::string_view text) {
  uint32_t hash = 2166136261;
  for (const unsigned char byte : text) hash = (hash ^ byte) * 16777619;
  return hash;
}

}  // namespace

lin::Value EtcdValueIn(lin::Values& values, lin::Value map) {
  const lin::Value value = Get(values, map, "Value").value_or(values.Name(""));
  const lin::Value text = Get(values, value, "Value").value_or(values.Name(""));
  lin::Value hash = Get(values, value, "Hash").value_or(0);
  if (hash == lin::kNil) hash = 0;
  if (hash == 0 && values.IsText(text) &&
      values.NameOf(text).size() >= kHashedFrom) {
    hash = HashOf(values.NameOf(text));
  }
  if (hash == 0) return text;
  return values.Literal("hash-" + values.Notation(hash));
}

std::optional<lin::Value> EtcdReader::Member(lin::Value map,
                                             std::string_view name) const {
  read_names_.insert(name);
  return Get(log_.values, map, name);
}

bool EtcdReader::IsTrue(lin::Value map, std::string_view name) const {
  return Member(map, name) == log_.values.Literal("true");
}

raft::Result<void> EtcdReader::CheckUnread(std::string_view name,
                                           lin::Value value, bool refuses) {
  lin::Values& values = log_.values;
  if (lin::Values::IsList(value)) {
    const bool is_map = values.MarkOf(value) == "{";
    const std::vector<lin::Value> elements = values.Elements(value);
    for (size_t i = is_map ? 2 : 0; i < elements.size(); i += is_map ? 2 : 1) {
      // All below an unread member is unread.
      const bool descends = is_map && values.IsText(elements[i - 1]) &&
                            read_names_.contains(name);
      auto checked =
          CheckUnread(descends ? values.NameOf(elements[i - 1]) : name,
                      elements[i], refuses);
      if (!checked) return checked;
    }
    return {};
  }
  if (read_names_.contains(name) || value == lin::kNil || value == 0 ||
      value == values.Name("") || value == values.EmptyList() ||
      value == values.Literal("false")) {
    return {};
  }
  log_.ListUnused(name);
  // etcd's own model ignores which member has responded.
  if (!refuses || rules_.Ignores(name) || Folded(name) == "memberid") return {};
  return Bad(fmt::format(
      "unsupported etcd report format: the field '{0}' is not read, and may "
      "change the verdict; --ignore-fields {0} checks the report without it",
      name));
}

bool EtcdReader::Knows(const Record& record, const lin::Values& values) {
  const Datum* const input = record.Find("Input");
  if (input == nullptr || input->kind != Datum::Kind::kValue) return false;
  if (!Get(values, input->value, "Type")) return false;
  for (const std::string_view request :
       {"Txn", "Range", "LeaseGrant", "LeaseRevoke", "Defragment", "Compact"}) {
    if (Get(values, input->value, request)) return true;
  }
  return false;
}

lin::Value EtcdReader::NumberIn(lin::Value map, std::string_view name) const {
  const lin::Value found = Member(map, name).value_or(0);
  return lin::Values::IsInteger(found) ? found : 0;
}

lin::Value EtcdReader::IdIn(lin::Value map, std::string_view name) const {
  const lin::Value found = Member(map, name).value_or(0);
  return found == lin::kNil ? 0 : found;
}

raft::Result<lin::Value> EtcdReader::TextIn(lin::Value map,
                                            std::string_view name) const {
  const auto found = Member(map, name);
  if (found && log_.values.IsText(*found)) return *found;
  return Bad(
      fmt::format("unsupported etcd report format: '{}' is missing", name));
}

std::vector<lin::Value> EtcdReader::ListIn(lin::Value map,
                                           std::string_view name) const {
  const auto found = Member(map, name);
  const bool is_list = found && lin::Values::IsList(*found) &&
                       log_.values.MarkOf(*found).empty();
  return is_list ? log_.values.Elements(*found) : std::vector<lin::Value>();
}

lin::Value EtcdReader::ValueIn(lin::Value map) const {
  read_names_.insert("Value");
  return EtcdValueIn(log_.values, map);
}

raft::Result<etcd::Range> EtcdReader::ReadRange(lin::Value range) {
  const auto start = TextIn(range, "Start");
  if (!start) return std::unexpected(start.error());
  const auto end = Member(range, "End");
  read_names_.insert("KeysOnly");  // It matters for the response.
  etcd::Range read{.start = *start, .limit = NumberIn(range, "Limit")};
  if (end && log_.values.IsText(*end) && !log_.values.NameOf(*end).empty()) {
    read.end = *end;
  }
  return read;
}

raft::Result<etcd::Deed> EtcdReader::ReadDeed(lin::Value operation) {
  const auto type = TextIn(operation, "Type");
  if (!type) return std::unexpected(type.error());
  const std::string_view name = log_.values.NameOf(*type);
  etcd::Deed deed;
  if (name == "range-operation") {
    const auto range =
        ReadRange(Member(operation, "Range").value_or(lin::kNil));
    if (!range) return std::unexpected(range.error());
    deed.range = *range;
    return deed;
  }
  const bool puts = name == "put-operation";
  if (!puts && name != "delete-operation") {
    return Bad(fmt::format(
        "unsupported etcd report format: unknown operation '{}'", name));
  }
  deed.what = puts ? etcd::Deed::What::kPut : etcd::Deed::What::kDelete;
  const lin::Value options =
      Member(operation, puts ? "Put" : "Delete").value_or(lin::kNil);
  const auto key = TextIn(options, "Key");
  if (!key) return std::unexpected(key.error());
  deed.key = *key;
  if (puts) {
    deed.value = ValueIn(options);
    deed.lease = IdIn(options, "LeaseID");
  }
  return deed;
}

raft::Result<void> EtcdReader::ReadTxn(lin::Value txn, Request& request) {
  for (const lin::Value condition : ListIn(txn, "Conditions")) {
    const auto key = TextIn(condition, "Key");
    if (!key) return std::unexpected(key.error());
    request.conditions.push_back({*key, NumberIn(condition, "ExpectedRevision"),
                                  NumberIn(condition, "ExpectedVersion")});
  }
  if (!Member(txn, "OperationsOnSuccess")) {
    return Bad(
        "unsupported etcd report format: a transaction has no "
        "'OperationsOnSuccess'");
  }
  for (const bool success : {true, false}) {
    const std::string_view name =
        success ? "OperationsOnSuccess" : "OperationsOnFailure";
    for (const lin::Value operation : ListIn(txn, name)) {
      const auto deed = ReadDeed(operation);
      if (!deed) return std::unexpected(deed.error());
      (success ? request.success : request.failure).push_back(*deed);
    }
  }
  return {};
}

raft::Result<etcd::Request> EtcdReader::ReadRequest(lin::Value input) {
  const auto type = TextIn(input, "Type");
  if (!type) return std::unexpected(type.error());
  const std::string_view name = log_.values.NameOf(*type);
  const auto part = [&](std::string_view of) {
    return Member(input, of).value_or(lin::kNil);
  };
  Request request;
  if (name == "range") {
    const auto range = ReadRange(part("Range"));
    if (!range) return std::unexpected(range.error());
    request.range = *range;
    request.revision = NumberIn(part("Range"), "Revision");
  } else if (name == "txn") {
    request.what = What::kTxn;
    if (auto read = ReadTxn(part("Txn"), request); !read) {
      return std::unexpected(read.error());
    }
  } else if (name == "leaseGrant") {
    request.what = What::kGrant;
    request.lease = IdIn(part("LeaseGrant"), "LeaseID");
  } else if (name == "leaseRevoke") {
    request.what = What::kRevoke;
    request.lease = IdIn(part("LeaseRevoke"), "LeaseID");
  } else if (name == "defragment") {
    request.what = What::kDefragment;
  } else if (name == "compact") {
    request.what = What::kCompact;
    request.revision =
        std::max<lin::Value>(NumberIn(part("Compact"), "Revision"), 0);
  } else {
    return Bad(fmt::format("unsupported request type '{}'", name));
  }
  return request;
}

raft::Result<etcd::Found> EtcdReader::ReadFound(lin::Value result,
                                                bool keys_only) {
  etcd::Found found;
  found.count = NumberIn(result, "Count");
  found.deleted = NumberIn(result, "Deleted");
  for (const lin::Value entry : ListIn(result, "KVs")) {
    const auto key = TextIn(entry, "Key");
    if (!key) return std::unexpected(key.error());
    const lin::Value value = ValueIn(entry);
    const bool is_omitted = keys_only && value == log_.values.Name("");
    found.entries.push_back({*key, is_omitted ? lin::kUnseen : value,
                             NumberIn(entry, "ModRevision"),
                             NumberIn(entry, "Version")});
  }
  return found;
}

raft::Result<etcd::Response> EtcdReader::ReadResponse(lin::Value input,
                                                      lin::Value output,
                                                      const Request& request) {
  const auto is = [&](std::string_view name) { return IsTrue(output, name); };
  const auto keys_only = [&](lin::Value owner) {
    return IsTrue(Member(owner, "Range").value_or(lin::kNil), "KeysOnly");
  };
  etcd::Response response;
  response.revision =
      NumberIn(output, is("Persisted") ? "PersistedRevision" : "Revision");
  response.whole = true;
  if (response.revision <= 0) {
    return Bad("the etcd response has no 'Revision'");
  }
  if (is("PartialResponse") || is("Persisted") ||
      (request.what == What::kRange && request.revision != 0 &&
       request.revision != response.revision)) {
    response.whole = false;
    if (request.what == What::kRange) {
      log_.Note(
          "of a range at an older revision, only the revision of the "
          "response is checked");
    }
    return response;
  }
  if (request.what == What::kRange) {
    const auto range = Member(output, "Range");
    const auto found = ReadFound(range.value_or(lin::kNil), keys_only(input));
    if (!found) return std::unexpected(found.error());
    response.found.push_back(*found);
  } else if (request.what == What::kTxn) {
    const lin::Value txn = Member(output, "Txn").value_or(lin::kNil);
    response.failed = Member(txn, "Failure") == log_.values.Literal("true");
    const std::vector<lin::Value> steps =
        ListIn(Member(input, "Txn").value_or(lin::kNil),
               response.failed ? "OperationsOnFailure" : "OperationsOnSuccess");
    for (const lin::Value result : ListIn(txn, "Results")) {
      const size_t step = response.found.size();
      const auto found =
          ReadFound(result, step < steps.size() && keys_only(steps[step]));
      if (!found) return std::unexpected(found.error());
      response.found.push_back(*found);
    }
  }
  return response;
}

raft::Result<void> EtcdReader::Add(const Record& record) {
  const Datum* const input = record.Find("Input");
  const Datum* const output = record.Find("Output");
  const Datum* const called = record.Find("Call");
  const Datum* const returned = record.Find("Return");
  const Datum* const client = record.Find("ClientId");
  const auto is_time = [](const Datum* datum) {
    return datum != nullptr && datum->kind == Datum::Kind::kValue &&
           lin::Values::IsInteger(datum->value);
  };
  if (input == nullptr || output == nullptr || !is_time(called)) {
    return Bad("an operation in an etcd report needs Input, Output and Call");
  }
  const auto request = ReadRequest(input->In(log_.values));
  if (!request) return std::unexpected(request.error());
  const lin::Value told = output->In(log_.values);
  Call call = log_.NewCall(record.line);
  if (client != nullptr) call.process = client->In(log_.values);
  call.argument = lin::etcd::PutRequest(log_.values, *request);
  call.called_at = called->value;
  call.function = log_.FunctionOf("txn");
  const lin::Value nothing = log_.values.Name("");
  const bool wrong = Member(told, "Error").value_or(nothing) != nothing ||
                     Member(told, "ClientError").value_or(nothing) != nothing;
  bool is_whole = false;
  if (!wrong) {
    if (!is_time(returned) || returned->value < called->value) {
      return Bad("the return time is missing or earlier than the call time");
    }
    call.returned_at = returned->value;
    call.ended = Ended::kOk;
    // One node answers a defragmentation, and does not ask the others.
    // The revision in the response to a compaction is not linearizable either.
    if (request->what != What::kDefragment && request->what != What::kCompact) {
      const auto response =
          ReadResponse(input->In(log_.values), told, *request);
      if (!response) return std::unexpected(response.error());
      is_whole = response->whole;
      call.result = lin::etcd::PutResponse(log_.values, *response);
    }
  }
  log_.calls.Add(call);
  for (const auto& [name, datum] : record.fields) {
    // A response that was not read as a whole has nothing to check.
    const bool is_output = &datum == output;
    if (is_output && (call.result == lin::kUnseen || !is_whole)) continue;
    auto checked =
        CheckUnread(name, datum.In(log_.values),
                    &datum == input || (is_output && !request->Reads()));
    if (!checked) return checked;
  }
  return {};
}

}  // namespace harness
