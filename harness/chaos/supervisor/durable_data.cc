#include "harness/chaos/supervisor/durable_data.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <set>
#include <vector>

#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

using PageMap = std::map<off_t, std::string>;

constexpr off_t kPageBytes = 4096;

off_t PageOf(off_t offset) { return offset - offset % kPageBytes; }

ByteRange WholePages(ByteRange range) {
  return {PageOf(range.begin), PageOf(range.end + kPageBytes - 1)};
}

const std::string& ZeroPage() {
  static const std::string zeros(kPageBytes, 0);
  return zeros;
}

const std::string& PageAt(const PageMap& pages, off_t at) {
  const auto found = pages.find(at);
  return found == pages.end() ? ZeroPage() : found->second;
}

void SetPage(PageMap& pages, off_t at, const std::string& page) {
  if (page == ZeroPage()) {
    pages.erase(at);
  } else {
    pages[at] = page;
  }
}

void ErasePages(PageMap& pages, ByteRange range) {
  pages.erase(pages.lower_bound(range.begin), pages.lower_bound(range.end));
}

std::set<off_t> DifferingPages(const PageMap& one, const PageMap& other) {
  std::set<off_t> offsets;
  for (const PageMap* pages : {&one, &other}) {
    for (const auto& [at, page] : *pages) {
      if (PageAt(one, at) != PageAt(other, at)) offsets.insert(at);
    }
  }
  return offsets;
}

off_t SizeOfFile(const Fd& file) {
  struct stat info{};
  if (fstat(file.get(), &info) != 0) Abort("cannot open a node's file");
  return info.st_size;
}

void RestorePage(const Fd& file, off_t at, const std::string& page,
                 off_t size) {
  const off_t count = std::clamp<off_t>(size - at, 0, kPageBytes);
  if (pwrite(file.get(), page.data(), count, at) != count) {
    Abort("cannot restore a node's file");
  }
}

void RestoreSize(const Fd& file, off_t size) {
  if (ftruncate(file.get(), size) != 0) Abort("cannot restore a node's file");
}

}  // namespace

DurableData::Pages DurableData::ReadPages(const Fd& file, ByteRange range) {
  Pages pages;
  std::string chunk;
  off_t at = range.begin;
  while ((at = lseek(file.get(), at, SEEK_DATA)) >= 0 && at < range.end) {
    const off_t end = std::min(lseek(file.get(), at, SEEK_HOLE), range.end);
    for (at = PageOf(at); at < end; at += std::ssize(chunk)) {
      chunk.resize(std::min(WholePages({0, end - at}).end, 16 * kPageBytes));
      const ssize_t size = pread(file.get(), chunk.data(), chunk.size(), at);
      if (size <= 0) Abort("cannot read a node's file");
      std::fill(chunk.begin() + size, chunk.end(), 0);
      for (off_t part = 0; part < size; part += kPageBytes) {
        if (chunk.compare(part, kPageBytes, ZeroPage()) == 0) continue;
        pages.emplace_hint(pages.end(), at + part,
                           chunk.substr(part, kPageBytes));
      }
    }
  }
  return pages;
}

// A page that differs from the failed one was written through a mapping.
void DurableData::SkipFailedPages(Pages& pages, ByteRange range) {
  for (auto failed = failed_.lower_bound(range.begin);
       failed != failed_.end() && failed->first < range.end;) {
    const off_t at = failed->first;
    if (PageAt(pages, at) == failed->second) {
      SetPage(pages, at, PageAt(pages_, at));
      ++failed;
    } else {
      failed = failed_.erase(failed);
    }
  }
}

void DurableData::Resize(off_t size) {
  size_ = size;
  std::string last = PageAt(pages_, PageOf(size));
  std::fill(last.begin() + size % kPageBytes, last.end(), 0);
  ErasePages(pages_, {PageOf(size), kEndOfFile});
  SetPage(pages_, PageOf(size), last);
}

void DurableData::BeginFlush(const Fd& file, ByteRange range,
                             uint64_t sequence) {
  range = WholePages(range);
  Pages pages = ReadPages(file, range);
  SkipFailedPages(pages, range);
  flushes_.push_back({sequence, range, SizeOfFile(file),
                      std::exchange(least_size_, kEndOfFile),
                      std::move(pages)});
}

