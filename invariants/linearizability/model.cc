#include "invariants/linearizability/model.h"

#include <fmt/format.h>

#include <array>
#include <vector>

#include "invariants/linearizability/models/model_tables.h"

namespace lin {

std::span<const Model> Models() {
  static const std::vector<Model> kModels = [] {
    std::vector<Model> models;
    for (const auto& table :
         {RegisterModels(), QueueModels(), SetModels(), LockModels(),
          TransactionModels(), EtcdModels()}) {
      models.insert(models.end(), table.begin(), table.end());
    }
    return models;
  }();
  return kModels;
}

const Model* FindModel(std::string_view name) {
  for (const auto& table : {Models(), StoreModels()}) {
    for (const Model& model : table) {
      if (model.name == name) return &model;
    }
  }
  return nullptr;
}

std::string WrongFor(const Model& model, const History& history) {
  for (size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& operation = history.operations[i];
    if (!model.Knows(operation.verb)) {
      return fmt::format("operation {}: the {} model does not support {}",
                         history.IdOf(i), model.name, NameOf(operation.verb));
    }
    const std::string_view wrong = model.wrong(operation, history.values);
    if (wrong.empty()) continue;
    return fmt::format("operation {} ({}, {} model): {}", history.IdOf(i),
                       NameOf(operation.verb), model.name, wrong);
  }
  return {};
}

std::string_view NameOf(Verb verb) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"read", "write", "delete", "compare-and-set", "append", "enqueue",
       "dequeue", "add", "remove", "contains", "acquire", "release",
       "transaction"});
  static_assert(kNames.size() == kVerbs);
  return kNames[static_cast<size_t>(verb)];
}

}  // namespace lin
