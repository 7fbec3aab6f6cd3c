// The data of a regular file that would survive a power cut. The file itself
// plays the part of Linux's page cache.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <deque>
#include <limits>
#include <map>
#include <string>

#include "harness/chaos/supervisor/base.h"

namespace harness::supervisor {

constexpr off_t kSectorBytes = 512;  // A disk writes one wholly or not at all.

inline constexpr off_t kEndOfFile = std::numeric_limits<off_t>::max() / 2;

// The bytes [begin, end) of a file.
struct ByteRange {
  off_t begin = 0;
  off_t end = kEndOfFile;
};

// Each `file` is the file itself, open for reading and writing.
class DurableData {
 public:
  // A flush saves the size, and the pages that overlap `range`, as they are at
  // its beginning. A later flush has a greater `sequence`.
  void BeginFlush(const Fd& file, ByteRange range, uint64_t sequence);
  // Also commits the flushes that began earlier.
  void CommitFlush(uint64_t sequence);
  // As in Linux, the pages of a failed flush count as clean: reads return them,
  // but no flush saves them until they are written again.
  void FailFlush(uint64_t sequence);
  bool has_failed_pages() const { return !failed_.empty(); }
  // Needed only while there are such pages.
  void NoteWrite(ByteRange range);
  void NoteTruncation(off_t size);

  // Resets the pages of failed flushes to their durable data.
  void EvictFailedPages(const Fd& file);
  // Resets the file to its durable data. With `tearing`, a random part of the
  // other data survives. Returns true if the file has changed.
  bool LoseUnsynced(const Fd& file, Random* tearing);

 private:
  // Whole pages, by their offsets. A page that is absent has only zeros.
  using Pages = std::map<off_t, std::string>;
  struct Flush {
    uint64_t sequence = 0;
    ByteRange range;
    off_t size = 0;
    off_t least_size = 0;
    Pages pages;
  };

  static Pages ReadPages(const Fd& file, ByteRange range);
  void SkipFailedPages(Pages& pages, ByteRange range);
  void Resize(off_t size);
  void Tear(const Pages& cached, off_t size, Random& random);

  off_t size_ = 0;
  Pages pages_;
  off_t least_size_ = kEndOfFile;  // Of the truncations since the last flush.
  std::deque<Flush> flushes_;      // Those that have not ended.
  Pages failed_;                   // Has pages of zeros too.
};

}  // namespace harness::supervisor
