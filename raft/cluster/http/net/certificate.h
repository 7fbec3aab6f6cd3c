// Certificate: an X.509 certificate, with the intermediates that came with it.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

struct x509_st;  // OpenSSL's X509.

namespace raft::http {

// Immutable; copies share the data. Tls::Verify decides whether to trust it.
class Certificate {
 public:
  // Shares ownership with the caller. REQUIRES: no pointer is null.
  Certificate(x509_st* leaf, const std::vector<x509_st*>& intermediates);

  // Returns true if a TLS client would accept the certificate for `host`, which
  // is a DNS name or an IP address without brackets.
  bool MatchesHost(const std::string& host) const;
  // Returns true if `name` equals a common name of the subject, or a DNS, email
  // or URI alternative name. A wildcard stands only for itself.
  bool HasName(std::string_view name) const;
  // The subject in the form of RFC 2253, with control characters escaped.
  std::string Subject() const;
  std::chrono::sys_seconds Expiry() const;

 private:
  friend class Tls;
  using Shared = std::shared_ptr<x509_st>;
  Shared leaf_;
  std::vector<Shared> intermediates_;
};

}  // namespace raft::http
