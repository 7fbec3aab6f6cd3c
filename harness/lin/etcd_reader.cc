#include "harness/lin/etcd_reader.h"

#include <fmt/format.h>

#include "harness/lin/collections.h"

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
  const lin::Value found = Get(log_.values, map, name).value_or(0);
  return lin::Values::IsInteger(found) ? found : 0;
}

lin::Value EtcdReader::IdIn(lin::Value map, std::string_view name) const {
  const lin::Value found = Get(log_.values, map, name).value_or(0);
  return found == lin::kNil ? 0 : found;
}

raft::Result<lin::Value> EtcdReader::TextIn(lin::Value map,
                                            std::string_view name) const {
  const auto found = Get(log_.values, map, name);
  if (found && log_.values.IsText(*found)) return *found;
  return Bad(
      fmt::format("unsupported etcd report format: '{}' is missing", name));
}

std::vector<lin::Value> EtcdReader::ListIn(lin::Value map,
                                           std::string_view name) const {
  const auto found = Get(log_.values, map, name);
  const bool is_list = found && lin::Values::IsList(*found) &&
                       log_.values.MarkOf(*found).empty();
  return is_list ? log_.values.Elements(*found) : std::vector<lin::Value>();
}

lin::Value EtcdReader::ValueIn(lin::Value map) const {
  const lin::Value value =
      Get(log_.values, map, "Value").value_or(log_.values.Name(""));
  const lin::Value text =
      Get(log_.values, value, "Value").value_or(log_.values.Name(""));
  lin::Value hash = IdIn(value, "Hash");
  if (hash == 0 && log_.values.IsText(text) &&
      log_.values.NameOf(text).size() >= kHashedFrom) {
    hash = HashOf(log_.values.NameOf(text));
  }
  if (hash == 0) return text;
  return log_.values.Literal("hash-" + log_.values.Notation(hash));
}

raft::Result<etcd::Range> EtcdReader::ReadRange(lin::Value range) {
  const auto start = TextIn(range, "Start");
  if (!start) return std::unexpected(start.error());
  const auto end = Get(log_.values, range, "End");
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
        ReadRange(Get(log_.values, operation, "Range").value_or(lin::kNil));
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
      Get(log_.values, operation, puts ? "Put" : "Delete").value_or(lin::kNil);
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
  if (!Get(log_.values, txn, "OperationsOnSuccess")) {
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
    return Get(log_.values, input, of).value_or(lin::kNil);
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
  } else {
    return Bad(fmt::format("unsupported request type '{}'", name));
  }
  return request;
}

raft::Result<etcd::Found> EtcdReader::ReadFound(lin::Value result) {
  etcd::Found found;
  found.count = NumberIn(result, "Count");
  found.deleted = NumberIn(result, "Deleted");
  for (const lin::Value entry : ListIn(result, "KVs")) {
    const auto key = TextIn(entry, "Key");
    if (!key) return std::unexpected(key.error());
    found.entries.push_back({*key, ValueIn(entry),
                             NumberIn(entry, "ModRevision"),
                             NumberIn(entry, "Version")});
  }
  return found;
}

raft::Result<etcd::Response> EtcdReader::ReadResponse(lin::Value output,
                                                      const Request& request) {
  const auto is = [&](std::string_view name) {
    return Get(log_.values, output, name) == log_.values.Literal("true");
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
    return response;
  }
  if (request.what == What::kRange) {
    const auto range = Get(log_.values, output, "Range");
    const auto found = ReadFound(range.value_or(lin::kNil));
    if (!found) return std::unexpected(found.error());
    response.found.push_back(*found);
  } else if (request.what == What::kTxn) {
    const lin::Value txn = Get(log_.values, output, "Txn").value_or(lin::kNil);
    response.failed =
        Get(log_.values, txn, "Failure") == log_.values.Literal("true");
    for (const lin::Value result : ListIn(txn, "Results")) {
      const auto found = ReadFound(result);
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
  Call call;
  if (client != nullptr) call.process = client->In(log_.values);
  call.argument = lin::etcd::PutRequest(log_.values, *request);
  call.called_at = called->value;
  call.id = static_cast<uint32_t>(log_.calls.size());
  call.line = static_cast<uint32_t>(record.line);
  call.file = static_cast<uint16_t>(log_.files.size() - 1);
  call.function = log_.FunctionOf("txn");
  const lin::Value nothing = log_.values.Name("");
  const bool wrong =
      Get(log_.values, told, "Error").value_or(nothing) != nothing ||
      Get(log_.values, told, "ClientError").value_or(nothing) != nothing;
  if (!wrong) {
    if (!is_time(returned) || returned->value < called->value) {
      return Bad("the return time is missing or earlier than the call time");
    }
    call.returned_at = returned->value;
    call.ended = Ended::kOk;
    // One node answers a defragmentation, and does not ask the others.
    if (request->what != What::kDefragment) {
      const auto response = ReadResponse(told, *request);
      if (!response) return std::unexpected(response.error());
      call.result = lin::etcd::PutResponse(log_.values, *response);
    }
  }
  log_.calls.Add(call);
  return {};
}

}  // namespace harness
