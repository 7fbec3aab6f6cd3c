// Ends the sending side of a TLS connection. Asio's own shutdown also waits for
// the peer's alert and fails on data before it, so a server could not go on
// discarding a refused request. For the files of this folder only.
#pragma once

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <string>

namespace raft::http {

// Returns the record with the close_notify alert, which the caller must send.
// Returns nothing if the handshake has not ended or the alert was taken before.
// REQUIRES: no write is in progress, and none follows.
inline std::string TakeCloseNotify(SSL* connection) {
  if (SSL_is_init_finished(connection) != 1 ||
      (SSL_get_shutdown(connection) & SSL_SENT_SHUTDOWN) != 0) {
    return {};
  }
  BIO* const output = BIO_new(BIO_s_mem());
  if (output == nullptr) return {};
  SSL_set0_wbio(connection, output);
  SSL_shutdown(connection);
  ERR_clear_error();
  char* bytes = nullptr;
  const long size = BIO_get_mem_data(output, &bytes);
  return size > 0 ? std::string(bytes, static_cast<size_t>(size)) : "";
}

}  // namespace raft::http
