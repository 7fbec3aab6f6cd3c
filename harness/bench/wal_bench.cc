// The rate of fdatasync that bounds a write-ahead log on this disk. ci/interop
// bench prints it beside the rate of puts.
#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>

#include "harness/flags/checked_output.h"

namespace {

using Clock = std::chrono::steady_clock;

double SecondsSince(Clock::time_point began) {
  return std::chrono::duration<double>(Clock::now() - began).count();
}

struct Request {
  std::string folder;
  uint64_t bytes = 100;  // Of each write.
  double seconds = 1;
};

// How often a second the disk makes so many bytes durable, in a file that has
// its length already.
double BareSyncs(const Request& request) {
  std::filesystem::create_directories(request.folder);
  const std::string path = request.folder + "/bare";
  const int file = open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC, 0600);
  // Written before: else each sync would also record that it is now.
  constexpr off_t kRoom = 16'000'000;
  const std::string room(kRoom, '\0');
  const std::string bytes(request.bytes, 'x');
  if (file < 0 || pwrite(file, room.data(), room.size(), 0) != kRoom ||
      fdatasync(file) != 0) {
    fmt::print(stderr, "wal_bench: {} cannot be written\n", path);
    std::exit(2);
  }
  double syncs = 0;
  off_t at = 0;
  const Clock::time_point began = Clock::now();
  do {
    if (at + static_cast<off_t>(bytes.size()) > kRoom) at = 0;
    if (pwrite(file, bytes.data(), bytes.size(), at) < 0 ||
        fdatasync(file) != 0) {
      fmt::print(stderr, "wal_bench: {} cannot be synced\n", path);
      std::exit(2);
    }
    at += static_cast<off_t>(bytes.size());
    ++syncs;
  } while (SecondsSince(began) < request.seconds);
  const double rate = syncs / SecondsSince(began);
  close(file);
  std::filesystem::remove(path);
  return rate;
}

}  // namespace

int main(int argc, char** argv) {
  harness::CheckOutputAtExit();
  CLI::App app("Prints a disk's fdatasync calls per second");
  Request request;
  app.add_option("folder", request.folder, "working directory")->required();
  CLI11_PARSE(app, argc, argv);
  fmt::print("{:f}\n", BareSyncs(request));
  return 0;
}
