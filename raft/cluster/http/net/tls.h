// Tls: the certificates with which a node shows who it is, and the authority
// whose certificates it believes.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/http/net/certificate.h"

namespace boost::asio::ssl {
class context;
}  // namespace boost::asio::ssl

namespace raft::http {

// Paths of PEM files; all three are needed.
struct TlsFiles {
  std::string certificate;  // Of this node, with those between it and the
                            // authority behind it.
  std::string key;          // Of the certificate; without a password.
  std::string authority;  // Certificates that sign those of nodes and clients.
};

// A use that a certificate's extensions must allow.
enum class Purpose : uint8_t { kAny, kServer, kClient };

// Both ends must show a certificate of the authority: who has none gets
// nothing. Whoever connects also wants the host that it connects to in the
// certificate. An authority may be an intermediate. Thread-safe; shared by the
// sockets that use it.
class Tls {
 public:
  // kBadConfig, naming the file, if one cannot be read or does not fit.
  static Result<std::shared_ptr<Tls>> Load(const TlsFiles& files);
  ~Tls();

  // kBadConfig with the reason, unless the authority has signed `certificate`
  // and its chain is valid today for `purpose`.
  Result<void> Verify(const Certificate& certificate, Purpose purpose) const;
  Certificate Own() const;
  // The certificates of the authority's file.
  std::vector<Certificate> Authorities() const;
  // The earliest expiry among the authority's certificates.
  std::chrono::sys_seconds AuthorityExpiry() const;

  // Reads the files, and returns true if they differ from the loaded ones.
  bool FilesChanged() const;
  // Loads the files again, for the connections that are opened from now on.
  // Changes nothing if Load fails or if `check` refuses its result.
  Result<void> Reload(const std::function<Result<void>(const Tls&)>& check);

  // The current context for a new connection.
  std::shared_ptr<boost::asio::ssl::context> ContextFor(bool accepted) const;
  // The same, valid until the next Reload.
  boost::asio::ssl::context& accepting() { return *ContextFor(true); }
  boost::asio::ssl::context& connecting() { return *ContextFor(false); }

 private:
  struct Loaded;
  explicit Tls(TlsFiles files);
  std::shared_ptr<Loaded> Current() const;

  const TlsFiles files_;
  mutable std::mutex mutex_;
  std::shared_ptr<Loaded> loaded_;  // Under mutex_.
};

}  // namespace raft::http
