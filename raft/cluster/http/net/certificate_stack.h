// Converts OpenSSL's lists of certificates. For the files of this folder only.
#pragma once

#include <openssl/x509.h>

#include <vector>

namespace raft::http {

// The pointers are borrowed from `stack`, which may be null.
inline std::vector<X509*> CertificatesIn(const STACK_OF(X509) * stack) {
  std::vector<X509*> certificates;
  if (stack == nullptr) return certificates;
  certificates.reserve(sk_X509_num(stack));
  for (int at = 0; at < sk_X509_num(stack); ++at) {
    certificates.push_back(sk_X509_value(stack, at));
  }
  return certificates;
}

}  // namespace raft::http
