// A library for LD_PRELOAD that makes one block of one file fail with EIO, as a
// bad sector does. $BAD_BLOCK is `INODE:OFFSET`, for any offset in the block.
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>

namespace {

constexpr off_t kBlockBytes = 4096;

// The offset of the bad block in `file`, or -1.
off_t BadBlockIn(int file) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing sets a variable.
  char* text = std::getenv("BAD_BLOCK");
  struct stat status = {};
  if (text == nullptr || fstat(file, &status) != 0 ||
      status.st_ino != std::strtoull(text, &text, 10) || *text != ':')
    return -1;
  return std::strtoll(text + 1, nullptr, 10) / kBlockBytes * kBlockBytes;
}

}  // namespace

// NOLINTNEXTLINE(readability-*): it replaces the function of libc.
extern "C" ssize_t pread(int file, void* room, size_t bytes, off_t offset) {
  const off_t bad = BadBlockIn(file);
  if (bad >= 0 && offset >= bad && offset < bad + kBlockBytes) {
    errno = EIO;
    return -1;
  }
  if (offset < bad) bytes = std::min(bytes, static_cast<size_t>(bad - offset));
  return syscall(SYS_pread64, file, room, bytes, offset);
}
