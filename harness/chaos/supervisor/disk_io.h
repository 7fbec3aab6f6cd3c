// The time that flushes take, and the errors of writes and flushes.
#pragma once

#include <sys/stat.h>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/disk.h"

namespace harness::supervisor {

struct World;

// Returns the time at which a flush that begins now ends.
Nanos FlushDeadline(World& world, int machine);
// Returns false if the flush fails.
bool EndFlush(World& world, const Disk::Flush& flush);

// Returns how many of `size` bytes a write at `offset` of the file may write,
// or a negative errno. Only a `size` above 1 can give a short write.
long AdmitWrite(World& world, int machine, const struct stat& info,
                off_t offset, long size);

}  // namespace harness::supervisor
