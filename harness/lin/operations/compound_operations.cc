// The parts of OperationMaker for transactions, drains and versioned puts.
#include <algorithm>
#include <string>

#include "harness/lin/formats/collections.h"
#include "harness/lin/formats/record.h"
#include "harness/lin/operations/deeds.h"
#include "harness/lin/operations/operation_maker.h"
#include "invariants/linearizability/etcd_request.h"

namespace harness {

using lin::kNil;
using lin::kUnseen;
using lin::Status;
using lin::Verb;

namespace {

// A compaction has no result, but shows that its revision existed.
bool IsCompaction(const lin::Values& values, lin::Value argument) {
  const auto request = lin::etcd::RequestOf(values, argument);
  return request && request->what == lin::etcd::Request::What::kCompact;
}

}  // namespace

bool OperationMaker::HasAdds(const CallLog& log) {
  return std::ranges::any_of(log.meanings, MayCount);
}

raft::Result<OperationMaker::Fate> OperationMaker::MakeVersionedPut(
    const Call& call, lin::Operation& operation) {
  if (!call.expects_version && log_.format != kLinOps) {
    return Bad("the versioned-kv model compares versions, and not values");
  }
  const lin::Value value = call.expects_version ? call.argument : call.second;
  if (value == kUnseen) return Bad("the operation has no value");
  operation.argument = Held(value);
  operation.expected = NumberInText(
      log_.values, call.expects_version ? call.second : call.argument);
  if (operation.status == Status::kOk &&
      (call.tells_version || log_.format == kLinOps)) {
    operation.result = Before(call.result);
  }
  return Fate::kKept;
}

raft::Result<OperationMaker::Fate> OperationMaker::MakeTransaction(
    Function function, const Call& call, lin::Operation& operation) {
  operation.verb = Verb::kTransaction;
  if (model_.name == "etcd") {
    operation.argument = call.argument;
    operation.result = call.result;
    const bool says =
        call.result != kUnseen || !model_.is_pure(operation, log_.values) ||
        (call.ended == Ended::kOk && IsCompaction(log_.values, call.argument));
    return says ? Fate::kKept : Fate::kSilent;
  }
  std::vector<lin::Deed> deeds;
  if (auto read = ReadDeeds(log_, function, call, deeds); !read) {
    return std::unexpected(read.error());
  }
  bool says = false;
  for (lin::Deed& deed : deeds) {
    const bool reads = deed.what == lin::Deed::What::kRead;
    if (reads && initial_.IsAbsent(deed.value)) deed.value = kNil;
    if (reads && deed.value == kNil && rules_.nil_says_nothing) {
      observes_ = true;
      deed.value = kUnseen;
    }
    saw_nil_ |= reads && deed.value == kNil;
    if (deed.value != kUnseen && deed.what != lin::Deed::What::kAppend) {
      const bool is_empty = appends_ && deed.value == log_.values.EmptyList();
      deed.value = is_empty ? kNil : initial_.In(deed.value);
    }
    has_reads_ |= reads;
    observes_ |= reads && deed.value != kUnseen;
    says |= !reads || deed.value != kUnseen;
  }
  if (!says) return Fate::kSilent;
  operation.argument = lin::PutTransaction(log_.values, deeds);
  return Fate::kKept;
}

// A dequeue for each element, as model.h puts them.
raft::Result<void> OperationMaker::MakeDrain(
    const Call& call, std::vector<lin::Operation>& made) {
  lin::Operation dequeue;
  dequeue.process = call.process;
  dequeue.verb = Verb::kDequeue;
  dequeue.argument = drains_++;
  dequeue.called_at = call.called_at;
  dequeue.expected = 0;
  dequeue.status = Status::kUnknown;
  if (call.ended != Ended::kOk) {
    made.push_back(dequeue);  // The caller knows how many it may have been.
    return {};
  }
  const lin::Value told = Elements(call.result == kUnseen ? kNil : call.result);
  if (told != kNil && !lin::Values::IsList(told)) {
    return Bad("the result of a drain must be a list");
  }
  if (told == kNil) ++log_.left_out.silent;
  dequeue.status = Status::kOk;
  dequeue.returned_at = call.returned_at;
  for (const lin::Value element : log_.values.Elements(told)) {
    dequeue.result = element;
    const std::string_view wrong = model_.wrong(dequeue, log_.values);
    if (!wrong.empty()) return Bad(std::string(wrong));
    made.push_back(dequeue);
    ++dequeue.expected;
  }
  return {};
}

}  // namespace harness
