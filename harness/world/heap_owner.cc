#include "harness/world/heap_owner.h"

namespace harness {

constinit thread_local const HeapOwner* HeapOwner::current = nullptr;

}  // namespace harness
