// What etcd was asked, and what it answered, as people would say it.
#pragma once

#include <string>

#include "invariants/linearizability/history.h"

namespace lin::etcd {

// `put k 5, revision 8`. REQUIRES: the operation is one of the model etcd.
std::string InWords(const Values& values, const Operation& operation);

}  // namespace lin::etcd
