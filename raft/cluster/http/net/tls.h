// Tls: the certificates with which a node shows who it is, and the authority
// whose certificates it believes.
#pragma once

#include <memory>
#include <string>

#include "raft/base/error.h"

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

// Both ends must show a certificate of the authority: who has none gets
// nothing. Whoever connects also wants the host that it connects to in the
// certificate. Immutable; shared by the sockets that use it.
class Tls {
 public:
  // kBadConfig, naming the file, if one cannot be read or does not fit.
  static Result<std::shared_ptr<Tls>> Load(const TlsFiles& files);
  ~Tls();

  // kBadConfig, saying why, if who believes the same authority would refuse
  // this node's certificate today.
  Result<void> VerifyOwn() const;

  boost::asio::ssl::context& accepting() { return *accepting_; }
  boost::asio::ssl::context& connecting() { return *connecting_; }

 private:
  Tls();
  std::unique_ptr<boost::asio::ssl::context> accepting_;
  std::unique_ptr<boost::asio::ssl::context> connecting_;
};

}  // namespace raft::http
