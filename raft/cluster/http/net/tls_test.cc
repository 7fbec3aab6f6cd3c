// Who has no certificate of the authority gets nothing.
#include "raft/cluster/http/net/tls.h"

#include <gtest/gtest.h>
#include <openssl/bio.h>
#include <openssl/ssl.h>

#include <chrono>
#include <fstream>
#include <memory>
#include <optional>
#include <string>

#include "raft/cluster/http/net/await.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/socket.h"
#include "raft/cluster/http/net/test_certificates.h"

namespace raft::http {
namespace {

constexpr Milliseconds kLimit{20'000};

std::shared_ptr<Tls> Loaded(const TlsFiles& files) {
  auto tls = Tls::Load(files);
  EXPECT_TRUE(tls.has_value()) << tls.error().Text();
  return *tls;
}

class TlsTest : public ::testing::Test {
 protected:
  TlsTest() : authority_("authority"), stranger_("stranger") {}

  void TearDown() override {
    loop_.RunAndWait([this] {
      listener_.reset();
      for (const SocketPtr& socket : sockets_) socket->Close();
      sockets_.clear();
    });
  }

  // Listens; what comes of each handshake arrives in `opened_`.
  void Listen(const TlsFiles& files) {
    listener_ = *Listener::Open(
        loop_, "127.0.0.1", 0, Loaded(files), [this](const SocketPtr& socket) {
          sockets_.push_back(socket);
          socket->Open(kLimit, [this, socket](const Result<void>& opened) {
            opened_.Put(opened);
            if (opened) Greet(socket);
          });
        });
  }

  void Greet(const SocketPtr& socket) {
    socket->Write({{"hello", {}}}, kLimit, [](const Result<void>&) {});
  }

  // What a client with these files reads.
  Result<std::string> ReadWith(const TlsFiles& files) {
    Arrivals<Result<std::string>> read;
    Connect(loop_, {true, "127.0.0.1", listener_->port()}, Loaded(files),
            kLimit, [&](Result<SocketPtr> socket) {
              if (!socket) return read.Put(std::unexpected(socket.error()));
              sockets_.push_back(*socket);
              (*socket)->Read(kLimit, [&](Result<std::string_view> bytes) {
                if (!bytes) return read.Put(std::unexpected(bytes.error()));
                read.Put(std::string(*bytes));
              });
            });
    return read.Take();
  }

  Loop loop_;
  TestAuthority authority_;
  TestAuthority stranger_;
  std::unique_ptr<Listener> listener_;
  std::vector<SocketPtr> sockets_;  // The loop's.
  Arrivals<Result<void>> opened_;
};

TEST_F(TlsTest, LetsMembersTalk) {
  Listen(authority_.Sign({.name = "a"}));
  EXPECT_EQ(ReadWith(authority_.Sign({.name = "b"})), "hello");
  EXPECT_TRUE(opened_.Take());
}

TEST_F(TlsTest, TellsNothingToWhoHasACertificateOfAnotherAuthority) {
  Listen(authority_.Sign({.name = "a"}));
  TlsFiles files = stranger_.Sign({.name = "b"});
  files.authority = authority_.Sign({.name = "c"}).authority;
  const auto read = ReadWith(files);
  EXPECT_FALSE(read.has_value() && !read->empty()) << *read;
  EXPECT_FALSE(opened_.Take());
}

TEST_F(TlsTest, TellsNothingToWhoseCertificateHasExpired) {
  Listen(authority_.Sign({.name = "a"}));
  const auto read = ReadWith(authority_.Sign({.name = "b", .days = -1}));
  EXPECT_FALSE(read.has_value() && !read->empty()) << *read;
  const auto opened = opened_.Take();
  ASSERT_FALSE(opened.has_value());
  EXPECT_NE(opened.error().Text().find("certificate verify failed"),
            std::string_view::npos)
      << opened.error().Text();
}

TEST_F(TlsTest, TellsNothingToWhoHasNoCertificate) {
  Listen(authority_.Sign({.name = "a"}));
  SSL_CTX* context = SSL_CTX_new(TLS_client_method());
  BIO* bio = BIO_new_ssl_connect(context);
  const std::string address = "127.0.0.1:" + std::to_string(listener_->port());
  BIO_set_conn_hostname(bio, address.c_str());
  ASSERT_EQ(BIO_do_connect(bio), 1);
  char byte = 0;
  EXPECT_LE(BIO_read(bio, &byte, 1), 0);
  BIO_free_all(bio);
  SSL_CTX_free(context);
  EXPECT_FALSE(opened_.Take());
}

// Browsers, and clients that keep many connections, come back with their
// session. Its certificate may have expired since.
TEST_F(TlsTest, AClientWithASessionGetsAFullHandshake) {
  Listen(authority_.Sign({.name = "a"}));
  const TlsFiles own = authority_.Sign({.name = "b"});
  SSL_CTX* context = SSL_CTX_new(TLS_client_method());
  SSL_CTX_use_certificate_chain_file(context, own.certificate.c_str());
  SSL_CTX_use_PrivateKey_file(context, own.key.c_str(), SSL_FILETYPE_PEM);
  const std::string address = "127.0.0.1:" + std::to_string(listener_->port());
  SSL_SESSION* session = nullptr;
  for (int visit = 0; visit < 4; ++visit) {
    SSL_CTX_set_max_proto_version(context,
                                  visit < 2 ? TLS1_2_VERSION : TLS1_3_VERSION);
    BIO* bio = BIO_new_ssl_connect(context);
    SSL* ssl = nullptr;
    BIO_get_ssl(bio, &ssl);
    if (session != nullptr) SSL_set_session(ssl, session);
    BIO_set_conn_hostname(bio, address.c_str());
    EXPECT_EQ(BIO_do_connect(bio), 1);
    char bytes[5];
    EXPECT_EQ(BIO_read(bio, bytes, sizeof bytes), 5) << "visit " << visit;
    const auto opened = opened_.Take();
    EXPECT_TRUE(opened.has_value()) << opened.error().Text();
    EXPECT_EQ(SSL_session_reused(ssl), 0) << "visit " << visit;
    SSL_SESSION_free(session);
    session = SSL_get1_session(ssl);
    BIO_free_all(bio);
  }
  SSL_SESSION_free(session);
  SSL_CTX_free(context);
}

TEST_F(TlsTest, BelievesNoServerWhoseCertificateIsWrong) {
  const TlsFiles own = authority_.Sign({.name = "own"});
  TlsFiles false_authority = stranger_.Sign({.name = "a"});
  false_authority.authority = own.authority;
  for (const TlsFiles& files :
       {false_authority, authority_.Sign({.name = "b", .days = -1}),
        authority_.Sign({.name = "c", .host = "127.0.0.2"})}) {
    Listen(files);
    const auto read = ReadWith(own);
    ASSERT_FALSE(read.has_value()) << files.certificate;
    EXPECT_EQ(read.error().code, ErrorCode::kIo);
    EXPECT_EQ(read.error().cause, ErrorCause::kTlsHandshake);
    EXPECT_FALSE(opened_.Take());
    loop_.RunAndWait([this] { listener_.reset(); });
  }
}

TEST_F(TlsTest, NeedsCertificatesForAnHttpsAddress) {
  Arrivals<ErrorCode> code;
  Connect(
      loop_, {true, "127.0.0.1", 1}, nullptr, kLimit,
      [&](const Result<SocketPtr>& socket) { code.Put(socket.error().code); });
  EXPECT_EQ(code.Take(), ErrorCode::kBadConfig);
}

TEST_F(TlsTest, VerifiesThePurposeHostAndNameOfACertificate) {
  const auto tls = Loaded(authority_.Sign({.name = "a"}));
  const Certificate client =
      Loaded(authority_.Sign({.name = "app", .usage = "clientAuth"}))->Own();
  EXPECT_TRUE(tls->Verify(client, Purpose::kClient));
  EXPECT_FALSE(tls->Verify(client, Purpose::kServer));
  EXPECT_TRUE(tls->Verify(tls->Own(), Purpose::kServer));
  EXPECT_FALSE(
      tls->Verify(Loaded(stranger_.Sign({.name = "a"}))->Own(), Purpose::kAny));
  EXPECT_TRUE(client.MatchesHost("127.0.0.1"));
  EXPECT_FALSE(client.MatchesHost("127.0.0.2"));
  EXPECT_TRUE(client.HasName("app"));
  EXPECT_FALSE(client.HasName("ap"));
  EXPECT_EQ(client.Subject(), "CN=app");
}

TEST_F(TlsTest, AReloadThatIsRefusedChangesNothing) {
  const auto tls = Loaded(authority_.Sign({.name = "a"}));
  const auto verify = [](const Tls& fresh) {
    return fresh.Verify(fresh.Own(), Purpose::kAny);
  };
  const auto expiry = tls->Own().Expiry();
  EXPECT_FALSE(tls->FilesChanged());
  authority_.Sign({.name = "a", .days = -1});
  EXPECT_FALSE(tls->Reload(verify));
  EXPECT_TRUE(tls->FilesChanged());
  EXPECT_EQ(tls->Own().Expiry(), expiry);
  authority_.Sign({.name = "a", .days = 3});
  EXPECT_TRUE(tls->Reload(verify));
  EXPECT_FALSE(tls->FilesChanged());
  EXPECT_GE(tls->Own().Expiry(), expiry + std::chrono::days(2));
}

std::string ErrorWith(const TlsFiles& files) {
  const auto tls = Tls::Load(files);
  return tls ? "none" : std::string(tls.error().Text());
}

TEST_F(TlsTest, NamesTheFileThatIsWrong) {
  const TlsFiles good = authority_.Sign({.name = "a"});
  EXPECT_EQ(ErrorWith(good), "none");
  TlsFiles files = good;
  files.certificate = "/nowhere";
  EXPECT_EQ(ErrorWith(files).find("cannot load the TLS certificate '/nowhere'"),
            0u);
  files = good;
  files.key = authority_.Sign({.name = "b"}).key;
  EXPECT_EQ(
      ErrorWith(files).find("cannot load the TLS key '" + files.key + "'"), 0u)
      << ErrorWith(files);
  files = good;
  files.authority = good.key;
  EXPECT_EQ(ErrorWith(files).find("cannot load the TLS CA certificate '" +
                                  good.key + "'"),
            0u);
}

}  // namespace
}  // namespace raft::http
