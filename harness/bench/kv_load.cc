// kv_load: as many clients of one HTTP server as are wanted, each of which
// sends the same request again as soon as it is answered. ci/interop bench runs
// it against kv_server.
#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

#include "harness/flags/checked_output.h"

namespace {

using Clock = std::chrono::steady_clock;

constexpr std::string_view kNumber = "########";  // Where the client's goes.

[[noreturn]] void End(std::string_view why) {
  fmt::print(stderr, "kv_load: {}\n", why);
  std::exit(2);
}

int Check(int result, std::string_view what) {
  if (result < 0) End(fmt::format("{}: {}", what, std::strerror(errno)));
  return result;
}

// How long the answer is that `bytes` begin with; 0 if more must come first.
size_t AnswerSize(std::string_view bytes) {
  constexpr std::string_view kLength = "\r\ncontent-length:";
  const size_t head = bytes.find("\r\n\r\n");
  if (head == std::string_view::npos) return 0;
  const std::string_view lines = bytes.substr(0, head);
  const auto length = std::ranges::search(lines, kLength, {}, [](char c) {
    return static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  });
  size_t body = 0;
  if (!length.empty()) {
    const char* number = length.end();
    while (*number == ' ') ++number;
    std::from_chars(number, lines.end(), body);
  } else if (!bytes.starts_with("HTTP/1.1 204")) {
    End(fmt::format("response without Content-Length: {}", lines));
  }
  return bytes.size() < head + 4 + body ? 0 : head + 4 + body;
}

class Client {
 public:
  Client(uint16_t port, std::string request) : request_(std::move(request)) {
    socket_ = Check(socket(AF_INET, SOCK_STREAM, 0), "a socket");
    sockaddr_in address = {};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    Check(connect(socket_, reinterpret_cast<const sockaddr*>(&address),
                  sizeof(address)),
          fmt::format("127.0.0.1:{}", port));
    const int at_once = 1;
    Check(setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &at_once,
                     sizeof(at_once)),
          "TCP_NODELAY");
  }

  int socket_number() const { return socket_; }
  Clock::time_point sent() const { return sent_; }

  // Requests are short: a socket that has nothing to send takes them whole.
  void Ask() {
    sent_ = Clock::now();
    const ssize_t sent = send(socket_, request_.data(), request_.size(), 0);
    if (sent != static_cast<ssize_t>(request_.size())) End("cannot send");
  }
  // True if the answer is there.
  bool Hear() {
    std::array<char, 4096> room;
    const ssize_t count = recv(socket_, room.data(), room.size(), 0);
    if (count <= 0) End("the server has closed the connection");
    heard_.append(room.data(), static_cast<size_t>(count));
    const size_t size = AnswerSize(heard_);
    if (size == 0) return false;
    if (!heard_.starts_with("HTTP/1.1 20")) {
      End(fmt::format("unexpected response: {}", heard_));
    }
    heard_.erase(0, size);
    return true;
  }

 private:
  const std::string request_;
  std::string heard_;
  int socket_;
  Clock::time_point sent_;
};

std::string RequestOf(std::string text, size_t client) {
  const std::string number = fmt::format("{:0{}}", client, kNumber.size());
  for (size_t at; (at = text.find(kNumber)) != std::string::npos;) {
    text.replace(at, kNumber.size(), number);
  }
  return text;
}

// The times of all answers that came within `seconds`, sorted, in milliseconds.
std::vector<double> Load(std::vector<Client>& clients, double seconds) {
  const int queue = Check(epoll_create1(0), "epoll");
  for (size_t i = 0; i < clients.size(); ++i) {
    epoll_event wanted = {.events = EPOLLIN, .data = {.u64 = i}};
    Check(epoll_ctl(queue, EPOLL_CTL_ADD, clients[i].socket_number(), &wanted),
          "epoll");
    clients[i].Ask();
  }
  std::vector<double> times;
  const auto end = Clock::now() + std::chrono::duration<double>(seconds);
  std::array<epoll_event, 64> events;
  while (Clock::now() < end) {
    const int count = epoll_wait(queue, events.data(), events.size(), 100);
    for (int i = 0; i < count; ++i) {
      Client& client = clients[events[static_cast<size_t>(i)].data.u64];
      if (!client.Hear()) continue;
      const auto took = Clock::now() - client.sent();
      times.push_back(std::chrono::duration<double, std::milli>(took).count());
      client.Ask();
    }
  }
  close(queue);
  std::ranges::sort(times);
  return times;
}

std::string Input() {
  std::string text;
  std::array<char, 4096> room;
  while (const size_t count = fread(room.data(), 1, room.size(), stdin)) {
    text.append(room.data(), count);
  }
  return text;
}

}  // namespace

int main(int argc, char** argv) {
  harness::CheckOutputAtExit();
  CLI::App app(
      "Reads an HTTP request from standard input and sends it repeatedly to a "
      "server on this machine. Each client replaces ######## with its number. "
      "Prints responses per second, and the median and 99th percentile latency "
      "in milliseconds.");
  uint16_t port = 0;
  size_t count = 0;
  double seconds = 0;
  app.add_option("port", port)->required();
  app.add_option("clients", count)->required()->check(CLI::PositiveNumber);
  app.add_option("seconds", seconds)->required()->check(CLI::PositiveNumber);
  CLI11_PARSE(app, argc, argv);
  const std::string text = Input();
  std::vector<Client> clients;
  for (size_t i = 0; i < count; ++i) {
    clients.emplace_back(port, RequestOf(text, i));
  }
  const std::vector<double> times = Load(clients, seconds);
  if (times.empty()) End("no response arrived in time");
  fmt::print("{:.1f} {:.3f} {:.3f}\n",
             static_cast<double>(times.size()) / seconds,
             times[times.size() / 2], times[times.size() * 99 / 100]);
  return 0;
}
