// AnyRequest: random requests to etcd, for making histories.
#pragma once

#include "invariants/linearizability/etcd_request.h"
#include "invariants/linearizability/testing/draw.h"

namespace lin::etcd {

// About few keys, revisions and leases, so that they meet; `written` is put.
Request AnyRequest(Values& values, Value written, const Draw& draw);

}  // namespace lin::etcd
