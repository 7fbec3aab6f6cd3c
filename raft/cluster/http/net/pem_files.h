// Loads PEM files into a TLS context. OpenSSL's own functions for this open
// the files without close-on-exec, so a child could inherit the private key.
// For the files of this folder only.
#pragma once

#include <openssl/ssl.h>

#include <boost/system/error_code.hpp>
#include <cstddef>
#include <string>

namespace raft::http {

// Like SSL_CTX_use_certificate_chain_file.
boost::system::error_code UseCertificateChain(SSL_CTX* context,
                                              const std::string& path);

// Like SSL_CTX_use_PrivateKey_file. Sets `encrypted` and fails if the key needs
// a password.
boost::system::error_code UsePrivateKey(SSL_CTX* context,
                                        const std::string& path,
                                        bool& encrypted);

// Like SSL_CTX_load_verify_file. A file without a certificate is an error.
boost::system::error_code TrustAuthorities(SSL_CTX* context,
                                           const std::string& path);

// Returns a hash of the content. An unreadable file counts as empty.
size_t HashOfFile(const std::string& path);

}  // namespace raft::http
