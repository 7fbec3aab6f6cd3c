// One member of a replicated service with its log and its state in SQLite.
// Start it three times, with the ids 1 to 3 and the same addresses.
#include <charconv>
#include <cstdint>
#include <exception>
#include <iostream>
#include <memory>
#include <sstream>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/peer/http_transport.h"
#include "raft/cluster/node/node.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/example/sqlite/sqlite_log.h"
#include "raft/example/sqlite/sqlite_state.h"

namespace {

constexpr const char* kUsage =
    "usage: sqlite_node ID DIRECTORY HOST:PORT...\n"
    "ID is this member's position among the addresses, from 1.\n"
    "Each input line is a request: `add KEY AMOUNT` or `get KEY`.\n";
constexpr uint64_t kDeadlineTicks = 100;

template <typename T>
T Must(raft::Result<T> result) {
  if (!result) throw std::runtime_error(std::string(result.error().Text()));
  return std::move(result).value();
}

uint64_t Number(const std::string& text, uint64_t max) {
  uint64_t number = 0;
  const char* const end = text.data() + text.size();
  if (std::from_chars(text.data(), end, number).ptr != end || number == 0 ||
      number > max) {
    throw std::runtime_error("expected a number from 1 to " +
                             std::to_string(max) + ", not '" + text + "'");
  }
  return number;
}

// Creates the directory, and keeps other processes out while `files` lives.
void Claim(raft::durable::FileSystem& files, const std::string& directory) {
  using enum raft::durable::OpenMode;
  const auto is_new = [&](const std::string& path) {
    return Must(files.Kind(path)) == raft::durable::PathKind::kNothing;
  };
  if (is_new(directory)) Must(files.MakeDirectory(directory));
  Must(files.SyncDirectory(directory + "/.."));
  const std::string lock = directory + "/lock";
  Must(files.Lock(Must(files.Open(lock, is_new(lock) ? kCreate : kWrite))));
}

std::string Respond(raft::Node& node, const std::string& request) {
  std::istringstream in(request);
  std::string verb;
  std::string key;
  int32_t amount = 0;
  in >> verb >> key;
  if (verb == "add") in >> amount;
  if (!in || !(in >> std::ws).eof() || (verb != "add" && verb != "get")) {
    return "refused: expected `add KEY AMOUNT` or `get KEY`";
  }
  if (const auto leader = node.WaitForLeader(kDeadlineTicks); !leader) {
    return "refused: " + std::string(leader.error().Text());
  }
  const raft::Payload command(key + " " + std::to_string(amount));
  const raft::Answer answer = verb == "add"
                                  ? node.Propose(command, kDeadlineTicks)
                                  : node.Read(key, kDeadlineTicks);
  if (answer.outcome == raft::Outcome::kApplied) return answer.value;
  const bool refused = answer.outcome == raft::Outcome::kRefused;
  return (refused ? "refused: " : "unknown: ") + answer.detail;
}

void Serve(raft::NodeId id, const std::string& directory,
           const std::vector<std::string>& addresses) {
  raft::NodeOptions options;
  options.config = raft::Config::Recommended(id);
  options.snapshot_bytes_max = 900'000'000;  // SQLite limits a row to 1 GB.
  // Commits the state and compacts the log after this many entries.
  options.snapshot_every = options.log_kept = 100;
  options.on_failure = [](const raft::Error& error) {
    std::cerr << "sqlite_node: stopped: " << error.Text() << '\n';
  };
  raft::http::ServerOptions listener;
  for (const std::string& address : addresses) {
    const size_t colon = address.rfind(':');
    const uint16_t port = Number(address.substr(colon + 1), UINT16_MAX);
    options.founders.push_back({options.founders.size() + 1, {}});
    if (options.founders.size() == id) {
      listener = {.host = address.substr(0, colon), .port = port};
    }
  }
  raft::http::PeerOptions peer;
  peer.own.node = id;
  raft::http::Loop loop;
  raft::http::HttpTransport transport(loop, peer, listener);

  raft::durable::PosixFileSystem files;
  Claim(files, directory);
  auto log = Must(sqlite_example::SqliteLog::Open({directory + "/log.db"},
                                                  *options.executor));
  const auto state =
      Must(sqlite_example::SqliteState::Open({directory + "/state.db"}));
  const auto node =
      Must(raft::Node::Start(options, std::move(log), transport, *state));
  for (const raft::Peer& member : options.founders) {
    Must(transport.SetMember(member.id, "http://" + addresses[member.id - 1]));
  }
  for (std::string request; std::getline(std::cin, request);) {
    std::cout << Respond(*node, request) << '\n' << std::flush;
  }
  if (node->GetGlance().stopped) throw std::runtime_error("the node failed");
  Must(node->Stop());
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc < 4) {
    std::cerr << kUsage;
    return 2;
  }
  Serve(Number(argv[1], argc - 3), argv[2], {argv + 3, argv + argc});
  return 0;
} catch (const std::exception& failure) {
  std::cerr << "sqlite_node: " << failure.what() << '\n';
  return 2;
}
