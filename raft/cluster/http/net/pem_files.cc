#include "raft/cluster/http/net/pem_files.h"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <array>
#include <boost/asio/ssl/error.hpp>
#include <functional>
#include <memory>

namespace raft::http {
namespace {

using boost::system::error_code;

struct Free {
  void operator()(BIO* file) const { BIO_free(file); }
  void operator()(X509* certificate) const { X509_free(certificate); }
  void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
};

template <typename T>
using Owned = std::unique_ptr<T, Free>;

Owned<BIO> Open(const std::string& path) {
  ERR_clear_error();
  return Owned<BIO>(BIO_new_file(path.c_str(), "re"));
}

// Replaces OpenSSL's prompt at the terminal. `asked` is null or a bool.
int RefusePassword(char* /*buffer*/, int /*size*/, int /*writing*/,
                   void* asked) {
  if (asked != nullptr) *static_cast<bool*>(asked) = true;
  return -1;
}

Owned<X509> NextCertificate(BIO* file) {
  return Owned<X509>(
      PEM_read_bio_X509_AUX(file, nullptr, RefusePassword, nullptr));
}

// Returns the oldest error in OpenSSL's queue, and empties the queue.
error_code TakeError() {
  const auto code = ERR_get_error();
  ERR_clear_error();
  if (code == 0) return make_error_code(boost::system::errc::invalid_argument);
  if (ERR_SYSTEM_ERROR(code)) {
    return {ERR_GET_REASON(code), boost::system::system_category()};
  }
  return {static_cast<int>(code), boost::asio::error::get_ssl_category()};
}

// After NextCertificate returned null: no error if the file simply ended.
error_code TakeErrorUnlessAtEnd() {
  const auto code = ERR_peek_last_error();
  if (ERR_GET_LIB(code) != ERR_LIB_PEM ||
      ERR_GET_REASON(code) != PEM_R_NO_START_LINE) {
    return TakeError();
  }
  ERR_clear_error();
  return {};
}

}  // namespace

error_code UseCertificateChain(SSL_CTX* context, const std::string& path) {
  const Owned<BIO> file = Open(path);
  if (!file) return TakeError();
  const Owned<X509> own = NextCertificate(file.get());
  if (!own || SSL_CTX_use_certificate(context, own.get()) != 1) {
    return TakeError();
  }
  while (const Owned<X509> issuer = NextCertificate(file.get())) {
    if (SSL_CTX_add1_chain_cert(context, issuer.get()) != 1) return TakeError();
  }
  return TakeErrorUnlessAtEnd();
}

error_code UsePrivateKey(SSL_CTX* context, const std::string& path,
                         bool& encrypted) {
  const Owned<BIO> file = Open(path);
  if (!file) return TakeError();
  const Owned<EVP_PKEY> key(
      PEM_read_bio_PrivateKey(file.get(), nullptr, RefusePassword, &encrypted));
  if (!key || SSL_CTX_use_PrivateKey(context, key.get()) != 1) {
    return TakeError();
  }
  return {};
}

error_code TrustAuthorities(SSL_CTX* context, const std::string& path) {
  const Owned<BIO> file = Open(path);
  if (!file) return TakeError();
  Owned<X509> authority = NextCertificate(file.get());
  if (!authority) return TakeError();
  X509_STORE* const store = SSL_CTX_get_cert_store(context);
  for (; authority; authority = NextCertificate(file.get())) {
    if (X509_STORE_add_cert(store, authority.get()) != 1) return TakeError();
  }
  return TakeErrorUnlessAtEnd();
}

size_t HashOfFile(const std::string& path) {
  constexpr size_t kBytesMax = 16 << 20;  // The path may name a device.
  const Owned<BIO> file = Open(path);
  std::string bytes;
  std::array<char, 4096> buffer{};
  size_t size = 0;
  while (file && bytes.size() < kBytesMax &&
         BIO_read_ex(file.get(), buffer.data(), buffer.size(), &size) == 1) {
    bytes.append(buffer.data(), size);
  }
  ERR_clear_error();
  return std::hash<std::string>()(bytes);
}

}  // namespace raft::http
