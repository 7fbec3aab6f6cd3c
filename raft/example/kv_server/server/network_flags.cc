#include "raft/example/kv_server/server/network_flags.h"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/web/origin_policy.h"

namespace kv {
namespace {

// `take` returns false for a bad item. An empty item, as from an unset shell
// variable, is an error: it must not lift a restriction.
template <typename Take>
CLI::Option* AddListFlag(CLI::App& app, const std::string& name,
                         const std::string& item_name, const std::string& help,
                         Take take) {
  const auto take_all = [=](const std::vector<std::string>& lists) {
    for (const std::string& list : lists) {
      for (const std::string& item : CLI::detail::split(list, ',')) {
        if (!item.empty() && take(item)) continue;
        throw CLI::ValidationError(
            name, fmt::format("'{}' is no {}", item, item_name));
      }
    }
    return true;
  };
  return app.add_option(name, take_all, help)
      ->type_name(item_name + ",...")
      ->take_all();
}

void AddAccessFlags(CLI::App& app, Flags& flags) {
  AddListFlag(app, "--admin-names", "NAME",
              "allow membership changes, transfers and backups only to "
              "certificates with one of these common or alternative names; "
              "needs --peer-tls-ca",
              [&flags](const std::string& name) {
                flags.admin_names.push_back(name);
                return true;
              })
      ->needs("--tls-cert");
  AddListFlag(app, "--allow-origin", "URL",
              "accept writes from web pages of these origins, besides the "
              "server's own",
              [&flags](const std::string& text) {
                const auto origin = raft::http::ParseOrigin(text);
                if (origin) flags.allowed_origins.push_back(*origin);
                return origin.has_value();
              });
  AddListFlag(app, "--allow-host", "HOST",
              "accept these names in the Host header, besides IP addresses "
              "and the names of this machine and the members",
              [&flags](const std::string& host) {
                const auto url =
                    raft::http::ParseAddress("http://" + host + ":1");
                if (url) flags.allowed_hosts.push_back(url->host);
                return url.has_value();
              });
}

}  // namespace

void AddNetworkFlags(CLI::App& app, Flags& flags) {
  app.add_option_function<std::string>(
      "--advertise",
      [&flags](const std::string& url) {
        const auto address = raft::http::ParseAddress(url);
        if (!address || raft::http::IsWildcard(address->host) ||
            address->tls != flags.secure()) {
          throw CLI::ValidationError(
              "--advertise", std::string("expected ") +
                                 (flags.secure() ? "https" : "http") +
                                 "://HOST:PORT, where clients can connect");
        }
        flags.advertise = *address;
      },
      "URL at which clients reach this member; by default --listen and --port, "
      "with the host from --cluster in place of 0.0.0.0");
  CLI::Option* const authority =
      app.add_option("--peer-tls-ca", flags.peer_tls.authority,
                     "CA certificate that signs members (PEM file); --tls-ca "
                     "then applies to the client port only")
          ->check(CLI::Validator(CLI::ExistingFile).description(""))
          ->needs("--tls-cert");
  CLI::Option* const certificate =
      app.add_option("--peer-tls-cert", flags.peer_tls.certificate,
                     "certificate for peers, if not --tls-cert (PEM file)")
          ->needs(authority);
  certificate->needs(app.add_option("--peer-tls-key", flags.peer_tls.key,
                                    "private key of --peer-tls-cert (PEM file)")
                         ->needs(certificate));
  AddAccessFlags(app, flags);
}

}  // namespace kv
