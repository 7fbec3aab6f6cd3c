#include "harness/trace/files.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <system_error>

#include "harness/trace/trace.pb.h"

namespace harness {
namespace {

std::unexpected<raft::Error> Fail(const std::string& path,
                                  std::string_view what) {
  return raft::Fail(raft::ErrorCode::kIo, fmt::format("{}: {}", path, what));
}

// What `path` leads to, which need not be there.
std::filesystem::path BehindLinks(std::filesystem::path path,
                                  std::error_code& error) {
  constexpr int kLinksMost = 40;  // As many as Linux follows.
  for (int i = 0; i <= kLinksMost; ++i) {
    const auto status = std::filesystem::symlink_status(path, error);
    if (status.type() == std::filesystem::file_type::not_found) error.clear();
    if (error || !std::filesystem::is_symlink(status)) return path;
    const auto next = std::filesystem::read_symlink(path, error);
    if (error) return path;
    path = path.parent_path() / next;
  }
  error = std::make_error_code(std::errc::too_many_symbolic_link_levels);
  return path;
}

// Errors name the file by `path`.
raft::Result<void> Fill(std::ofstream& file, const std::string& path,
                        const std::function<void(std::ostream&)>& write) {
  write(file);
  file.close();  // What is still in the buffer may fail, too.
  if (!file) return Fail(path, "write failed; is the disk full?");
  return {};
}

// Long enough to tell kinds of files apart: few schedules begin so.
struct Kind {
  std::string_view begins;
  std::string_view what;
};
constexpr Kind kKinds[] = {
    {"\x1f\x8b\x08", "gzip-compressed"},     {"\xfd\x37zXZ", "xz-compressed"},
    {"\x28\xb5\x2f\xfd", "zstd-compressed"}, {"PK\x03\x04", "a zip archive"},
    {"\x7f\x45LF", "an executable"},
};

bool IsVisible(char c) { return c > ' ' && c <= '~'; }

bool IsText(char c) {
  return IsVisible(c) || c == ' ' || c == '\n' || c == '\t' || c == '\r';
}

// The first characters that can be seen: without spaces, byte order marks, and
// the zeros of wide characters.
std::string VisibleStart(std::string_view bytes) {
  constexpr size_t kEnough = 128;
  std::string start;
  for (const char c : bytes.substr(0, kEnough)) {
    if (IsVisible(c)) start += c;
  }
  return start;
}

bool BeginsAsTrace(std::string_view bytes) {
  const std::string start = VisibleStart(bytes);
  if (start.starts_with("#proto-")) return true;  // What ToText begins with.
  const auto* trace = raftproof::Trace::descriptor();
  for (int i = 0; i < trace->field_count(); ++i) {
    const std::string name(trace->field(i)->name());
    if (start.starts_with(name + ":") || start.starts_with(name + "{") ||
        start.starts_with(name + "<")) {
      return true;
    }
  }
  return false;
}

}  // namespace

raft::Result<std::string> ReadFile(const std::string& path) {
  const std::string place = path == "-" ? "/dev/stdin" : path;
  std::error_code error;
  const auto status = std::filesystem::status(place, error);
  if (error) return Fail(path, error.message());
  if (!std::filesystem::is_regular_file(status) &&
      !std::filesystem::is_fifo(status)) {
    return Fail(path, "not a regular file or pipe");
  }
  std::ifstream file(place, std::ios::binary);
  if (!file) return Fail(path, std::strerror(errno));
  std::ostringstream text;
  // Of an empty file nothing can be taken, which is no failure.
  if (file.peek() != std::ifstream::traits_type::eof()) text << file.rdbuf();
  if (file.bad() || text.fail()) return Fail(path, "read failed");
  return std::move(text).str();
}

raft::Result<void> ReplaceFile(
    const std::string& path, const std::function<void(std::ostream&)>& write) {
  std::error_code error;
  // Asked of the path itself: what links in /proc lead to has no other name.
  const auto status = std::filesystem::status(path, error);
  if (std::filesystem::exists(status) &&
      !std::filesystem::is_regular_file(status)) {
    std::ofstream file(path, std::ios::binary);
    return file ? Fill(file, path, write) : Fail(path, std::strerror(errno));
  }
  const std::filesystem::path target = BehindLinks(path, error);
  if (error) return Fail(path, error.message());
  const std::string unfinished = target.string() + ".part";
  std::ofstream file(unfinished, std::ios::binary | std::ios::trunc);
  if (!file) return Fail(path, std::strerror(errno));
  raft::Result<void> written = Fill(file, path, write);
  if (written) {
    std::filesystem::rename(unfinished, target, error);
    if (!error) return {};
    written = Fail(path, error.message());
  }
  std::filesystem::remove(unfinished, error);
  return written;
}

raft::Result<void> WriteFile(const std::string& path, std::string_view text) {
  return ReplaceFile(path, [text](std::ostream& file) { file << text; });
}

raft::Result<void> MayHoldAReport(const std::string& path) {
  std::error_code missing;
  if (!std::filesystem::is_regular_file(path, missing)) return {};
  char first = '<';
  std::ifstream(path, std::ios::binary) >> first;
  if (first == '<') return {};
  return Fail(path, "not an earlier report; refusing to overwrite it");
}

bool IsMeantAsTrace(std::string_view bytes) {
  const auto text =
      static_cast<size_t>(std::count_if(bytes.begin(), bytes.end(), IsText));
  return text * 8 >= bytes.size() * 7 || BeginsAsTrace(bytes);
}

std::string_view KnownKind(std::string_view bytes) {
  for (const Kind& kind : kKinds) {
    if (bytes.starts_with(kind.begins)) return kind.what;
  }
  return {};
}

raft::Result<void> MakeOutFolder(const std::string& folder) {
  std::error_code failed;
  std::filesystem::create_directories(folder, failed);
  if (!failed && access(folder.c_str(), W_OK) != 0) {
    failed = std::error_code(errno, std::generic_category());
  }
  if (!failed) return {};
  return raft::Fail(raft::ErrorCode::kIo,
                    "--out: " + folder + ": " + failed.message());
}

}  // namespace harness
