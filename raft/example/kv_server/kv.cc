// kv: puts, gets and changes what a cluster of kv_server keeps.
#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>

#include "raft/base/version.h"
#include "raft/cluster/http/web/request.h"
#include "raft/example/kv_server/client/default_servers.h"
#include "raft/example/kv_server/client/kv_client.h"
#include "raft/example/kv_server/client/kv_list.h"
#include "raft/example/kv_server/client/kv_operations.h"
#include "raft/example/kv_server/server/help_formatter.h"
#include "raft/example/kv_server/store/entity_tag.h"
#include "raft/example/kv_server/store/text.h"

namespace {

using kv::KvClient;
using raft::http::Request;
using raft::http::Response;

constexpr int kDone = 0;
constexpr int kNotDone = 1;
constexpr int kBadInput = 2;
constexpr int kUnknown = 3;

struct Arguments {
  std::string key;
  std::string value;
  std::string expected;
  std::string id;
  std::string address;
  bool learner = false;
  bool stale = false;
  bool exact = false;
  bool json = false;
  bool force = false;
  std::string file;
};

Request Ask(std::string method, std::string target,
            std::string_view body = "") {
  Request request = {std::move(method), std::move(target), {}, {}};
  request.body = body;
  return request;
}

std::string PathOf(const Arguments& given) {
  return given.exact ? "/-/kv/?key=" + kv::QueryEncode(given.key)
                     : "/-/kv/" + kv::PercentEncode(given.key);
}

int Say(const std::string& line) {
  fmt::print(stderr, "kv: {}\n", line);
  return kNotDone;
}

// Prints the body of a success, or why there was none.
int Show(const raft::Result<Response>& answer, bool prints = false) {
  if (!answer && answer.error().code == raft::ErrorCode::kUnavailable) {
    return Say(fmt::format("request failed: {}", answer.error().Text()));
  }
  if (!answer) {
    Say(fmt::format("outcome unknown: {}", answer.error().Text()));
    return kUnknown;
  }
  std::string body = answer->body;
  if (answer->status / 100 == 2) {
    if (!prints) return kDone;
    // A value is printed as it is, but no prompt is to stand behind it.
    if (isatty(STDOUT_FILENO) != 0 && !body.ends_with('\n')) body += '\n';
    std::fwrite(body.data(), 1, body.size(), stdout);
    return kDone;
  }
  while (body.ends_with('\n')) body.pop_back();
  Say(body);
  return answer->status == 400 ? kBadInput : kNotDone;
}

int Get(KvClient& client, const Arguments& given) {
  const std::string level = !given.stale  ? ""
                            : given.exact ? "&level=stale"
                                          : "?level=stale";
  return Show(client.Call(Ask("GET", PathOf(given) + level)), true);
}

int Put(KvClient& client, const Arguments& given) {
  return Show(client.Write(Ask("PUT", PathOf(given), given.value)));
}

// An empty value that is expected stands for no such key.
int CompareAndSet(KvClient& client, const Arguments& given) {
  Request request = Ask("PUT", PathOf(given), given.value);
  if (given.expected.empty()) {
    request.headers.Add("If-None-Match", "*");
  } else {
    request.headers.Add("If-Match", kv::EntityTagOf(given.expected));
  }
  return Show(client.Write(std::move(request)));
}

int Delete(KvClient& client, const Arguments& given) {
  return Show(client.Write(Ask("DELETE", PathOf(given))));
}

int List(KvClient& client, const Arguments& given) {
  return Show(kv::PrintList(client, given.key, given.json));
}

int Members(KvClient& client, const Arguments&) {
  return Show(client.Call(Ask("GET", "/-/members")), true);
}

int Add(KvClient& client, const Arguments& given) {
  const std::string vote = given.learner ? "?learner" : "";
  return Show(
      client.Call(Ask("PUT", "/-/members/" + given.id + vote, given.address)));
}

int Promote(KvClient& client, const Arguments& given) {
  const std::string action = given.force ? "/promote?force" : "/promote";
  return Show(client.Call(Ask("POST", "/-/members/" + given.id + action)));
}

int Update(KvClient& client, const Arguments& given) {
  const std::string action = given.force ? "/address?force" : "/address";
  return Show(client.Call(
      Ask("POST", "/-/members/" + given.id + action, given.address)));
}

int Backup(KvClient& client, const Arguments& given) {
  return kv::BackupCommand(client.options(), given.file, given.stale,
                           given.json);
}

int Check(KvClient& client, const Arguments& given) {
  return kv::CheckCommand(client.options(), given.json);
}

int Remove(KvClient& client, const Arguments& given) {
  return Show(client.Call(Ask("DELETE", "/-/members/" + given.id)));
}

int Transfer(KvClient& client, const Arguments& given) {
  return Show(client.Call(Ask("POST", "/-/members/" + given.id + "/lead")));
}

int Status(KvClient& client, const Arguments&) {
  return Show(client.Call(Ask("GET", "/-/status")), true);
}

// A line whenever another member leads, until it is interrupted.
int WatchLeader(KvClient& client, const Arguments&) {
  std::string last;
  while (true) {
    const auto answer = client.Call(Ask("GET", "/-/status"));
    if (!answer || answer->status != 200) return Show(answer);
    const auto status = nlohmann::json::parse(answer->body, nullptr, false);
    if (!status.is_object()) return Say("malformed status response");
    const uint64_t leader = status.value("leader", uint64_t{0});
    const std::string line =
        leader == 0 ? "no leader"
                    : fmt::format("member {} leads in term {}", leader,
                                  status.value("term", uint64_t{0}));
    if (line != last) {
      fmt::print("{}\n", line);
      if (std::fflush(stdout) != 0) return kNotDone;
    }
    last = line;
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
}

int Run(int argc, char** argv) {
  CLI::App app(
      "Read, write and administer a kv_server cluster.\n\n"
      "    kv put color blue\n"
      "    kv --servers http://127.0.0.1:9121 get color\n");
  app.name("kv")->fallthrough()->require_subcommand(0, 1);
  app.set_help_flag("-h,--help,--help-all", "print this help");
  app.option_defaults()->always_capture_default();
  app.formatter(std::make_shared<kv::HelpFormatter>());
  app.footer(
      "Exit codes: 0 success, 1 failure, 2 bad usage, 3 outcome unknown.");
  std::string servers;
  uint64_t patience_ms = 10'000;
  raft::http::TlsFiles tls;
  app.add_option(
         "--servers", servers,
         "client addresses of the servers: URL,URL...; by\n"
         "default ports 12380, 22380 and 32380 of this\n"
         "machine, or else 9121")
      ->envname("KV_SERVERS");
  app.add_option("--timeout", patience_ms,
                 "time to retry, in milliseconds (1 to 3600000)")
      ->check(CLI::Range(1, 3'600'000).description(""));
  app.add_option("--tls-cert", tls.certificate,
                 "client certificate (PEM file)");
  app.add_option("--tls-key", tls.key, "client private key (PEM file)");
  app.add_option("--tls-ca", tls.authority,
                 "CA certificate that signs the servers (PEM file)");

  Arguments given;
  std::function<int(KvClient&, const Arguments&)> chosen;
  // `example` starts with the name, and is only in the command's own help.
  const auto add = [&](const std::string& example, const char* what,
                       auto command) {
    CLI::App* const sub =
        app.add_subcommand(example.substr(0, example.find(' ')), what);
    sub->preparse_callback([=](size_t) {
      sub->description(fmt::format("{}\n\n    kv {}\n", what, example));
    });
    sub->callback([&chosen, command] { chosen = command; });
    return sub;
  };
  const auto key = [&](CLI::App* sub) {
    sub->add_option("key", given.key)->required();
    sub->add_flag("--exact", given.exact,
                  "the key is a stored_key from 'kv list --json'");
    return sub;
  };
  const auto member = [&](CLI::App* sub) {
    sub->add_option("id", given.id)->required();
    return sub;
  };
  key(add("put color blue", "set the value of a key", Put))
      ->add_option("value", given.value)
      ->required();
  key(add("get color", "print the value of a key", Get))
      ->add_flag("--stale", given.stale,
                 "read one server's state, which may be stale");
  CLI::App* const cas =
      key(add("cas color blue red", "set a key if it has the expected value",
              CompareAndSet));
  cas->add_option("expected", given.expected,
                  "empty means that the key must not exist")
      ->required();
  cas->add_option("value", given.value)->required();
  key(add("delete color", "delete a key", Delete));
  CLI::App* const list =
      add("list col", "list keys with a prefix, and their values", List);
  list->add_option("prefix", given.key);
  list->add_flag("--json", given.json,
                 "print JSON, which is unambiguous for any bytes");
  list->footer("A long list is read in pages, which are not one snapshot.");
  add("members", "list the cluster's members", Members);
  CLI::App* const joins = member(add("add 4 http://d:9021", "add a member", Add));
  joins->add_option("address", given.address, "the new member's peer URL")
      ->required();
  joins->add_flag("--learner", given.learner,
                  "add it as a learner (non-voting)");
  member(add("promote 4", "promote a learner to voter", Promote))
      ->add_flag("--force", given.force, "even if it has not caught up");
  CLI::App* const update =
      member(add("update 4 http://e:9021", "change a member's peer URL", Update));
  update->add_option("address", given.address, "the new peer URL")->required();
  update->add_flag("--force", given.force,
                   "skip the quorum and duplicate checks");
  CLI::App* const backup = add("backup store.backup", "save a backup of the store", Backup);
  backup->add_option("file", given.file, "the file to write")->required();
  backup->add_flag("--stale", given.stale,
                   "save one server's state; needs no quorum");
  backup->add_flag("--json", given.json, "print the result as JSON");
  add("check", "check that all members have the same data", Check)
      ->add_flag("--json", given.json, "print the result as JSON");
  app.set_version_flag("--version", fmt::format("kv {}", raft::kVersion),
                       "print the version and exit");
  member(add("remove 4", "remove a member permanently", Remove));
  member(add("transfer 2", "transfer leadership to a member", Transfer));
  add("status", "print one server's status", Status);
  add("watch-leader", "print the leader whenever it changes", WatchLeader);

  try {
    app.parse(argc, argv);
    if (!chosen) throw CLI::RequiredError("a command");
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error);  // --help.
    Say(fmt::format("{}; see --help", error.what()));
    return kBadInput;
  }
  kv::KvClientOptions options;
  options.servers = CLI::detail::split(servers, ',');
  options.patience = std::chrono::milliseconds(patience_ms);
  options.on_refusal = [](const std::string& refusal) {
    Say(refusal + "; trying the next member");
  };
  if (!(tls.certificate + tls.key + tls.authority).empty()) {
    auto loaded = raft::http::Tls::Load(tls);
    if (!loaded) return Say(std::string(loaded.error().Text())), kBadInput;
    options.tls = *std::move(loaded);
  }
  if (app.count("--servers") == 0) {
    const auto found =
        kv::FindDefaultServers(options.tls != nullptr, options.patience);
    if (!found) return Show(std::unexpected(found.error()));
    options.servers = *found;
  }
  const auto client = KvClient::Make(std::move(options));
  if (!client) return Say(std::string(client.error().Text())), kBadInput;
  return chosen(**client, given);
}

}  // namespace

int main(int argc, char** argv) {
  int code = kNotDone;
  try {
    code = Run(argc, argv);
  } catch (const std::system_error&) {  // From fmt::print.
    if (std::ferror(stdout) == 0) throw;
  }
  if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return code;
  Say("cannot write to standard output");
  return std::max(code, kNotDone);
}
