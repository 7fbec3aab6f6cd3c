// LogOptions: the settings of a write-ahead log.
#pragma once

#include <cstdint>

#include "raft/durable/wal/entry_places.h"
#include "raft/types.h"

namespace raft::wal {

struct LogOptions {
  // After a write that makes a segment longer than this, the next one begins.
  // In bytes, at least 1.
  uint64_t segment_bytes = 64'000'000;
  // Whether a segment has its whole length from the beginning.
  bool preallocate = true;
  // Whether records say what was synced (field 15). Without, torn writes that
  // leave later records readable are taken for damage.
  bool marks = true;
  // The log's own number, of a new log, and of one that has none yet. It must
  // not be one that clients can guess, or their values could pass for records
  // where a crash has torn others. 0: a random one.
  uint64_t number = 0;
  // How many bytes of entries are in memory, at most, when a log was opened.
  uint64_t entry_bytes = kUnlimited;
  // A save that is longer than this is written in pieces of about so many
  // bytes, each up to the end of a record; so much of it is in memory a second
  // time. 0: each entry by itself.
  uint64_t write_bytes = 1 << 20;
  // How many bytes of a file are read, at most, to find an entry that is no
  // longer in memory; where one stands in so many is remembered. 0: where each
  // one does.
  uint64_t place_bytes = kPlaceBytes;
  // How many of the newest segments stay open and locked. At least 2.
  uint64_t open_segments_max = 64;
  // Whether Open saves a copy of a torn tail before it cuts the tail off.
  bool copy_torn_tail = true;
  // Whether the file `synced` is checked and written. Without it, a log that
  // has lost its end opens as if it were torn.
  bool detects_lost_tail = true;
  // Whether Open removes, unread, the segments that its `oldest` snapshot does
  // not need. DiskStorage sets it when one of them is damaged.
  bool drops_obsolete_segments = false;
  friend bool operator==(const LogOptions&, const LogOptions&) = default;
};

}  // namespace raft::wal
