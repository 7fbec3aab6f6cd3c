#include "harness/chaos/supervisor/wire.h"

#include <unistd.h>

#include <array>
#include <cerrno>

namespace harness::supervisor {
namespace {

constexpr std::string_view kDigits = "0123456789abcdef";

// The kernel kills all processes of a PID namespace when its first one ends.
[[noreturn]] void End(const std::string& kind, std::string_view reason) {
  WriteAll(STDOUT_FILENO, "0 " + kind + " 0 " + ToHex(reason) + "\n");
  _exit(1);
}

}  // namespace

std::string ToHex(std::string_view bytes) {
  std::string hex;
  for (const unsigned char byte : bytes) {
    hex += kDigits[byte / 16];
    hex += kDigits[byte % 16];
  }
  return hex;
}

bool WriteAll(int fd, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t size = write(fd, bytes.data(), bytes.size());
    if (size < 0 && errno != EINTR) return false;
    if (size > 0) bytes.remove_prefix(size);
  }
  return true;
}

void Abort(std::string_view reason) { End("aborted", reason); }
void Forbid(std::string_view reason) { End("forbidden", reason); }

std::optional<std::vector<std::string>> ReadCommand() {
  static std::string input;
  while (!input.contains('\n')) {
    static std::array<char, 1 << 16> buffer;
    const ssize_t size = read(STDIN_FILENO, buffer.data(), buffer.size());
    if (size == 0 || (size < 0 && errno != EINTR)) return std::nullopt;
    if (size > 0) input.append(buffer.data(), size);
  }
  const size_t end = input.find('\n');
  std::vector<std::string> words(1);
  for (const char letter : std::string_view(input).substr(0, end)) {
    if (letter == ' ') {
      words.emplace_back();
    } else {
      words.back() += letter;
    }
  }
  input.erase(0, end + 1);
  return words;
}

std::string FromHex(std::string_view hex) {
  std::string bytes;
  for (size_t i = 0; i + 1 < hex.size(); i += 2) {
    bytes +=
        static_cast<char>(kDigits.find(hex[i]) * 16 + kDigits.find(hex[i + 1]));
  }
  return bytes;
}

}  // namespace harness::supervisor
