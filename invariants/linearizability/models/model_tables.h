// The tables of models, by kind; FindModel (model.h) looks through all.
#pragma once

#include <span>

#include "invariants/linearizability/model.h"

namespace lin {

std::span<const Model> RegisterModels();  // One value, or a list of some.
std::span<const Model> QueueModels();     // What is put in comes out.
std::span<const Model> SetModels();       // Sets, and counters.
std::span<const Model> LockModels();
std::span<const Model> TransactionModels();
std::span<const Model> EtcdModels();
// FindModel knows these, but Models() does not list them.
std::span<const Model> StoreModels();

}  // namespace lin
