#include "raft/example/kv_server/server/stored_addresses.h"

#include <fmt/format.h>

#include <sstream>
#include <utility>

#include "raft/cluster/http/net/address.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"

namespace kv {

StoredAddresses::StoredAddresses(const Flags& flags, raft::Logger& logger)
    : path_(LogDirectory(flags, /*compatible=*/true) + "-members"),
      logger_(logger) {}

raft::Result<void> StoredAddresses::Load(
    std::map<raft::NodeId, std::string>& addresses) {
  raft::durable::PosixFileSystem files;
  if (files.Kind(path_) == raft::durable::PathKind::kNothing) return {};
  const auto text = raft::durable::ReadFile(files, path_);
  if (!text) return std::unexpected(text.error());
  std::istringstream words(*text);
  for (raft::NodeId id = raft::kNone; words >> id;) words >> addresses_[id];
  if (!words.eof()) {
    return raft::Fail(
        raft::ErrorCode::kBadBytes,
        fmt::format("{} must have an id and a URL in each line: correct it, or "
                    "remove it and list all members in --cluster",
                    path_));
  }
  addresses.insert(addresses_.begin(), addresses_.end());
  return {};
}

Roster& StoredAddresses::Wrap(Roster& next) {
  next_ = &next;
  return *this;
}

// A member of raftexample adds any text as an address.
void StoredAddresses::Joined(raft::NodeId id, const std::string& address) {
  if (raft::http::ParseAddress(address) &&
      std::exchange(addresses_[id], address) != address) {
    Save();
  }
  next_->Joined(id, address);
}

void StoredAddresses::Left(raft::NodeId id) {
  if (addresses_.erase(id) != 0) Save();
  next_->Left(id);
}

void StoredAddresses::Save() {
  std::string text;
  for (const auto& [id, address] : addresses_)
    text += fmt::format("{} {}\n", id, address);
  raft::durable::PosixFileSystem files;
  const auto saved = raft::durable::ReplaceFile(files, path_, text);
  if (saved) return;
  Log(&logger_, raft::LogLevel::kError,
      "{}; list all members in --cluster at the next start",
      saved.error().Text());
}

}  // namespace kv
