// Any request: it is refused with a reason, or it is a call whose command every
// member reads alike.
//
// The lines of the input are the method, the target, headers as `Name: value`,
// an empty one, and the body.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "raft/base/check.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv_server/service/call.h"
#include "raft/example/kv_server/store/key_spelling.h"
#include "raft/example/kv_server/store/text.h"

namespace kv {
namespace {

std::string_view NextLine(std::string_view& rest) {
  const std::string_view line = rest.substr(0, rest.find('\n'));
  rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  return line;
}

raft::http::Request RequestIn(std::string_view rest) {
  raft::http::Request request;
  request.method = NextLine(rest);
  request.target = NextLine(rest);
  while (!rest.empty()) {
    const std::string_view line = NextLine(rest);
    if (line.empty()) break;
    const size_t colon = std::min(line.find(": "), line.size());
    request.headers.Add(line.substr(0, colon),
                        line.substr(std::min(line.size(), colon + 2)));
  }
  request.body = rest;
  return request;
}

void Check(const raft::http::Request& request, bool compatible) {
  auto call = CallFrom(request, compatible);
  if (call) call = WithBody(*std::move(call), request.body, compatible);
  if (!call) {
    RAFT_CHECK(call.error().status / 100 == 4 && call.error().body.size() > 1,
               "a rejected request lacks a 4xx status or an error message");
    return;
  }
  const Command& command = call->command;
  RAFT_CHECK(Decode(Encode(command)) == command,
             "the command changed in a round trip");
  RAFT_CHECK(PercentDecode(PercentEncode(command.expected)) == command.expected,
             "the expected value changed in a percent-encoding round trip");
  const std::string canonical = CanonicalSpelling(command.key);
  RAFT_CHECK(IsCanonicalSpelling(canonical) &&
                 DecodeSpelling(canonical) == DecodeSpelling(command.key),
             "the canonical spelling of a key names another key");
  RAFT_CHECK(!compatible || command.kind == Command::Kind::kPut,
             "raftexample mode accepted a command other than a put");
}

}  // namespace
}  // namespace kv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const auto request =
      kv::RequestIn({reinterpret_cast<const char*>(data), size});
  kv::Check(request, false);
  kv::Check(request, true);
  return 0;
}
