#include "harness/lin/formats/source.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <functional>
#include <new>
#include <utility>

#include "harness/lin/formats/unicode.h"

namespace harness {

// The bytes of a file descriptor or of a string, decompressed. Errors do not
// name the file.
class ByteStream {
 public:
  explicit ByteStream(std::string_view bytes) : pending_(bytes) {}
  // Owns `file`. Records its bytes in `copy` unless that is null.
  ByteStream(int file, std::optional<std::string>* copy)
      : file_(file), copy_(copy), buffer_(kBufferBytes, '\0') {}
  ByteStream(const ByteStream&) = delete;
  ByteStream& operator=(const ByteStream&) = delete;
  ~ByteStream() {
    if (is_compressed_) inflateEnd(&zlib_);
    if (file_ >= 0) close(file_);
  }

  // Returns fewer than `size` bytes only at the end. Calls `waiting` while a
  // pipe has no data.
  raft::Result<size_t> Read(char* out, size_t size,
                            const std::function<void()>& waiting) {
    size_t count = 0;
    while (count < size) {
      if (auto filled = Fill(waiting); !filled) {
        return std::unexpected(filled.error());
      }
      if (!std::exchange(is_started_, true)) DetectGzip();
      if (!in_member_ && is_compressed_) {
        // As in gzip, other bytes after a member are ignored.
        if (!pending_.starts_with(kGzipMagic)) break;
        inflateReset(&zlib_);
        in_member_ = true;
      }
      if (!is_compressed_ && pending_.empty()) break;
      const auto part = is_compressed_ ? Inflate(out + count, size - count)
                                       : Copy(out + count, size - count);
      if (!part) return part;
      count += *part;
    }
    return count;
  }

  // 0 unless the file is compressed.
  uint64_t compressed_bytes() const { return compressed_bytes_; }

 private:
  static constexpr size_t kBufferBytes = size_t{1} << 16;
  static constexpr size_t kCopyBytesMax = size_t{32} << 20;
  static constexpr std::string_view kGzipMagic = "\x1f\x8b";

  // Provides enough bytes to recognize gzip, unless the file ends.
  raft::Result<void> Fill(const std::function<void()>& waiting) {
    while (file_ >= 0 && pending_.size() < kGzipMagic.size()) {
      constexpr int kWaitMilliseconds = 100;
      pollfd input = {.fd = file_, .events = POLLIN, .revents = 0};
      while (poll(&input, 1, kWaitMilliseconds) == 0) waiting();
      const size_t kept = pending_.size();
      if (kept != 0) buffer_[0] = pending_[0];
      const ssize_t count = read(file_, &buffer_[kept], buffer_.size() - kept);
      if (count < 0 && errno != EINTR) {
        return raft::Fail(raft::ErrorCode::kIo, std::strerror(errno));
      }
      if (count == 0) close(std::exchange(file_, -1));
      pending_ = {buffer_.data(),
                  kept + static_cast<size_t>(std::max<ssize_t>(count, 0))};
      if (copy_ == nullptr || !copy_->has_value()) continue;
      std::string& copy = copy_->value();
      copy += pending_.substr(kept);
      if (copy.size() > kCopyBytesMax) copy_->reset();
    }
    return {};
  }

  void DetectGzip() {
    if (!pending_.starts_with(kGzipMagic)) return;
    constexpr int kGzipWindowBits = 16 + MAX_WBITS;
    if (inflateInit2(&zlib_, kGzipWindowBits) != Z_OK) throw std::bad_alloc();
    is_compressed_ = true;
  }

  raft::Result<size_t> Copy(char* out, size_t size) {
    const size_t count = pending_.copy(out, size);
    pending_.remove_prefix(count);
    return count;
  }

  raft::Result<size_t> Inflate(char* out, size_t size) {
    const auto available = static_cast<uInt>(std::min(size, size_t{1} << 30));
    const auto offered =
        static_cast<uInt>(std::min(pending_.size(), kBufferBytes));
    zlib_.next_in =
        reinterpret_cast<Bytef*>(const_cast<char*>(pending_.data()));
    zlib_.avail_in = offered;
    zlib_.next_out = reinterpret_cast<Bytef*>(out);
    zlib_.avail_out = available;
    const int code = inflate(&zlib_, Z_NO_FLUSH);
    if (code == Z_MEM_ERROR) throw std::bad_alloc();
    if (code != Z_OK && code != Z_STREAM_END) {
      return raft::Fail(
          raft::ErrorCode::kBadBytes,
          fmt::format("corrupt or truncated gzip file ({})",
                      zlib_.msg ? zlib_.msg : "unexpected end of file"));
    }
    in_member_ = code == Z_OK;
    pending_.remove_prefix(offered - zlib_.avail_in);
    compressed_bytes_ += offered - zlib_.avail_in;
    return available - zlib_.avail_out;
  }

