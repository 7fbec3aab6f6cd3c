#include "raft/cluster/http/net/tls.h"

#include <fmt/format.h>
#include <openssl/ssl.h>

#include <boost/asio/ssl/context.hpp>
#include <utility>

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
  // Without a name of its own for sessions, a server that wants certificates
  // ends the connection of each client that comes back with one.
  constexpr unsigned char kSessions[] = "raft";
  SSL_CTX_set_session_id_context(context.native_handle(), kSessions,
                                 sizeof kSessions);
  error = UseCertificateChain(context.native_handle(), files.certificate);
  if (error) return Bad("the TLS certificate", files.certificate, error);
  error = UsePrivateKey(context.native_handle(), files.key);
  if (error) return Bad("the TLS key", files.key, error);
  if (SSL_CTX_check_private_key(context.native_handle()) != 1) {
    return Fail(
        ErrorCode::kBadConfig,
        fmt::format("the TLS key '{}' does not match the certificate '{}'",
                    files.key, files.certificate));
  }
  error = TrustAuthorities(context.native_handle(), files.authority);
  if (error) return Bad("the TLS CA certificate", files.authority, error);
  return {};
}

}  // namespace

Tls::Tls()
    : accepting_(std::make_unique<ssl::context>(ssl::context::tls_server)),
      connecting_(std::make_unique<ssl::context>(ssl::context::tls_client)) {}

Tls::~Tls() = default;

Result<std::shared_ptr<Tls>> Tls::Load(const TlsFiles& files) {
  std::shared_ptr<Tls> tls(new Tls);
  for (ssl::context* context :
       {tls->accepting_.get(), tls->connecting_.get()}) {
    auto prepared = Prepare(files, *context);
    if (!prepared) return std::unexpected(std::move(prepared.error()));
  }
  return tls;
}

Result<void> Tls::VerifyOwn() const {
  SSL_CTX* const context = accepting_->native_handle();
  STACK_OF(X509)* between = nullptr;
  SSL_CTX_get0_chain_certs(context, &between);
  const std::unique_ptr<X509_STORE_CTX, void (*)(X509_STORE_CTX*)> check(
      X509_STORE_CTX_new(), X509_STORE_CTX_free);
  if (check == nullptr) throw std::bad_alloc();
  if (X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context),
                          SSL_CTX_get0_certificate(context), between) == 1 &&
      X509_verify_cert(check.get()) == 1) {
    return {};
  }
  const int why = X509_STORE_CTX_get_error(check.get());
  return Fail(ErrorCode::kBadConfig, X509_verify_cert_error_string(why));
}

}  // namespace raft::http
