// The installed path of Random.
#pragma once

#include "harness/world/random.h"  // IWYU pragma: export
