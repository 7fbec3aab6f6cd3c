#include <fmt/format.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <future>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>

#include "raft/base/error.h"
#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/web/client.h"
#include "raft/cluster/http/web/request.h"
#include "raft/durable/file_system/in_order.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/snapshots/snapshot_reader.h"
#include "raft/example/kv_server/client/kv_operations.h"
#include "raft/types.h"

namespace kv {
namespace {

using raft::Result;
using raft::durable::PathKind;
using raft::http::Response;
using SteadyClock = std::chrono::steady_clock;

constexpr size_t kErrorBytesMax = 4096;
constexpr std::chrono::milliseconds kRetryPause{100};
constexpr std::chrono::seconds kProgressInterval{2};

// Returns how long `server` may be silent. It reads its whole store for the
// checksum before it responds.
std::chrono::milliseconds SilenceAllowed(KvClientOptions options,
                                         const std::string& server) {
  constexpr uint64_t kBytesPerMillisecond = 10'000;
  const std::chrono::milliseconds patience = options.patience;
  options.servers = {server};
  const auto client = KvClient::Make(std::move(options));
  if (!client) return patience;
  raft::http::Request request;
  request.target = "/-/status";
  const Result<Response> response = (*client)->CallOnce(server, request);
  if (!response) return patience;
  const auto status = nlohmann::json::parse(response->body, nullptr, false);
  const auto bytes = status.find("bytes");
  if (bytes == status.end() || !bytes->is_number_unsigned()) return patience;
  return patience + std::chrono::milliseconds(bytes->get<uint64_t>() /
                                              kBytesPerMillisecond);
}

// One attempt to fetch a backup into a temporary file, which it removes unless
// the backup is saved.
class Download {
 public:
  explicit Download(std::string path)
      : path_(std::move(path)), temporary_(path_ + ".part") {}
  ~Download() {
    if (file_) files_.Discard(temporary_);
  }
  Download(const Download&) = delete;
  Download& operator=(const Download&) = delete;

  Result<void> Fetch(const KvClientOptions& options, const std::string& server,
                     bool stale);
  // Verifies the file and gives it its name. REQUIRES: Fetch has succeeded.
  Result<raft::Snapshot> Save();
  uint64_t bytes() const { return bytes_; }
  // True if the error of Fetch would recur.
  bool hopeless() const { return hopeless_; }

 private:
  Result<void> OnHead(const Response& head);
  Result<void> OnBytes(std::string_view bytes);

