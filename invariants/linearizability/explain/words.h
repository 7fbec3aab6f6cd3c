// Words: what a client did, as people would say it.
#pragma once

#include <string>

#include "invariants/linearizability/model.h"

namespace lin {

// `read 5`, without who and when.
std::string DeedInWords(const Model& model, const History& history,
                        const Operation& operation);

}  // namespace lin
