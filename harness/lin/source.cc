#include "harness/lin/source.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>

namespace harness {
namespace {

std::unexpected<raft::Error> Fail(raft::ErrorCode code, const std::string& path,
                                  std::string_view what) {
  return raft::Fail(code, fmt::format("{}: {}", path, what));
}

// The size of a file that is none, or may be packed, is a guess.
size_t SizeOf(int file) {
  struct stat facts = {};
  const bool known = fstat(file, &facts) == 0 && facts.st_size > 0;
  return known ? static_cast<size_t>(facts.st_size) : 0;
}

}  // namespace

raft::Result<Source> Source::Read(const std::string& path) {
  constexpr unsigned kChunk = 1 << 20;
  const int file = path == "-" ? dup(STDIN_FILENO)
                               : open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return Fail(raft::ErrorCode::kIo, path, std::strerror(errno));
  Source source;
  // One more than there is, so that the end is met with the first chunk.
  const size_t first = SizeOf(file) + 1;
  source.bytes_.Reserve(first);
  const std::unique_ptr<gzFile_s, int (*)(gzFile)> packed(gzdopen(file, "rb"),
                                                          gzclose);
  if (packed == nullptr) throw std::bad_alloc();
  gzbuffer(packed.get(), kChunk / 4);
  for (size_t chunk = std::clamp<size_t>(first, 1 << 12, kChunk);;) {
    const size_t before = source.bytes_.size();
    source.bytes_.Resize(before + chunk);
    const int read = gzread(packed.get(), source.bytes_.data() + before,
                            static_cast<unsigned>(chunk));
    source.bytes_.Resize(before + static_cast<size_t>(std::max(read, 0)));
    int code = Z_OK;
    const std::string_view why = gzerror(packed.get(), &code);
    if (code == Z_ERRNO) {
      return Fail(raft::ErrorCode::kIo, path, std::strerror(errno));
    }
    if (code != Z_OK && code != Z_STREAM_END) {
      return Fail(raft::ErrorCode::kBadBytes, path,
                  fmt::format("corrupt or truncated gzip file ({})",
                              why.substr(why.find(": ") + 2)));
    }
    if (read < static_cast<int>(chunk)) break;
    chunk = kChunk;
  }
  const std::string_view text = source.text();
  if (text.starts_with("\xef\xbb\xbf")) source.begin_ = 3;
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff")) {
    return Fail(raft::ErrorCode::kBadBytes, path,
                "the file is UTF-16; convert it to UTF-8");
  }
  return source;
}

Source Source::Of(std::string_view text) {
  Source source;
  source.bytes_.Resize(text.size());
  std::copy(text.begin(), text.end(), source.bytes_.data());
  if (text.starts_with("\xef\xbb\xbf")) source.begin_ = 3;
  return source;
}

}  // namespace harness
