#include "raft/example/kv_server/server/earlier_addresses.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <chrono>
#include <future>
#include <optional>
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
#include "raft/example/kv_server/store/entity_tag.h"
#include "raft/example/kv_server/store/machine.h"

namespace kv {
namespace {

constexpr std::chrono::milliseconds kAskEarlierAddressFor{2000};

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
  Machine machine({.addresses = flags.cluster, .digest = Sha256Of}, roster);
  if (found) {
    (void)raft::ReplayRecoverable(files, *found, /*is_intact=*/true, flags.id,
                                  machine);
  }
  return roster.address();
}

// A member refuses the stream of a node without a cluster id before it notes
// anything, and sends its own ids with the refusal.
std::optional<uint64_t> DirectoryIdAt(
    const raft::http::Address& address, raft::http::Loop& loop,
    const std::shared_ptr<raft::http::Tls>& tls) {
  using raft::http::Client;
  std::promise<raft::Result<raft::http::Response>> promise;
  auto future = promise.get_future();
  std::unique_ptr<Client> client;
  loop.RunAndWait([&] {
    raft::http::Request request;
    request.target = fmt::format("{}message/0", raft::http::kStreamPath);
    client = std::make_unique<Client>(loop, address,
                                      raft::http::ClientOptions{.tls = tls});
    client->Call(
        std::move(request), {}, kAskEarlierAddressFor,
        [&](auto response) { promise.set_value(std::move(response)); });
  });
  const auto waited = future.wait_for(kAskEarlierAddressFor);
  loop.RunAndWait([&] { client.reset(); });
  if (waited != std::future_status::ready) return std::nullopt;
  const auto response = future.get();
  if (!response) return std::nullopt;
  raft::http::PeerOptions any;
  any.own.cluster =
      raft::http::IdFrom(response->headers.Get("X-Etcd-Cluster-ID"))
          .value_or(0);
  const auto ids = raft::http::CheckResponder(any, raft::kNone, *response);
  return ids ? std::optional(ids->directory) : std::nullopt;
}

}  // namespace

EarlierAddresses::EarlierAddresses(const Flags& flags)
    : flags_(flags),
      directory_(DirectoryIdOf(flags)),
      addresses_{flags.cluster.at(flags.id)} {
  raft::durable::PosixFileSystem files;
  std::istringstream lines(
      raft::durable::ReadFile(files, AddressesPath(flags)).value_or(""));
  for (std::string line; std::getline(lines, line);) stored_.insert(line);
}

raft::Result<void> EarlierAddresses::CheckNoOriginalRuns(
    raft::http::Loop& loop, const std::shared_ptr<raft::http::Tls>& tls) {
  if (stored_ == addresses_ || directory_ == 0 ||
      directory_ != DirectoryIdOf(flags_))
    return {};
  const std::string& current = flags_.cluster.at(flags_.id);
  const std::string logged = LoggedAddress(flags_);
  std::set<std::string> earlier = stored_;
  if (!logged.empty()) earlier.insert(logged);
  earlier.erase(current);
  for (const std::string& url : earlier) {
    const auto address = raft::http::ParseAddress(url);
    if (!address || DirectoryIdAt(*address, loop, tls) != directory_) continue;
    return raft::Fail(
        raft::ErrorCode::kBadState,
        fmt::format("another process runs member {} at {}, on this data "
                    "directory or on its original. A copy would harm that "
                    "cluster: to clone it, use 'kv backup' and --restore. To "
                    "move the member, stop that process first",
                    flags_.id, url));
  }
  if (logged != current) addresses_.merge(earlier);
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
