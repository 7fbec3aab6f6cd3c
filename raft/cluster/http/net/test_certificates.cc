#include "raft/cluster/http/net/test_certificates.h"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <cstdio>
#include <cstdlib>
#include <memory>
#include <utility>

#include "raft/base/check.h"

namespace raft::http {
namespace {

constexpr long kDaySeconds = 24 * 60 * 60;

using Key = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using OwnedX509 = std::unique_ptr<X509, decltype(&X509_free)>;

Key NewKey() { return {EVP_EC_gen("P-256"), EVP_PKEY_free}; }

std::string PathOf(const std::string& name) {
  const char* folder = std::getenv("TEST_TMPDIR");
  return std::string(folder == nullptr ? "." : folder) + "/" + name + ".pem";
}

template <typename Write>
std::string WriteFile(const std::string& name, Write write) {
  const std::string path = PathOf(name);
  std::FILE* file = std::fopen(path.c_str(), "we");
  RAFT_CHECK(file != nullptr, "cannot write {}", path);
  write(file);
  std::fclose(file);
  return path;
}

void AddExtension(X509* certificate, int id, const std::string& value) {
  X509_EXTENSION* extension =
      X509V3_EXT_conf_nid(nullptr, nullptr, id, value.c_str());
  X509_add_ext(certificate, extension, -1);
  X509_EXTENSION_free(extension);
}

OwnedX509 Unsigned(const std::string& name, EVP_PKEY* key, int days) {
  static int serial = 0;
  OwnedX509 certificate(X509_new(), X509_free);
  X509_set_version(certificate.get(), 2);
  ASN1_INTEGER_set(X509_get_serialNumber(certificate.get()), ++serial);
  X509_gmtime_adj(X509_getm_notBefore(certificate.get()), -9 * kDaySeconds);
  X509_gmtime_adj(X509_getm_notAfter(certificate.get()), days * kDaySeconds);
  X509_set_pubkey(certificate.get(), key);
  X509_NAME_add_entry_by_txt(
      X509_get_subject_name(certificate.get()), "CN", MBSTRING_ASC,
      reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
  return certificate;
}

}  // namespace

struct TestAuthority::Keys {
  Key key = NewKey();
  OwnedX509 certificate{nullptr, X509_free};
};

TestAuthority::TestAuthority(std::string name)
    : name_(std::move(name)), keys_(std::make_unique<Keys>()) {
  keys_->certificate = Unsigned(name_, keys_->key.get(), 1);
  X509* own = keys_->certificate.get();
  AddExtension(own, NID_basic_constraints, "critical,CA:TRUE");
  X509_set_issuer_name(own, X509_get_subject_name(own));
  X509_sign(own, keys_->key.get(), EVP_sha256());
  WriteFile(name_, [&](std::FILE* file) { PEM_write_X509(file, own); });
}

TestAuthority::~TestAuthority() = default;

TlsFiles TestAuthority::Sign(const CertificateWish& wish) {
  const Key key = NewKey();
  const OwnedX509 certificate = Unsigned(wish.name, key.get(), wish.days);
  AddExtension(certificate.get(), NID_subject_alt_name, "IP:" + wish.host);
  if (!wish.usage.empty()) {
    AddExtension(certificate.get(), NID_ext_key_usage, wish.usage);
  }
  X509_set_issuer_name(certificate.get(),
                       X509_get_subject_name(keys_->certificate.get()));
  X509_sign(certificate.get(), keys_->key.get(), EVP_sha256());
  const std::string name = name_ + "-" + wish.name;
  return {.certificate = WriteFile(name,
                                   [&](std::FILE* file) {
                                     PEM_write_X509(file, certificate.get());
                                   }),
          .key = WriteFile(name + "-key",
                           [&](std::FILE* file) {
                             PEM_write_PrivateKey(file, key.get(), nullptr,
                                                  nullptr, 0, nullptr, nullptr);
                           }),
          .authority = PathOf(name_)};
}

}  // namespace raft::http
