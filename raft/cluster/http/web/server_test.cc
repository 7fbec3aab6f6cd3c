// A server and its clients on loopback: good ones, and those who cost more than
// they should.
#include "raft/cluster/http/web/server.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "raft/base/payload.h"
#include "raft/cluster/http/net/await.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/socket.h"
#include "raft/cluster/http/web/client.h"
#include "raft/cluster/http/web/request.h"
#include "raft/cluster/http/web/routes.h"

namespace raft::http {
namespace {

constexpr Milliseconds kLong{20'000};

std::string WithoutDates(std::string text) {
  constexpr std::string_view kExample =
      "\r\nDate: Sun, 06 Nov 1994 08:49:37 GMT";
  for (size_t at = text.find("\r\nDate: "); at != std::string::npos;
       at = text.find("\r\nDate: ")) {
    text.erase(at, kExample.size());
  }
  return text;
}

// Says back what it is sent; holds what is sent to /later until the test
// answers it; leaves /never unanswered; takes long bodies that begin with
// "long".
class Echo : public Handler {
 public:
  std::optional<Response> Refuse(const Request& request) override {
    if (request.path() == "/refused") return Refusal(412, "no");
    return std::nullopt;
  }
  uint64_t BodyBytesMax(const Request& request) override {
    return request.body.starts_with("long") ? 1 << 20 : 100;
  }
  void Handle(Request&& request, Answer answer) override {
    if (request.path() == "/never") return;
    if (request.path() == "/later") return later.Put(std::move(answer));
    if (request.path() == "/open") {
      return open.Put(answer.Begin({}));
    }
    answer.Send({.status = 200, .body = std::string(request.body)});
  }

  Arrivals<Answer> later;
  Arrivals<std::unique_ptr<OpenAnswer>> open;
};

class ServerTest : public ::testing::Test {
 protected:
  void SetUp() override {
    routes_.Add("GET", "/", echo_);
    routes_.Add("PUT", "/", echo_);
    routes_.Add("PUT", "/only", echo_);
    Serve({});
  }
  void TearDown() override {
    loop_.RunAndWait([this] { sockets_.clear(); });
    server_.reset();
  }

  void Serve(const ServerLimits& limits) {
    server_.reset();
    ServerOptions options;
    options.limits = limits;
    server_ = *Server::Open(loop_, routes_, options);
  }

  SocketPtr Connected() {
    Arrivals<SocketPtr> connected;
    Connect(loop_, {.host = "127.0.0.1", .port = server_->port()}, nullptr,
            kLong, [&](Result<SocketPtr> socket) {
              sockets_.push_back(*socket);
              connected.Put(*socket);
            });
    return connected.Take();
  }

  void Write(const SocketPtr& socket, std::string bytes) {
    loop_.Post([this, socket, bytes = std::move(bytes)] {
      const auto [queued, is_idle] = unwritten_.try_emplace(socket.get());
      queued->second += bytes;
      if (is_idle) WriteQueued(*socket);
    });
  }

  // A socket takes one write at a time.
  void WriteQueued(Socket& socket) {
    socket.Write({{std::exchange(unwritten_[&socket], {}), {}}}, kLong,
                 [this, &socket](const Result<void>& written) {
                   if (written && !unwritten_[&socket].empty()) {
                     return WriteQueued(socket);
                   }
                   unwritten_.erase(&socket);
                 });
  }

  // All that comes until the server closes, or `end` has come.
  std::string ReadTo(const SocketPtr& socket, std::string_view end) {
    std::string all;
    for (;;) {
      Arrivals<std::string> bytes;
      loop_.Post([&] {
        socket->Read(kLong, [&](Result<std::string_view> read) {
          bytes.Put(read ? std::string(*read) : "");
        });
      });
      const std::string some = bytes.Take();
      all += some;
      if (some.empty() || (!end.empty() && all.ends_with(end))) {
        return WithoutDates(all);
      }
    }
  }

  std::string Exchange(const std::string& request) {
    const SocketPtr socket = Connected();
    Write(socket, request);
    return ReadTo(socket, "");
  }

  std::map<const Socket*, std::string> unwritten_;  // The loop's.
  Loop loop_;
  Echo echo_;
  Routes routes_;
  std::unique_ptr<Server> server_;
  std::vector<SocketPtr> sockets_;  // The loop's.
};

TEST_F(ServerTest, AnswersRequestsOneBehindTheOther) {
  EXPECT_EQ(Exchange("PUT /a HTTP/1.1\r\nContent-Length: 3\r\n\r\nabc"
                     "HEAD /only HTTP/1.1\r\n\r\n"
                     "PUT /a HTTP/1.1\r\nContent-Length: 1\r\n"
                     "Connection: close\r\n\r\nd"),
            "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nabc"
            "HTTP/1.1 405 Method Not Allowed\r\n"
            "Content-Type: text/plain; charset=utf-8\r\nAllow: PUT\r\n"
            "Content-Length: 19\r\n\r\n"
            "HTTP/1.1 200 OK\r\nConnection: close\r\n"
            "Content-Length: 1\r\n\r\nd");
}

TEST_F(ServerTest, ChoosesTheLongestPathAndSaysWhichMethodsItHas) {
  const std::string answer =
      Exchange("GET /only?x HTTP/1.1\r\nConnection: close\r\n\r\n");
  EXPECT_EQ(answer.find("HTTP/1.1 405 "), 0u) << answer;
  EXPECT_NE(answer.find("\r\nAllow: PUT\r\n"), std::string::npos) << answer;
}

TEST_F(ServerTest, RefusesBeforeTheBodyComes) {
  const std::string answer = Exchange(
      "PUT /refused HTTP/1.1\r\nContent-Length: 1000000000000\r\n\r\n");
  EXPECT_EQ(answer.find("HTTP/1.1 412 "), 0u) << answer;
}

TEST_F(ServerTest, TellsAClientThatAsksToGoOn) {
  const SocketPtr socket = Connected();
  Write(socket,
        "PUT /a HTTP/1.1\r\nContent-Length: 2\r\n"
        "Expect: 100-continue\r\n\r\n");
  EXPECT_EQ(ReadTo(socket, "\r\n\r\n"), "HTTP/1.1 100 Continue\r\n\r\n");
  Write(socket, "ab");
  EXPECT_EQ(ReadTo(socket, "ab"),
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n"
            "ab");
}

TEST_F(ServerTest, TakesNoLongerBodyThanTheHandlerAllows) {
  const std::string head =
      "PUT /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n"
      "Connection: close\r\n\r\n65\r\n";
  EXPECT_EQ(Exchange(head + std::string(101, 'x')).find("HTTP/1.1 413 "), 0u);
  EXPECT_EQ(Exchange(head + "long" + std::string(97, 'x') + "\r\n0\r\n\r\n")
                .find("HTTP/1.1 200 "),
            0u);
}

TEST_F(ServerTest, SaysWhatIsNoHttp) {
  EXPECT_EQ(Exchange("what?\r\n\r\n").find("HTTP/1.1 400 "), 0u);
  EXPECT_EQ(Exchange("GET / HTTP/1.1\r\nX: " + std::string(20'000, 'x'))
                .find("HTTP/1.1 431 "),
            0u);
  EXPECT_EQ(Exchange("GET /" + std::string(20'000, 'x')).find("HTTP/1.1 414 "),
            0u);
}

TEST_F(ServerTest, AnswersFromOtherThreads) {
  const SocketPtr socket = Connected();
  Write(socket, "GET /later HTTP/1.1\r\n\r\n");
  std::thread([answer = echo_.later.Take()]() mutable {
    answer.Send({.status = 204, .body = "dropped"});
  }).join();
  EXPECT_EQ(ReadTo(socket, "\r\n\r\n"), "HTTP/1.1 204 No Content\r\n\r\n");
}

TEST_F(ServerTest, LeavesNoRequestUnanswered) {
  const std::string answer =
      Exchange("GET /never HTTP/1.1\r\nConnection: close\r\n\r\n");
  EXPECT_EQ(answer.find("HTTP/1.1 500 "), 0u) << answer;
}

TEST_F(ServerTest, SendsAwayWhoIsTooSlow) {
  ServerLimits limits;
  limits.head = limits.progress = limits.idle = Milliseconds(50);
  Serve(limits);
  EXPECT_EQ(Exchange(""), "");
  EXPECT_EQ(Exchange("GET / HTT"), "");
  EXPECT_EQ(Exchange("PUT / HTTP/1.1\r\nContent-Length: 2\r\n\r\na"), "");
}

// A byte now and then is progress, and no request.
TEST_F(ServerTest, SendsAwayWhoNeverEndsAHead) {
  ServerLimits limits;
  limits.head = Milliseconds(200);
  Serve(limits);
  const SocketPtr socket = Connected();
  const auto begun = std::chrono::steady_clock::now();
  std::atomic<bool> sent_away = false;
  std::thread slow([&] {
    while (!sent_away) {
      Write(socket, "x");
      std::this_thread::sleep_for(Milliseconds(10));
    }
  });
  EXPECT_EQ(ReadTo(socket, ""), "");
  sent_away = true;
  slow.join();
  EXPECT_GE(std::chrono::steady_clock::now() - begun,
            limits.head - Milliseconds(1));  // The server rounds down.
}

TEST_F(ServerTest, MakesRoomForOthersWhenItIsFullOfTheIdle) {
  ServerLimits limits;
  limits.connections_max = 10;
  Serve(limits);
  const SocketPtr first = Connected();
  std::vector<SocketPtr> idle;
  for (int i = 0; i < 30; ++i) idle.push_back(Connected());
  EXPECT_EQ(Exchange("GET / HTTP/1.1\r\nConnection: close\r\n\r\n")
                .find("HTTP/1.1 200 "),
            0u);
  EXPECT_EQ(ReadTo(first, "").find("HTTP/1.1 503 "), 0u)
      << "it was quiet for longest";
  EXPECT_LE(server_->connections(), 10u);
}

TEST_F(ServerTest, WritesAnOpenAnswerAsItComes) {
  const SocketPtr socket = Connected();
  Write(socket, "GET /open HTTP/1.1\r\n\r\n");
  const std::shared_ptr<OpenAnswer> open = echo_.open.Take();
  EXPECT_EQ(ReadTo(socket, "\r\n\r\n"),
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
  Arrivals<bool> written;
  loop_.Post([&] {
    open->Write("0123456789abcdef", [&](const Result<void>& done) {
      written.Put(done.has_value());
    });
  });
  EXPECT_TRUE(written.Take());
  EXPECT_EQ(ReadTo(socket, "f\r\n"), "10\r\n0123456789abcdef\r\n");
  Arrivals<bool> lost;
  loop_.Post([&] {
    open->OnLost([&] { lost.Put(true); });
    socket->Close();
  });
  EXPECT_TRUE(lost.Take());
}

TEST_F(ServerTest, EndsAnOpenAnswerInTheClientsVersion) {
  for (const auto& [version, expected] :
       {std::pair("1.1",
                  "Transfer-Encoding: chunked\r\n\r\n2\r\nab\r\n0\r\n\r\n"),
        std::pair("1.0", "Connection: close\r\n\r\nab")}) {
    const SocketPtr socket = Connected();
    Write(socket, std::string("GET /open HTTP/") + version + "\r\n\r\n");
    const std::shared_ptr<OpenAnswer> open = echo_.open.Take();
    Arrivals<bool> ended;
    loop_.Post([&] {
      open->Write("ab", [&](const Result<void>&) {
        open->End([&](const Result<void>& done) {
          open->Close();
          ended.Put(done.has_value());
        });
      });
    });
    EXPECT_TRUE(ended.Take());
    EXPECT_EQ(ReadTo(socket, ""),
              std::string("HTTP/1.1 200 OK\r\n") + expected);
  }
}

TEST_F(ServerTest, SendsOnlyTheHeadOfAnOpenAnswerForHead) {
  EXPECT_EQ(Exchange("HEAD /open HTTP/1.1\r\n\r\n"),
            "HTTP/1.1 200 OK\r\nConnection: close\r\n"
            "Transfer-Encoding: chunked\r\n\r\n");
  EXPECT_EQ(echo_.open.Take(), nullptr);
}

TEST_F(ServerTest, CallsNobodyOnceItHasClosed) {
  const SocketPtr socket = Connected();
  Write(socket, "GET /later HTTP/1.1\r\n\r\n");
  Answer answer = echo_.later.Take();
  server_->Close();
  server_->Close();
  answer.Send({});
  EXPECT_EQ(ReadTo(socket, ""), "");
}

class ClientTest : public ServerTest {
 protected:
  void SetUp() override {
    ServerTest::SetUp();
    MakeClient(kLong);
  }
  void TearDown() override {
    loop_.RunAndWait([this] { client_.reset(); });
    ServerTest::TearDown();
  }

  void MakeClient(Milliseconds progress) {
    loop_.RunAndWait([&] {
      client_ = std::make_unique<Client>(
          loop_, Address{.host = "127.0.0.1", .port = server_->port()},
          ClientOptions{.progress = progress, .answer_bytes_max = 1000});
    });
  }

  Result<Response> Put(std::string path, std::string body,
                       std::string_view more = "") {
    Arrivals<Result<Response>> answer;
    loop_.Post([&] {
      Request request;
      request.method = "PUT";
      request.target = std::move(path);
      request.body = body;
      client_->Call(std::move(request), Payload(more), kLong,
                    [&](Result<Response> got) { answer.Put(std::move(got)); });
    });
    return answer.Take();
  }

  std::unique_ptr<Client> client_;
};

TEST_F(ClientTest, KeepsItsConnection) {
  for (int i = 0; i < 3; ++i) {
    const auto answer = Put("/a", "b", "c");
    ASSERT_TRUE(answer.has_value()) << answer.error().Text();
    EXPECT_EQ(answer->body, "bc");
  }
  EXPECT_EQ(server_->connections(), 1u);
}

TEST_F(ClientTest, ConnectsAnewWhenTheServerHasRestarted) {
  EXPECT_TRUE(Put("/a", "b").has_value());
  const uint16_t port = server_->port();
  server_.reset();
  ServerOptions options;
  options.port = port;
  server_ = *Server::Open(loop_, routes_, options);
  // The loop has seen the old connection end before it is asked.
  loop_.RunAndWait([] {});
  auto answer = Put("/a", "b");
  if (!answer) answer = Put("/a", "b");
  EXPECT_TRUE(answer.has_value()) << answer.error().Text();
}

TEST_F(ClientTest, HearsARefusalWhileItStillSends) {
  const auto answer = Put("/refused", "", std::string(16 << 20, 'x'));
  ASSERT_TRUE(answer.has_value()) << answer.error().Text();
  EXPECT_EQ(answer->status, 412u);
}

TEST_F(ClientTest, SendsAgainWhereItWasCutShort) {
  const auto refused = Put("/refused", "", std::string(16 << 20, 'x'));
  ASSERT_TRUE(refused.has_value()) << refused.error().Text();
  const auto answer = Put("/a", "b");
  ASSERT_TRUE(answer.has_value()) << answer.error().Text();
  EXPECT_EQ(answer->body, "b");
}

TEST_F(ClientTest, TakesNoLongerAnswerThanItMay) {
  const auto answer = Put("/a", "long" + std::string(1000, 'x'));
  ASSERT_FALSE(answer.has_value());
  EXPECT_EQ(answer.error().Text(),
            "the response exceeds the limit of 1000 bytes");
}

TEST_F(ClientTest, LosesPatience) {
  MakeClient(Milliseconds(50));
  Arrivals<Result<Response>> answer;
  loop_.Post([&] {
    Request request;
    request.target = "/later";
    client_->Call(std::move(request), {}, Milliseconds(50),
                  [&](Result<Response> got) { answer.Put(std::move(got)); });
  });
  const auto got = answer.Take();
  ASSERT_FALSE(got.has_value());
  EXPECT_NE(got.error().Text().find("did not respond in time"),
            std::string_view::npos);
}

TEST_F(ClientTest, SaysNothingOnceItIsDestroyed) {
  loop_.RunAndWait([&] {
    client_->Call({}, {}, kLong, [](const Result<Response>&) { FAIL(); });
    client_.reset();
  });
  EXPECT_EQ(Exchange("GET / HTTP/1.1\r\nConnection: close\r\n\r\n")
                .find("HTTP/1.1 200 "),
            0u);
}

// A log that cannot open its next file stops its node.
TEST_F(ServerTest, LeavesFilesToTheRestOfTheProcessHoweverManyClientsCome) {
  constexpr int kFiles = 120;
  rlimit before{};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &before), 0);
  const rlimit few{.rlim_cur = kFiles, .rlim_max = before.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &few), 0);
  Serve({});
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(server_->port());
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  // Their ends are files, too: of another process.
  const pid_t clients = fork();
  if (clients == 0) {
    setrlimit(RLIMIT_NOFILE, &before);
    for (int client = 0; client < 2 * kFiles; ++client) {
      const int end = socket(AF_INET, SOCK_STREAM, 0);
      (void)connect(end, reinterpret_cast<sockaddr*>(&address), sizeof address);
    }
    for (;;) pause();
  }
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(1);
  const auto goes_on = [&] {
    const bool is_full = server_->connections() > kFiles / 2U;
    return std::chrono::steady_clock::now() < (is_full ? end : end + kAwaitMax);
  };
  while (goes_on()) {
    const int file = open("/dev/null", O_RDONLY);
    EXPECT_GE(file, 0) << "with " << server_->connections() << " connections";
    if (file < 0) break;
    close(file);
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  EXPECT_GT(server_->connections(), kFiles / 2u);
  kill(clients, SIGKILL);
  waitpid(clients, nullptr, 0);
  setrlimit(RLIMIT_NOFILE, &before);
}

}  // namespace
}  // namespace raft::http
