#include "raft/base/mutex.h"

namespace raft {

constinit thread_local MutexObserver* mutex_observer = nullptr;

}  // namespace raft