  int file_ = -1;
  std::optional<std::string>* copy_ = nullptr;
  std::string buffer_;
  std::string_view pending_;  // Read, but not yet returned or inflated.
  z_stream zlib_ = {};
  uint64_t compressed_bytes_ = 0;
  bool is_started_ = false;
  bool is_compressed_ = false;
  bool in_member_ = false;
};

namespace {

std::unexpected<raft::Error> FileError(raft::ErrorCode code,
                                       std::string_view path,
                                       std::string_view what) {
  return raft::Fail(code, fmt::format("{}: {}", path, what));
}

}  // namespace

Source::Source(std::string path, std::unique_ptr<ByteStream> stream,
               const ReadLimits& limits)
    : path_(std::move(path)), stream_(std::move(stream)), limits_(limits) {}
Source::Source(Source&& other) noexcept = default;
Source::~Source() = default;

raft::Result<Source> Source::Open(const std::string& path,
                                  const ReadLimits& limits, PipeCache* pipes) {
  if (pipes != nullptr && pipes->contains(path)) {
    if (const auto& bytes = pipes->at(path)) return Of(path, *bytes, limits);
    return FileError(raft::ErrorCode::kIo, path,
                     "the pipe is too long to be read again");
  }
  const int file = path == "-" ? dup(STDIN_FILENO)
                               : open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) {
    return FileError(raft::ErrorCode::kIo, path, std::strerror(errno));
  }
  struct stat status = {};
  const bool is_pipe =
      path == "-" || fstat(file, &status) != 0 || !S_ISREG(status.st_mode);
  auto* const copy = is_pipe && pipes != nullptr
                         ? &pipes->emplace(path, "").first->second
                         : nullptr;
  return Source(path, std::make_unique<ByteStream>(file, copy), limits);
}

Source Source::Of(std::string_view path, std::string_view bytes,
                  const ReadLimits& limits) {
  return {std::string(path), std::make_unique<ByteStream>(bytes), limits};
}

raft::Result<void> Source::Extend(const char* keep) {
  window_.erase(0, static_cast<size_t>(keep - window_.data()));
  const size_t kept = window_.size();
  const size_t wanted = std::max(limits_.window_bytes, kept);
  const std::function<void()> report = [&] {
    if (limits_.progress) limits_.progress(bytes_);
  };
  // Small steps, so that a short file needs little memory.
  constexpr size_t kStepBytes = size_t{1} << 16;
  while (!at_end_ && window_.size() < kept + wanted) {
    const size_t size = window_.size();
    const size_t step = std::min(kStepBytes, kept + wanted - size);
    window_.resize(size + step);
    const auto count = stream_->Read(&window_[size], step, report);
    if (!count) {
      return FileError(count.error().code, path_, count.error().Text());
    }
    window_.resize(size + *count);
    bytes_ += *count;
    at_end_ = *count < step;
  }
  Decode(kept);
  report();
  return CheckSize();
}

raft::Result<void> Source::CheckSize() const {
  const uint64_t limit = limits_.file_bytes.value_or(kFileBytesMax);
  if (bytes_ > limit) {
    return FileError(
        raft::ErrorCode::kBadBytes, path_,
        fmt::format("the text is longer than {} bytes; raise --max-bytes",
                    limit));
  }
  const uint64_t compressed = stream_->compressed_bytes();
  if (!limits_.file_bytes && compressed != 0 && bytes_ > kFreelyInflatedBytes &&
      bytes_ / compressed >= kInflationRatioMax) {
    return FileError(raft::ErrorCode::kBadBytes, path_,
                     fmt::format("the gzip file expands more than {} times; "
                                 "set --max-bytes to read it",
                                 kInflationRatioMax));
  }
  if (at_end_ && !undecoded_.empty()) {
    return FileError(raft::ErrorCode::kBadBytes, path_,
                     "the file ends inside a UTF-16 character");
  }
  return {};
}

// Converts the bytes of the window from `from` on.
void Source::Decode(size_t from) {
  if (encoding_ == Encoding::kUnknown) {
    encoding_ = window_.starts_with("\xff\xfe")   ? Encoding::kLittleEndian
                : window_.starts_with("\xfe\xff") ? Encoding::kBigEndian
                                                  : Encoding::kUtf8;
    if (encoding_ != Encoding::kUtf8) {
      window_.erase(0, 2);
    } else if (window_.starts_with("\xef\xbb\xbf")) {
      window_.erase(0, 3);
    }
  }
  if (encoding_ == Encoding::kUtf8) return;
  undecoded_.append(window_, from);
  window_.resize(from);
  undecoded_.erase(
      0, AppendUtf16(window_, undecoded_, encoding_ == Encoding::kBigEndian));
}

}  // namespace harness
