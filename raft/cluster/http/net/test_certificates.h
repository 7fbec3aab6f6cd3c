// Certificates for tests, made on the spot: none in the project can expire.
#pragma once

#include <string>

#include "raft/cluster/http/net/tls.h"

namespace raft::http {

// What a certificate is to be like.
struct CertificateWish {
  std::string name;                // Of its files.
  std::string host = "127.0.0.1";  // An IP address that it is for.
  int days = 1;                    // How long it is good; negative: it was.
  std::string usage = {};          // Its extendedKeyUsage; empty: none.
};

// Signs certificates. Its own is in the file `authority` of what it makes.
class TestAuthority {
 public:
  // Files are written to $TEST_TMPDIR, and begin with `name`.
  explicit TestAuthority(std::string name);
  ~TestAuthority();
  TestAuthority(const TestAuthority&) = delete;
  TestAuthority& operator=(const TestAuthority&) = delete;

  TlsFiles Sign(const CertificateWish& wish);

 private:
  struct Keys;
  std::string name_;
  std::unique_ptr<Keys> keys_;
};

}  // namespace raft::http
