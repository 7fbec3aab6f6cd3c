#include "raft/example/kv_server/server/flags.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <memory>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>

#include "raft/base/version.h"
#include "raft/example/kv_server/server/help_formatter.h"
#include "raft/example/kv_server/server/memory_limit.h"
#include "raft/example/kv_server/server/network_flags.h"
#include "raft/example/kv_server/store/text.h"

namespace kv {
namespace {

std::unexpected<raft::Error> Bad(std::string detail) {
  return raft::Fail(raft::ErrorCode::kBadConfig, std::move(detail));
}

// URL,URL... are the members 1, 2 and so on; ID=URL says which it is.
raft::Result<std::map<raft::NodeId, std::string>> MembersIn(
    std::string_view list, bool secure) {
  std::map<raft::NodeId, std::string> members;
  uint64_t place = 0;
  for (const std::string& item : CLI::detail::split(std::string(list), ',')) {
    ++place;
    const size_t equals = item.find('=');
    const bool named = equals != std::string::npos;
    const auto id =
        named ? NumberFrom(std::string_view(item).substr(0, equals)) : place;
    const std::string address = named ? item.substr(equals + 1) : item;
    if (!id || *id == raft::kNone || raft::IsLocalTarget(*id)) {
      return Bad(
          fmt::format("--cluster: {}: an id must be a positive integer", item));
    }
    const auto parsed = raft::http::ParseAddress(address);
    if (!parsed) {
      return Bad(fmt::format("--cluster: {}", parsed.error().Text()));
    }
    if (parsed->tls != secure) {
      return Bad(fmt::format(
          "--cluster: {}: {}", item,
          secure ? "with --tls-cert, every address must use https://"
                 : "https:// needs --tls-cert, --tls-key and "
                   "--tls-ca"));
    }
    for (const auto& [other, there] : members) {
      if (there != address) continue;
      return Bad(
          fmt::format("--cluster: members {} and {} have the same address {}",
                      other, *id, address));
    }
    if (!members.emplace(*id, address).second) {
      return Bad(fmt::format("--cluster: member {} is listed twice", *id));
    }
  }
  return members;
}

raft::Result<Flags> Checked(Flags flags, const std::string& cluster,
                            const std::string& listen_peers,
                            const std::string& compat) {
  const auto& [certificate, key, authority] = flags.tls;
  const int files = !certificate.empty() + !key.empty() + !authority.empty();
  if (files != 0 && files != 3) {
    return Bad("--tls-cert, --tls-key and --tls-ca must be given together");
  }
  auto members = MembersIn(cluster, flags.secure());
  if (!members) return std::unexpected(std::move(members.error()));
  flags.cluster = *std::move(members);
  const auto self = flags.cluster.find(flags.id);
  if (self == flags.cluster.end()) {
    return Bad(fmt::format(
        "--id {} is not in --cluster, which must list this member's address",
        flags.id));
  }
  const bool elsewhere = !listen_peers.empty();
  const std::string& address = elsewhere ? listen_peers : self->second;
  auto own = raft::http::ParseAddress(address);
  if (!own) {
    return Bad(fmt::format("--listen-peers: {}", own.error().Text()));
  }
  flags.own = *std::move(own);
  if (!compat.empty() && compat != "raftexample") {
    return Bad(fmt::format("--compat {}: expected raftexample", compat));
  }
  flags.compatible = !compat.empty();
  if (flags.compatible && flags.lease_reads) {
    return Bad(
        "--lease-reads cannot be used with --compat: raftexample does not "
        "respect leases");
  }
  if (flags.own.tls != flags.secure()) {
    return Bad(
        fmt::format("--listen-peers: {}: must start with {}, like the "
                    "addresses in --cluster",
                    address, flags.secure() ? "https://" : "http://"));
  }
  if (flags.compatible && flags.cluster_id != Flags().cluster_id) {
    return Bad("--cluster-id must be 0x1000 with --compat raftexample");
  }
  if (!flags.admin_names.empty() && flags.peer_tls.authority.empty()) {
    return Bad(
        "--admin-names needs --peer-tls-ca, or a client could act as a peer: "
        "pass a CA that signs only members, or a file with the members' own "
        "certificates");
  }
  if (flags.data.empty()) {
    return Bad(
        "--data is required: name the directory for this member's files; "
        "'--data .' is the working directory");
  }
  if (flags.force_new_cluster) {
    flags.cluster = {*self};
    flags.join = false;
  }
  return flags;
}

// The help has the bounds in its words, not in CLI11's.
CLI::Validator Between(int least, int most) {
  return CLI::Range(least, most).description("");
}

// REQUIRES: `app` has --join and --compat.
void AddOperationFlags(CLI::App& app, Flags& flags) {
  app.set_version_flag("--version", std::string(raft::kVersion),
                       "print the version and exit");
  CLI::Option* const restore =
      app.add_option("--restore", flags.restore,
                     "create a new cluster with the members of --cluster from "
                     "a file of 'kv backup'; for the first start only")
          ->check(CLI::ExistingFile.description(""))
          ->excludes("--join", "--compat");
  app.add_flag("--force-new-cluster", flags.force_new_cluster,
               "make this member the only one of a new cluster, with the data "
               "it has; writes that only other members have are lost")
      ->excludes("--compat")
      ->excludes(restore);
  app.add_flag("--repair", flags.repair,
               "if the log or the snapshots are damaged, set them aside and "
               "get the data from the other members; for one start only")
      ->excludes("--compat", "--force-new-cluster", "--restore");
  app.add_option("--snapshot-chunk-bytes", flags.snapshot_chunk_bytes,
                 "send and load larger snapshots in chunks of this size (1024 "
                 "to 67108864)")
      ->check(Between(1024, 64 << 20));
}

raft::Result<uint64_t> SnapshotEveryIn(const std::string& text) {
  constexpr uint64_t kEntriesMax = 1'000'000'000;
  if (text == "automatic") return raft::kSnapshotAutomatically;
  uint64_t entries = 0;
  if (CLI::detail::lexical_cast(text, entries) && entries <= kEntriesMax) {
    return entries;
  }
  return Bad(fmt::format(
      "--snapshot-every: {} is neither 'automatic' nor a number from 0 to {}",
      text, kEntriesMax));
}

// Removes the rare options unless `all`, and wraps the others to 80 columns.
std::string HelpOf(CLI::App& app, bool all) {
  const std::set<std::string> common = {
      "--id",     "--cluster",  "--port",    "--join",
      "--listen", "--data",     "--tls-cert", "--tls-key",
      "--tls-ca", "--restore", "--force-new-cluster", "--repair"};
  const size_t width = 80 - app.get_formatter()->get_column_width();
  for (CLI::Option* option : app.get_options()) {
    std::string text = option->get_description();
    for (size_t line = 0; line + width < text.size(); ++line) {
      line = text.rfind(' ', line + width);
      text.at(line) = '\n';
    }
    option->description(text);
    if (!all && !common.contains(option->get_name())) app.remove_option(option);
  }
  return app.help();
}

}  // namespace

std::string LogDirectory(const Flags& flags, bool compatible) {
  if (compatible) return fmt::format("{}/raftexample-{}", flags.data, flags.id);
  const std::string usual = fmt::format("{}/kv-{}/log", flags.data, flags.id);
  std::error_code error;
  const bool is_copy =
      !std::filesystem::exists(usual, error) &&
      std::filesystem::exists(CopiedLogDirectory(flags), error);
  return is_copy ? CopiedLogDirectory(flags) : usual;
}

std::string CopiedLogDirectory(const Flags& flags) {
  return fmt::format("{}/kv-{}/wal", flags.data, flags.id);
}

raft::Result<Flags> ParseFlags(int argc, const char* const* argv,
                               std::string& help) {
  CLI::App app(
      "Run one member of a replicated key-value store built on Raftproof.\n\n"
      "    kv_server --data .\n"
      "    kv_server --data . --id 2 --cluster http://a:9021,http://b:9021\n");
  app.name("kv_server")->set_help_all_flag("--help-all", "list all options");
  app.footer(
      "Exit codes: 0 stopped by a signal or removed from the cluster, 1 failed\n"
      "while running, 2 bad usage or cannot start.");
  app.option_defaults()->always_capture_default();
  app.formatter(std::make_shared<HelpFormatter>());
  Flags flags;
  std::string cluster = "http://127.0.0.1:9021";
  std::string listen_peers;
  std::string compat;
  std::string snapshot_every = "automatic";
  flags.host = "127.0.0.1";
  app.add_option("--id", flags.id, "this member's id in --cluster");
  app.add_option("--cluster", cluster,
                 "peer addresses of all members: URL,URL... (ids 1, 2, ...) or "
                 "ID=URL,ID=URL...");
  app.add_option("--listen-peers", listen_peers,
                 "URL to listen on for peers, if it differs from this member's "
                 "address in --cluster");
  app.add_option(
      "--port", flags.port,
      "port to listen on for clients; 0 picks a free port and logs it");
  app.add_flag("--join", flags.join,
               "join a running cluster; add this member there with 'kv add'");
  app.add_option("--listen", flags.host,
                 "IP address or host name to listen on for clients");
  app.add_option("--data", flags.data,
                 "data directory; required, except with --compat");
  app.add_option(
         "--cluster-id", flags.cluster_id,
         "cluster id, the same on all members; by default, initial members "
         "derive it from --cluster and joining members learn it")
      ->default_str("");
  app.add_option(
         "--segment-bytes", flags.segment_bytes,
         "size of a write-ahead log segment, in bytes (4096 to 1000000000)")
      ->check(Between(4'096, 1'000'000'000));
  app.add_option("--unsynced-in-memory", flags.forgetful,
                 "for tests: killing the process loses unsynced writes, as a "
                 "power failure does; the value is the random seed");
  app.add_option("--snapshot-every", snapshot_every,
                 "take a snapshot after this many entries; automatic: when the "
                 "log is as large as the last snapshot, and at least 16 MiB");
  app.add_option("--quota-bytes", flags.quota.bytes,
                 "reject with status 507 any write that grows keys and values "
                 "past this size; by default, up to a third of the memory "
                 "that the process may use")
      ->default_str("")
      ->check(CLI::Range(uint64_t{1}, kNoQuota).description(""));
  app.add_option(
         "--tick", flags.tick_ms,
         "tick length and heartbeat interval, in milliseconds (1 to 10000)")
      ->check(Between(1, 10'000));
  app.add_option("--election-ticks", flags.election_ticks,
                 "election timeout, in ticks (2 to 1000)")
      ->check(Between(2, 1'000));
  app.add_option("--batch-delay", flags.batch_delay_ms,
                 "longest wait of a write for its batch under load, in "
                 "milliseconds (0 to 100)")
      ->check(Between(0, 100));
  app.add_option("--timeout", flags.patience_ms,
                 "request timeout, in milliseconds (1 to 3600000)")
      ->check(Between(1, 3'600'000));
  app.add_option("--compat", compat,
                 "raftexample: run in one cluster with etcd's raftexample");
  app.add_flag("--lease-reads", flags.lease_reads,
               "allow ?level=lease reads, which rely on clocks instead of a "
               "quorum; linearizable reads then cost as much as a write; set "
               "on all members or none");
  app.add_option("--record", flags.record,
                 "record this member's events in a file for 'raftproof view'; "
                 "the file grows without limit");
  app.add_flag("--log-json", flags.log_json, "write log lines as JSON");
  app.add_flag("--log-debug", flags.log_debug, "include debug log lines");
  app.add_option("--tls-cert", flags.tls.certificate,
                 "this member's certificate (PEM file)");
  app.add_option("--tls-key", flags.tls.key,
                 "this member's private key (PEM file)");
  app.add_option("--tls-ca", flags.tls.authority,
                 "CA certificate that signs members and clients (PEM file)");
  AddNetworkFlags(app, flags);
  AddOperationFlags(app, flags);
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp&) {
    help = HelpOf(app, /*all=*/false) + "\n--help-all has the rest.\n";
    return flags;
  } catch (const CLI::CallForAllHelp&) {
    help = HelpOf(app, /*all=*/true);
    return flags;
  } catch (const CLI::CallForVersion&) {
    help = fmt::format("kv_server {}\n", raft::kVersion);
    return flags;
  } catch (const CLI::ParseError& error) {
    return Bad(fmt::format("{}; see --help", error.what()));
  }
  const raft::Result<uint64_t> every = SnapshotEveryIn(snapshot_every);
  if (!every) return std::unexpected(every.error());
  flags.snapshot_every = *every;
  flags.explicit_cluster_id = app.count("--cluster-id") > 0;
  // As raftexample does.
  if (app.count("--data") == 0 && !compat.empty()) flags.data = ".";
  if (app.count("--quota-bytes") == 0) {
    flags.quota = QuotaForMemory(ProcessMemoryLimit(), !compat.empty());
  }
  return Checked(std::move(flags), cluster, listen_peers, compat);
}

}  // namespace kv
