#include "invariants/linearizability/testing/answer.h"

#include <vector>

#include "invariants/linearizability/etcd/etcd_store.h"
#include "invariants/linearizability/etcd_request.h"
#include "invariants/linearizability/transaction.h"

namespace lin {
namespace {

Value ListOf(const State& state, Values& values) {
  Value list = kNil;
  for (const Value element : state) list = values.Append(list, element);
  return list;
}

Value Held(const State& state) { return state.empty() ? kNil : state[0]; }

// Of an unordered queue, whose state has kUnseen where one may have been taken.
Value AnyOf(const State& state, uint64_t which) {
  std::vector<Value> elements;
  for (const Value value : state) {
    if (value != kUnseen) elements.push_back(value);
  }
  return elements.empty() ? kNil : elements[which % elements.size()];
}

// Fills in what the reads of a transaction see.
Value Seen(const Model& model, const State& state, Values& values,
           const Operation& transaction) {
  std::vector<Deed> deeds = DeedsOf(values, transaction.argument);
  for (size_t i = 0; i < deeds.size(); ++i) {
    if (deeds[i].what != Deed::What::kRead) continue;
    State then = state;
    Operation before = transaction;
    before.argument = PutTransaction(values, {deeds.data(), i});
    model.step(then, before, values);
    deeds[i].value = kNil;
    for (size_t at = 0; at < then.size(); at += 2) {
      if (then[at] == deeds[i].key) deeds[i].value = then[at + 1];
    }
  }
  return PutTransaction(values, deeds);
}

// Sometimes only the revision.
Value AnswerOfEtcd(const State& state, uint64_t which, Values& values,
                   const Operation& operation) {
  const auto request = etcd::RequestOf(values, operation.argument);
  etcd::Store store(state, values);
  if (!request || request->revision > store.revision()) return kUnseen;
  etcd::Response response = store.Answer(*request);
  response.whole &= which % 4 != 0;
  return etcd::PutResponse(values, response);
}

Value ReadOf(const Model& model, const State& state, uint64_t which,
             Values& values) {
  if (model.kind == Kind::kSet) return ListOf(state, values);
  if (model.name == "counter") return state.empty() ? 0 : state[0];
  if (model.name != "versioned-register") return Held(state);
  State seen = state;
  if (seen.empty()) seen = {0, kNil};
  if (which % 4 < 2) seen[which % 4] = kUnseen;
  return ListOf(seen, values);
}

}  // namespace

void Answer(const Model& model, const State& state, bool tells, uint64_t which,
            Values& values, Operation& operation) {
  switch (operation.verb) {
    case Verb::kRead:
      operation.result = ReadOf(model, state, which, values);
      return;
    case Verb::kDequeue:
      operation.result = model.name == "unordered-queue" ? AnyOf(state, which)
                         : model.kind != Kind::kStack || state.empty()
                             ? Held(state)
                             : state.back();
      return;
    case Verb::kContains:
      operation.result = 0;
      for (const Value element : state) {
        if (element == operation.argument) operation.result = 1;
      }
      return;
    case Verb::kTransaction:
      if (model.name == "etcd") {
        operation.result = AnswerOfEtcd(state, which, values, operation);
        return;
      }
      operation.argument = Seen(model, state, values, operation);
      return;
    default:
      break;
  }
  if (!tells) return;
  if (model.kind == Kind::kRegister) operation.result = Held(state);
  if (model.name == "counter") operation.result = state.empty() ? 0 : state[0];
  if (model.name == "versioned-register" &&
      operation.status != Status::kFailed) {
    operation.result = state.empty() ? 1 : state[0] + 1;
  }
}

}  // namespace lin