  const std::string path_;
  const std::string temporary_;
  raft::durable::PosixFileSystem files_;
  std::optional<raft::durable::FileHandle> file_;
  uint64_t bytes_ = 0;
  std::string refusal_;
  bool hopeless_ = false;
  SteadyClock::time_point reported_ = SteadyClock::now();
};

Result<void> Download::OnHead(const Response& head) {
  hopeless_ = head.status != 503 && head.status != 504;
  if (head.status != 200) return {};
  // The lock tells a download in progress from the remains of a killed one.
  const bool exists = files_.Kind(temporary_) == PathKind::kFile;
  const auto file =
      files_.Open(temporary_, exists ? raft::durable::OpenMode::kWrite
                                     : raft::durable::OpenMode::kCreate);
  if (!file) return std::unexpected(file.error());
  if (auto locked = files_.Lock(*file); !locked) return locked;
  file_ = *file;
  // The remains may be another program's, with any mode.
  std::error_code error;
  std::filesystem::permissions(
      temporary_,
      std::filesystem::perms::owner_read | std::filesystem::perms::owner_write,
      error);
  if (error) {
    return raft::Fail(raft::ErrorCode::kIo,
                      fmt::format("cannot restrict {} to its owner: {}",
                                  temporary_, error.message()));
  }
  Result<void> emptied = files_.Truncate(*file, 0);
  hopeless_ = !emptied;
  return emptied;
}

Result<void> Download::OnBytes(std::string_view bytes) {
  if (!file_) {
    refusal_ += bytes.substr(0, kErrorBytesMax - refusal_.size());
    return {};
  }
  Result<void> written = files_.Write(*file_, bytes_, bytes);
  hopeless_ = !written;
  bytes_ += bytes.size();
  if (SteadyClock::now() >= reported_ + kProgressInterval) {
    reported_ = SteadyClock::now();
    fmt::print(stderr, "kv: received {} MiB\n", bytes_ >> 20U);
  }
  return written;
}

Result<void> Download::Fetch(const KvClientOptions& options,
                             const std::string& server, bool stale) {
  const auto address = raft::http::ParseAddress(server);
  if (!address) return std::unexpected(address.error());
  const std::chrono::milliseconds silence = SilenceAllowed(options, server);
  raft::http::Loop loop;
  std::unique_ptr<raft::http::Client> client;
  std::promise<Result<Response>> ended;
  raft::http::Request request;
  request.target = stale ? "/-/backup?level=stale" : "/-/backup";
  loop.RunAndWait([&] {
    client = std::make_unique<raft::http::Client>(
        loop, *address,
        raft::http::ClientOptions{.tls = options.tls, .progress = silence});
    client->Hear(
        request, [this](const Response& head) { return OnHead(head); },
        [this](std::string_view bytes) { return OnBytes(bytes); },
        [&ended](Result<Response> end) { ended.set_value(std::move(end)); });
  });
  const Result<Response> response = ended.get_future().get();
  loop.RunAndWait([&] { client.reset(); });
  if (!response) return std::unexpected(response.error());
  if (response->status == 200) return {};
  while (refusal_.ends_with('\n')) refusal_.pop_back();
  return raft::Fail(raft::ErrorCode::kUnavailable, refusal_);
}

Result<raft::Snapshot> Download::Save() {
  const auto reader = raft::durable::SnapshotReader::Open(files_, temporary_);
  if (!reader) return std::unexpected(reader.error());
  const Result<void> saved = raft::durable::InOrder(
      [&] { return (*reader)->Verify(); },
      [&] { return files_.SyncData(file_.value_or(-1)); },
      [&] { return files_.Rename(temporary_, path_); },
      [&] { return files_.SyncDirectory(raft::durable::ParentOf(path_)); });
  if (!saved) return std::unexpected(saved.error());
  file_.reset();
  return (*reader)->head();
}

int BackupFailed(std::string_view why, int code = 1) {
  fmt::print(stderr, "kv: no backup was saved: {}\n", why);
  return code;
}

int SaveAndReport(Download& download, const std::string& path, bool json) {
  const Result<raft::Snapshot> saved = download.Save();
  if (!saved) return BackupFailed(saved.error().Text());
  if (json) {
    fmt::print("{{\"index\":{},\"term\":{},\"bytes\":{}}}\n", saved->index,
               saved->term, download.bytes());
  } else {
    fmt::print("saved {}: {} bytes, as of entry {} of term {}\n", path,
               download.bytes(), saved->index, saved->term);
  }
  return 0;
}

}  // namespace

int BackupCommand(const KvClientOptions& options, const std::string& path,
                  bool stale, bool json) {
  const Result<PathKind> kind = raft::durable::PosixFileSystem().Kind(path);
  if (!kind) return BackupFailed(kind.error().Text(), 2);
  if (path.empty() ||
      (*kind != PathKind::kNothing && *kind != PathKind::kFile)) {
    return BackupFailed(fmt::format("'{}' is not a regular file", path), 2);
  }
  const auto deadline = SteadyClock::now() + options.patience;
  std::string failure;
  bool refused = false;  // A refusal says more than a failed connection.
  do {
    for (const std::string& server : options.servers) {
      Download download(path);
      const Result<void> fetched = download.Fetch(options, server, stale);
      if (fetched) return SaveAndReport(download, path, json);
      const std::string why =
          fmt::format("{}: {}", server, fetched.error().Text());
      if (download.hopeless()) return BackupFailed(why);
      const bool refuses =
          fetched.error().code == raft::ErrorCode::kUnavailable;
      if (refuses || !refused) failure = why;
      refused = refused || refuses;
    }
    std::this_thread::sleep_for(kRetryPause);
  } while (SteadyClock::now() < deadline);
  return BackupFailed(failure);
}

}  // namespace kv
