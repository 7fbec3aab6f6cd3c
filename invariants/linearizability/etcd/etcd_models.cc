// The model of etcd: one store with one revision.
#include <array>
#include <vector>

#include "invariants/linearizability/etcd/etcd_store.h"
#include "invariants/linearizability/etcd_request.h"
#include "invariants/linearizability/models/model_tables.h"

namespace lin {
namespace {

using etcd::Response;

bool Step(State& state, const Operation& operation, Values& values) {
  const auto request = etcd::RequestOf(values, operation.argument);
  if (!request) return false;
  etcd::Store store(state, values);
  // Of a revision that is still to come there is no answer.
  if (request->revision > store.revision()) return false;
  const Response answer = store.Answer(*request);
  if (operation.result != kUnseen) {
    const auto seen = etcd::ResponseOf(values, operation.result);
    if (!seen || !Fits(*seen, answer)) return false;
  }
  if (!request->Reads()) {
    const std::vector<Value> after = store.Put();
    state.assign(after.begin(), after.end());
  }
  return true;
}

bool IsPure(const Operation& operation, const Values& values) {
  const auto request = etcd::RequestOf(values, operation.argument);
  return request && request->Reads();
}

std::string_view Wrong(const Operation& operation, const Values& values) {
  if (!etcd::RequestOf(values, operation.argument)) {
    return "the argument is not an etcd request";
  }
  return operation.result == kUnseen ||
                 etcd::ResponseOf(values, operation.result)
             ? ""
             : "the result is not an etcd response";
}

constexpr auto kModels = std::to_array<Model>({
    {.name = "etcd",
     .claim = "etcd's key-value store, with revisions and leases",
     .verbs = BitOf(Verb::kTransaction),
     .step = Step,
     .is_pure = IsPure,
     .wrong = Wrong},
});

}  // namespace

std::span<const Model> EtcdModels() { return kModels; }

}  // namespace lin
