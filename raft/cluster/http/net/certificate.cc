#include "raft/cluster/http/net/certificate.h"

#include <openssl/x509v3.h>

#include <ctime>
#include <new>

namespace raft::http {
namespace {

std::shared_ptr<X509> ShareCertificate(X509* certificate) {
  X509_up_ref(certificate);
  return {certificate, X509_free};
}

bool TextEquals(const ASN1_STRING* text, std::string_view wanted) {
  unsigned char* utf8 = nullptr;
  const int size = ASN1_STRING_to_UTF8(&utf8, text);
  if (size < 0) return false;
  const bool equal = std::string_view(reinterpret_cast<const char*>(utf8),
                                      static_cast<size_t>(size)) == wanted;
  OPENSSL_free(utf8);
  return equal;
}

bool HasCommonName(const X509* certificate, std::string_view name) {
  const X509_NAME* const subject = X509_get_subject_name(certificate);
  for (int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
       at >= 0; at = X509_NAME_get_index_by_NID(subject, NID_commonName, at)) {
    const X509_NAME_ENTRY* const entry = X509_NAME_get_entry(subject, at);
    if (TextEquals(X509_NAME_ENTRY_get_data(entry), name)) return true;
  }
  return false;
}

bool HasAlternativeName(const X509* certificate, std::string_view name) {
  const std::unique_ptr<GENERAL_NAMES, void (*)(GENERAL_NAMES*)> names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(
          certificate, NID_subject_alt_name, nullptr, nullptr)),
      GENERAL_NAMES_free);
  for (int at = 0; at < sk_GENERAL_NAME_num(names.get()); ++at) {
    int type = 0;
    const void* const value =
        GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), at), &type);
    if ((type == GEN_DNS || type == GEN_EMAIL || type == GEN_URI) &&
        TextEquals(static_cast<const ASN1_STRING*>(value), name)) {
      return true;
    }
  }
  return false;
}

}  // namespace

Certificate::Certificate(X509* leaf, const std::vector<X509*>& intermediates)
    : leaf_(ShareCertificate(leaf)) {
  intermediates_.reserve(intermediates.size());
  for (X509* const intermediate : intermediates) {
    intermediates_.push_back(ShareCertificate(intermediate));
  }
}

bool Certificate::MatchesHost(const std::string& host) const {
  constexpr int kNoIpAddress = -2;
  const int as_ip = X509_check_ip_asc(leaf_.get(), host.c_str(), 0);
  if (as_ip != kNoIpAddress) return as_ip == 1;
  // OpenSSL would take a leading dot for any subdomain.
  return !host.starts_with('.') &&
         X509_check_host(leaf_.get(), host.data(), host.size(), 0, nullptr) ==
             1;
}

bool Certificate::HasName(std::string_view name) const {
  return HasCommonName(leaf_.get(), name) ||
         HasAlternativeName(leaf_.get(), name);
}

std::string Certificate::Subject() const {
  const std::unique_ptr<BIO, int (*)(BIO*)> text(BIO_new(BIO_s_mem()),
                                                 BIO_free);
  if (text == nullptr) throw std::bad_alloc();
  X509_NAME_print_ex(text.get(), X509_get_subject_name(leaf_.get()), 0,
                     XN_FLAG_RFC2253);
  char* bytes = nullptr;
  const long size = BIO_get_mem_data(text.get(), &bytes);
  return size > 0 ? std::string(bytes, static_cast<size_t>(size)) : "";
}

std::chrono::sys_seconds Certificate::Expiry() const {
  std::tm time{};
  if (ASN1_TIME_to_tm(X509_get0_notAfter(leaf_.get()), &time) != 1) return {};
  return std::chrono::sys_seconds(std::chrono::seconds(timegm(&time)));
}

}  // namespace raft::http
