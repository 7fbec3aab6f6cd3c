// Kernel AIO (io_submit). The kernel would complete requests in real time, so
// the supervisor does the I/O itself. calls_aio.cc has the calls.
#pragma once

#include <sys/mount.h>
// This includes <linux/mount.h>, which breaks a later <sys/mount.h> of glibc
// 2.35 and older.
#include <linux/aio_abi.h>

#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/disk.h"

namespace harness::supervisor {

struct World;

// Its data is transferred when it is submitted, and durable when it completes.
struct AioRequest {
  io_event event{};
  Fd notified;  // An eventfd, or none.
  std::optional<Disk::Flush> flush;
};

struct AioContext {
  size_t capacity = 0;
  std::multimap<Nanos, AioRequest> running;  // By the time of completion.
  std::deque<io_event> completed;
};

// The key has the process and the context's address.
using AioContexts = std::map<std::pair<int, uint64_t>, AioContext>;

// Completes the requests that are due. Returns the time at which the next is.
Nanos CompleteAio(World& world);

}  // namespace harness::supervisor
