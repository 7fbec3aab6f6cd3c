#include "raft/cluster/http/net/tls.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <boost/asio/ssl/context.hpp>
#include <new>
#include <utility>
#include <vector>

#include "raft/cluster/http/net/certificate_stack.h"
#include "raft/cluster/http/net/pem_files.h"

namespace raft::http {
namespace {

namespace ssl = boost::asio::ssl;
using boost::system::error_code;

Result<void> Bad(std::string_view what, const std::string& file,
                 const error_code& error) {
  return Fail(ErrorCode::kBadConfig, fmt::format("cannot load {} '{}': {}",
                                                 what, file, error.message()));
}

Result<void> Prepare(const TlsFiles& files, ssl::context& context) {
  error_code error;
  context.set_options(ssl::context::default_workarounds |
                      ssl::context::no_tlsv1 | ssl::context::no_tlsv1_1);
  // Throws only where the callback cannot be stored.
  context.set_verify_mode(ssl::verify_peer | ssl::verify_fail_if_no_peer_cert);
  // A resumed session skips the check of the certificate, which may have
  // expired since.
  SSL_CTX_set_session_cache_mode(context.native_handle(), SSL_SESS_CACHE_OFF);
  SSL_CTX_set_options(context.native_handle(), SSL_OP_NO_TICKET);
  SSL_CTX_set_num_tickets(context.native_handle(), 0);
  error = UseCertificateChain(context.native_handle(), files.certificate);
  if (error) return Bad("the TLS certificate", files.certificate, error);
  bool encrypted = false;
  error = UsePrivateKey(context.native_handle(), files.key, encrypted);
  if (encrypted) {
    return Fail(ErrorCode::kBadConfig,
                fmt::format("the TLS key '{}' is encrypted: remove its "
                            "password with 'openssl pkey'",
                            files.key));
  }
  if (error) return Bad("the TLS key", files.key, error);
  if (SSL_CTX_check_private_key(context.native_handle()) != 1) {
    return Fail(
        ErrorCode::kBadConfig,
        fmt::format("the TLS key '{}' does not match the certificate '{}'",
                    files.key, files.certificate));
  }
  error = TrustAuthorities(context.native_handle(), files.authority);
  if (error) return Bad("the TLS CA certificate", files.authority, error);
  // A chain may end at any certificate of the authority file.
  X509_STORE_set_flags(SSL_CTX_get_cert_store(context.native_handle()),
                       X509_V_FLAG_PARTIAL_CHAIN);
  return {};
}

std::array<size_t, 3> HashesOf(const TlsFiles& files) {
  return {HashOfFile(files.certificate), HashOfFile(files.key),
          HashOfFile(files.authority)};
}

}  // namespace

struct Tls::Loaded {
  ssl::context accepting{ssl::context::tls_server};
  ssl::context connecting{ssl::context::tls_client};
  std::array<size_t, 3> hashes{};
};

Tls::Tls(TlsFiles files)
    : files_(std::move(files)), loaded_(std::make_shared<Loaded>()) {}

Tls::~Tls() = default;

Result<std::shared_ptr<Tls>> Tls::Load(const TlsFiles& files) {
  std::shared_ptr<Tls> tls(new Tls(files));
  // First, so that a file which is replaced meanwhile counts as changed.
  tls->loaded_->hashes = HashesOf(files);
  for (ssl::context* context :
       {&tls->loaded_->accepting, &tls->loaded_->connecting}) {
    auto prepared = Prepare(files, *context);
    if (!prepared) return std::unexpected(std::move(prepared.error()));
  }
  return tls;
}

std::shared_ptr<Tls::Loaded> Tls::Current() const {
  const std::lock_guard lock(mutex_);
  return loaded_;
}

std::shared_ptr<ssl::context> Tls::ContextFor(bool accepted) const {
  const std::shared_ptr<Loaded> loaded = Current();
  return {loaded, accepted ? &loaded->accepting : &loaded->connecting};
}

bool Tls::FilesChanged() const { return HashesOf(files_) != Current()->hashes; }

Result<void> Tls::Reload(const std::function<Result<void>(const Tls&)>& check) {
  const Result<std::shared_ptr<Tls>> fresh = Load(files_);
  if (!fresh) return std::unexpected(fresh.error());
  if (Result<void> checked = check(**fresh); !checked) return checked;
  std::shared_ptr<Loaded> loaded = (*fresh)->Current();
  const std::lock_guard lock(mutex_);
  loaded_.swap(loaded);
  return {};
}

Certificate Tls::Own() const {
  const std::shared_ptr<Loaded> loaded = Current();
  SSL_CTX* const context = loaded->accepting.native_handle();
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, &chain);
  return {SSL_CTX_get0_certificate(context), CertificatesIn(chain)};
}

std::vector<Certificate> Tls::Authorities() const {
  const std::shared_ptr<Loaded> loaded = Current();
  STACK_OF(X509)* const all = X509_STORE_get1_all_certs(
      SSL_CTX_get_cert_store(loaded->accepting.native_handle()));
  std::vector<Certificate> authorities;
  for (X509* const authority : CertificatesIn(all)) {
    authorities.push_back(Certificate(authority, {}));
  }
  sk_X509_pop_free(all, X509_free);
  return authorities;
}

std::chrono::sys_seconds Tls::AuthorityExpiry() const {
  auto earliest = std::chrono::sys_seconds::max();
  for (const Certificate& authority : Authorities()) {
    earliest = std::min(earliest, authority.Expiry());
  }
  return earliest;
}

Result<void> Tls::Verify(const Certificate& certificate,
                         Purpose purpose) const {
  const std::shared_ptr<Loaded> loaded = Current();
  const std::unique_ptr<STACK_OF(X509), void (*)(STACK_OF(X509)*)> between(
      sk_X509_new_null(), [](STACK_OF(X509) * all) { sk_X509_free(all); });
  const std::unique_ptr<X509_STORE_CTX, void (*)(X509_STORE_CTX*)> check(
      X509_STORE_CTX_new(), X509_STORE_CTX_free);
  if (between == nullptr || check == nullptr) throw std::bad_alloc();
  for (const auto& intermediate : certificate.intermediates_) {
    sk_X509_push(between.get(), intermediate.get());
  }
  const int wanted = purpose == Purpose::kServer ? X509_PURPOSE_SSL_SERVER
                                                 : X509_PURPOSE_SSL_CLIENT;
  if (X509_STORE_CTX_init(
          check.get(),
          SSL_CTX_get_cert_store(loaded->accepting.native_handle()),
          certificate.leaf_.get(), between.get()) == 1 &&
      (purpose == Purpose::kAny ||
       X509_STORE_CTX_set_purpose(check.get(), wanted) == 1) &&
      X509_verify_cert(check.get()) == 1) {
    return {};
  }
  ERR_clear_error();
  const int why = X509_STORE_CTX_get_error(check.get());
  if (why != X509_V_ERR_INVALID_PURPOSE) {
    return Fail(ErrorCode::kBadConfig, X509_verify_cert_error_string(why));
  }
  return Fail(ErrorCode::kBadConfig,
              fmt::format("the certificate does not allow {0} authentication "
                          "(extendedKeyUsage {0}Auth)",
                          purpose == Purpose::kServer ? "server" : "client"));
}

}  // namespace raft::http
