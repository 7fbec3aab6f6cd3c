// The installed path of Workload.
#pragma once

#include "harness/backends/node/workload.h"  // IWYU pragma: export