void DurableData::CommitFlush(uint64_t sequence) {
  while (!flushes_.empty() && flushes_.front().sequence <= sequence) {
    Flush& flush = flushes_.front();
    Resize(std::min(size_, flush.least_size));
    ErasePages(pages_, flush.range);
    pages_.merge(flush.pages);
    Resize(flush.size);
    flushes_.pop_front();
  }
}

void DurableData::FailFlush(uint64_t sequence) {
  std::erase_if(flushes_, [&](const Flush& flush) {
    if (flush.sequence != sequence) return false;
    least_size_ = std::min(least_size_, flush.least_size);
    for (const off_t at : DifferingPages(flush.pages, pages_)) {
      if (at >= flush.range.begin &&
          at < std::min(flush.range.end, flush.size)) {
        failed_[at] = PageAt(flush.pages, at);
      }
    }
    return true;
  });
}

void DurableData::NoteWrite(ByteRange range) {
  ErasePages(failed_, WholePages(range));
}

void DurableData::NoteTruncation(off_t size) {
  least_size_ = std::min(least_size_, size);
  NoteWrite({size, kEndOfFile});
}

void DurableData::EvictFailedPages(const Fd& file) {
  const off_t size = SizeOfFile(file);
  Pages cached = ReadPages(file, {});
  SkipFailedPages(cached, {});
  bool only_failed_appends = size > size_;
  for (off_t at = PageOf(size_); only_failed_appends && at < size;
       at += kPageBytes) {
    only_failed_appends = failed_.contains(at);
  }
  for (const auto& [at, page] : std::exchange(failed_, {})) {
    RestorePage(file, at, PageAt(cached, at), size);
  }
  if (only_failed_appends) RestoreSize(file, size_);
}

// An append can end at any byte. The sectors reach the disk in their order, or
// in any order. Data that follows a truncation needs that truncation.
void DurableData::Tear(const Pages& cached, off_t size, Random& random) {
  off_t least = std::min(least_size_, size);
  for (const Flush& flush : flushes_) least = std::min(least, flush.least_size);
  if (least < size_) {
    if (random.Below(4) == 0) return;
    Resize(least);
  }
  if (size > size_ && random.Below(4) != 0) {
    size = size_ + static_cast<off_t>(random.Below(size - size_ + 1));
  }
  std::vector<off_t> sectors;
  for (const off_t page : DifferingPages(cached, pages_)) {
    for (off_t at = 0; at < kPageBytes && page + at < size;
         at += kSectorBytes) {
      if (PageAt(cached, page)
              .compare(at, kSectorBytes, PageAt(pages_, page), at,
                       kSectorBytes) != 0) {
        sectors.push_back(page + at);
      }
    }
  }
  if (random.Below(2) == 0) {
    std::erase_if(sectors, [&](off_t) { return random.Below(2) == 0; });
  } else if (size == size_ || random.Below(2) == 0) {
    sectors.resize(random.Below(sectors.size() + 1));
  }
  for (const off_t sector : sectors) {
    const off_t at = sector % kPageBytes;
    std::string page = PageAt(pages_, sector - at);
    page.replace(at, kSectorBytes, PageAt(cached, sector - at), at,
                 kSectorBytes);
    SetPage(pages_, sector - at, page);
  }
  Resize(size);
}

bool DurableData::LoseUnsynced(const Fd& file, Random* tearing) {
  const off_t size = SizeOfFile(file);
  const Pages cached = ReadPages(file, {});
  if (tearing != nullptr && (size != size_ || cached != pages_)) {
    Pages dirty = cached;
    SkipFailedPages(dirty, {});
    Tear(dirty, size, *tearing);
  }
  flushes_.clear();
  failed_.clear();
  least_size_ = kEndOfFile;
  if (size == size_ && cached == pages_) return false;
  RestoreSize(file, size_);
  for (const off_t at : DifferingPages(cached, pages_)) {
    RestorePage(file, at, PageAt(pages_, at), size_);
  }
  return true;
}

}  // namespace harness::supervisor
