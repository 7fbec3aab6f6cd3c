// Any bytes as a connection's, which then ends: cut into pieces they give the
// messages that they give in one, and an error where they give one. (What is no
// HTTP is noticed at once or at the end: Beast, too, waits for a whole head.)
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/check.h"
#include "raft/cluster/http/web/parser.h"

namespace raft::http {
namespace {

constexpr size_t kHeadBytesMax = 4096;

struct Read {
  std::vector<std::string> messages;
  bool refused = false;
  friend bool operator==(const Read&, const Read&) = default;
};

std::string TextOf(Parser& parser) {
  Request& message = parser.message();
  std::string text = message.method + ' ' + message.target + ' ' +
                     std::to_string(parser.status()) +
                     (parser.keep_alive() ? " kept\n" : " closed\n");
  for (const auto& [name, value] : message.headers) {
    text += name + '=' + value + '\n';
  }
  return text.append(message.body);
}

Read ReadAll(Parser::Of of, std::string_view bytes, size_t piece) {
  Parser parser(of, kHeadBytesMax);
  Read read;
  for (size_t at = 0; at < bytes.size() && !read.refused; at += piece) {
    read.refused = !parser.Put(bytes.substr(at, piece));
    while (!read.refused && parser.done()) {
      read.messages.push_back(TextOf(parser));
      read.refused = !parser.Next();
    }
  }
  if (!read.refused && parser.begun()) {
    read.refused = !parser.PutEnd();
    if (!read.refused) read.messages.push_back(TextOf(parser));
  }
  return read;
}

}  // namespace
}  // namespace raft::http

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace raft::http;
  if (size < 2 || size > kHeadBytesMax) return 0;
  const auto of =
      data[0] % 2 == 0 ? Parser::Of::kRequests : Parser::Of::kResponses;
  const size_t piece = 1 + data[0] / 2 % 32;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1,
                               size - 1);
  RAFT_CHECK(ReadAll(of, bytes, piece) == ReadAll(of, bytes, size),
             "the parse result depends on how the input is split into chunks");
  return 0;
}
