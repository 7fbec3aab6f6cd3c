#include "raft/example/kv_server/server/earlier_addresses.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <future>
#include <optional>
#include <span>
#include <sstream>
#include <utility>

#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/peer/peer_checks.h"
#include "raft/cluster/http/web/client.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/recoverable.h"
#include "raft/cluster/node/replay.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/example/kv_server/server/disk.h"
#include "raft/example/kv_server/server/listeners.h"
#include "raft/example/kv_server/store/machine.h"

namespace kv {
namespace {

constexpr std::chrono::milliseconds kAskEarlierAddressFor{2000};
constexpr size_t kEarlierAddressesMax = 8;

std::string AddressesPath(const Flags& flags) {
  return raft::durable::Join(
      raft::durable::ParentOf(LogDirectory(flags, /*compatible=*/false)),
      "addresses");
}

// Opening the log reports an identity file that cannot be read.
uint64_t DirectoryIdOf(const Flags& flags) {
  if (flags.compatible) return 0;
  raft::durable::PosixFileSystem files;
  const auto record = raft::ReadIdentityRecord(
      files, DiskOptionsOf(flags, /*compatible=*/false).snapshot_directory);
  return record ? record->directory : 0;
}

class OwnAddress : public Roster {
 public:
  explicit OwnAddress(raft::NodeId id) : id_(id) {}
  void Joined(raft::NodeId id, const std::string& address) override {
    if (id == id_) address_ = address;
  }
  void Left(raft::NodeId /*id*/) override {}
  const std::string& address() const { return address_; }

 private:
  const raft::NodeId id_;
  std::string address_;
};

// Empty if the readable log does not name the member. Opening the log reports
// any damage.
std::string LoggedAddress(const Flags& flags) {
  raft::durable::PosixFileSystem files;
  const auto found =
      raft::FindRecoverable(files, DiskOptionsOf(flags, /*compatible=*/false));
  OwnAddress roster(flags.id);
  Machine machine({.addresses = flags.cluster, .members_only = true}, roster);
  if (found) {
    (void)raft::ReplayRecoverable(files, *found, /*is_intact=*/true, flags.id,
                                  machine);
  }
  return roster.address();
}

// A member refuses the stream of a node without a cluster id before it notes
// anything, and sends its own ids with the refusal.
std::optional<uint64_t> DirectoryIdIn(const raft::http::Response& refusal) {
  raft::http::PeerOptions any;
  any.own.cluster =
      raft::http::IdFrom(refusal.headers.Get("X-Etcd-Cluster-ID")).value_or(0);
  const auto ids = raft::http::CheckResponder(any, raft::kNone, refusal);
  return ids ? std::optional(ids->directory) : std::nullopt;
}

// Queries all `urls` at once. Returns one that has `directory`, or "".
std::string FindDirectory(uint64_t directory, std::span<const std::string> urls,
                          raft::http::Loop& loop,
                          const std::shared_ptr<raft::http::Tls>& tls) {
  using raft::http::Client;
  std::promise<void> responded;
  const std::future<void> all = responded.get_future();
  // These belong to the loop until the clients are gone.
  std::vector<std::unique_ptr<Client>> clients;
  std::string found;
  size_t pending = urls.size() + 1;
  const auto finish = [&] {
    if (--pending == 0) responded.set_value();
  };
  const auto query = [&](const std::string& url) {
    const auto address = raft::http::ParseAddress(url);
    if (!address) return finish();
    raft::http::Request request;
    request.target = fmt::format("{}message/0", raft::http::kStreamPath);
    request.headers.Add(raft::http::kPeerHeader, "1");
    clients.push_back(std::make_unique<Client>(
        loop, *address, raft::http::ClientOptions{.tls = tls}));
    clients.back()->Call(
        std::move(request), {}, kAskEarlierAddressFor,
        [&found, &finish, directory, url](auto response) {
          if (response && DirectoryIdIn(*response) == directory) found = url;
          finish();
        });
  };
  loop.RunAndWait([&] {
    std::ranges::for_each(urls, query);
    finish();
  });
  all.wait_for(kAskEarlierAddressFor);
  loop.RunAndWait([&] { clients.clear(); });
  return found;
}

}  // namespace

EarlierAddresses::EarlierAddresses(const Flags& flags)
    : flags_(flags),
      directory_(DirectoryIdOf(flags)),
      addresses_{flags.cluster.at(flags.id)} {
  raft::durable::PosixFileSystem files;
  std::istringstream lines(
      raft::durable::ReadFile(files, AddressesPath(flags)).value_or(""));
  for (std::string line; std::getline(lines, line);) stored_.push_back(line);
}

raft::Result<void> EarlierAddresses::CheckNoOriginalRuns(
    raft::http::Loop& loop, const std::shared_ptr<raft::http::Tls>& tls) {
  if (directory_ == 0 || directory_ != DirectoryIdOf(flags_)) return {};
  const std::string current = addresses_.front();
  const std::string logged =
      stored_ == addresses_ ? current : LoggedAddress(flags_);
  std::vector<std::string> urls = {current};
  const auto add = [&](const std::string& url) {
    if (!url.empty() && urls.size() <= kEarlierAddressesMax &&
        std::ranges::count(urls, url) == 0)
      urls.push_back(url);
  };
  add(logged);
  std::ranges::for_each(stored_, add);
  // This process has just listened at its own address.
  const bool is_free = flags_.own == OwnPeerAddress(flags_);
  const std::string original = FindDirectory(
      directory_, std::span(urls).subspan(is_free ? 1 : 0), loop, tls);
  if (!original.empty()) {
    return raft::Fail(
        raft::ErrorCode::kBadState,
        fmt::format("another process runs member {} at {}, on this data "
                    "directory or on its original. A copy would harm that "
                    "cluster: to clone it, use 'kv backup' and --restore. To "
                    "move the member, stop that process first",
                    flags_.id, original));
  }
  if (logged != current) addresses_ = std::move(urls);
  return {};
}

void EarlierAddresses::Save(raft::Logger& logger) const {
  if (flags_.compatible || stored_ == addresses_) return;
  raft::durable::PosixFileSystem files;
  const raft::Result<void> saved = raft::durable::ReplaceFile(
      files, AddressesPath(flags_),
      fmt::format("{}\n", fmt::join(addresses_, "\n")));
  if (saved) return;
  Log(&logger, raft::LogLevel::kWarn,
      "{}; the next start reads this member's address from its log",
      saved.error().Text());
}

}  // namespace kv
