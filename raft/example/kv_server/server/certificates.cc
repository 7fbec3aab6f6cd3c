#include "raft/example/kv_server/server/certificates.h"

#include <fmt/format.h>

#include <chrono>
#include <string_view>
#include <utility>

#include "raft/cluster/http/net/certificate.h"
#include "raft/example/kv_server/server/listeners.h"

namespace kv {

using raft::http::Purpose;
using raft::http::Tls;

raft::Result<void> Certificates::Load(const Flags& flags) {
  if (!flags.secure()) return {};
  has_administrators_ = !flags.admin_names.empty();
  peer_host_ = OwnPeerAddress(flags).host;
  if (flags.advertise) advertised_host_ = flags.advertise->host;
  client_.certificate = "--tls-cert " + flags.tls.certificate;
  client_.authority = "--tls-ca " + flags.tls.authority;
  peer_ = client_;
  raft::http::TlsFiles peer_files = flags.tls;
  if (!flags.peer_tls.certificate.empty()) {
    peer_files = flags.peer_tls;
    peer_.certificate = "--peer-tls-cert " + peer_files.certificate;
  }
  const auto load = [this](Port& port, const raft::http::TlsFiles& files) {
    auto tls = Tls::Load(files);
    if (!tls) return raft::Result<void>(std::unexpected(tls.error()));
    port.tls = *std::move(tls);
    return Check(port, *port.tls);
  };
  if (flags.peer_tls.authority.empty()) return load(peer_, peer_files);
  peer_files.authority = flags.peer_tls.authority;
  peer_.authority = "--peer-tls-ca " + peer_files.authority;
  if (auto loaded = load(peer_, peer_files); !loaded) return loaded;
  return load(client_, flags.tls);
}

// A member both accepts connections from its peers and connects to them.
raft::Result<void> Certificates::Check(const Port& port, const Tls& tls) const {
  const raft::http::Certificate own = tls.Own();
  const bool shared = client_.certificate == peer_.certificate;
  const bool for_peers = &port == &peer_ || shared;
  const bool for_clients = &port == &client_ || shared;
  // With a peer CA and a single certificate, --tls-ca signs only the clients.
  const Port& signer = for_peers ? peer_ : client_;
  const Tls& trust = &signer == &port ? tls : *signer.tls;
  raft::Result<void> verified = trust.Verify(own, Purpose::kServer);
  if (verified && for_peers) verified = trust.Verify(own, Purpose::kClient);
  if (!verified) {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format("{} fails verification against {}: {}", port.certificate,
                    signer.authority, verified.error().Text()));
  }
  const auto lacks = [&](const std::string& host, std::string_view flag) {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format("{} is not for {}, this member's host in {}: add the host "
                    "to the certificate's subjectAltName",
                    port.certificate, host, flag));
  };
  if (for_peers && !own.MatchesHost(peer_host_)) {
    return lacks(peer_host_, "--cluster");
  }
  if (for_clients && !advertised_host_.empty() &&
      !own.MatchesHost(advertised_host_)) {
    return lacks(advertised_host_, "--advertise");
  }
  if (!has_administrators_ || client_.tls == nullptr) return {};
  return &port == &peer_ ? CheckSeparation(tls, *client_.tls)
                         : CheckSeparation(*peer_.tls, tls);
}

// A peer can change the membership and read all data, whatever its name.
raft::Result<void> Certificates::CheckSeparation(const Tls& peers,
                                                 const Tls& clients) const {
  for (const raft::http::Certificate& authority : clients.Authorities()) {
    if (!peers.Verify(authority, Purpose::kAny)) continue;
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format("--admin-names: {} trusts '{}' of {}, so a client could "
                    "act as a peer: give it a CA that signs only members, or "
                    "the members' own certificates",
                    peer_.authority, authority.Subject(), client_.authority));
  }
  return {};
}

void Certificates::Refresh(bool forced) {
  if (forced && peer_.tls == nullptr) {
    Log(&logger_, raft::LogLevel::kInfo, "there are no certificates to reload");
  }
  Refresh(peer_, forced);
  Refresh(client_, forced);
}

// Refused files are tried again each time: a certificate may become valid.
void Certificates::Refresh(Port& port, bool forced) {
  if (port.tls == nullptr) return;
  std::string problem;
  if (forced || port.tls->FilesChanged()) {
    const raft::Result<void> reloaded =
        port.tls->Reload([&](const Tls& fresh) { return Check(port, fresh); });
    if (reloaded) {
      Log(&logger_, raft::LogLevel::kInfo, "reloaded {} and {}",
          port.certificate, port.authority);
    } else {
      problem = fmt::format("the old certificates stay in use: {}",
                            reloaded.error().Text());
    }
  } else if (port.tls->Own().Expiry() <
             std::chrono::floor<std::chrono::seconds>(
                 std::chrono::system_clock::now())) {
    problem = fmt::format(
        "{} has expired: new connections fail until the file "
        "is renewed",
        port.certificate);
  }
  if (!problem.empty() && (forced || problem != port.problem)) {
    Log(&logger_, raft::LogLevel::kError, "{}", problem);
  }
  port.problem = std::move(problem);
}

std::string Certificates::Metrics() const {
  if (peer() == nullptr) return {};
  constexpr std::string_view kName =
      "raftproof_certificate_expiry_timestamp_seconds";
  std::string text = fmt::format(
      "# HELP {0} When a certificate in use expires, in Unix time.\n"
      "# TYPE {0} gauge\n",
      kName);
  const auto add = [&](std::string_view which, std::chrono::sys_seconds time) {
    text += fmt::format("{}{{certificate=\"{}\"}} {}\n", kName, which,
                        time.time_since_epoch().count());
  };
  add("peer", peer()->Own().Expiry());
  add("peer_ca", peer()->AuthorityExpiry());
  add("client", client()->Own().Expiry());
  add("client_ca", client()->AuthorityExpiry());
  return text;
}

}  // namespace kv
