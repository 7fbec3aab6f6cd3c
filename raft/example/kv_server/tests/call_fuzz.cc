// Any request: it is refused with a reason, or it is a call whose command every
// member reads alike.
//
// The lines of the input are the method, the target, headers as `Name: value`,
// an empty one, and the body. The whole input also serves as an entry and as a
// snapshot of the state machine, which refuses it or has a state that a
// snapshot preserves.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "raft/base/check.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv_server/service/call.h"
#include "raft/example/kv_server/store/key_spelling.h"
#include "raft/example/kv_server/store/machine.h"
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

class NoRoster final : public Roster {
  void Joined(raft::NodeId /*id*/, const std::string& /*address*/) override {}
  void Left(raft::NodeId /*id*/) override {}
};

class SmallPieces final : public raft::SnapshotSource {
 public:
  explicit SmallPieces(std::string_view all) : size_(all.size()), rest_(all) {}
  uint64_t size() const override { return size_; }
  raft::Result<std::string_view> Next() override {
    const std::string_view piece = rest_.substr(0, 1 + size_ % 7);
    rest_.remove_prefix(piece.size());
    return piece;
  }

 private:
  uint64_t size_;
  std::string_view rest_;
};

Machine NewMachine() {
  static NoRoster roster;
  const Digest length = [](std::string_view value) {
    return std::to_string(value.size());
  };
  return {{.digest = length}, roster};
}

std::string StateOf(Machine& machine) {
  std::string bytes;
  const auto write = std::get<1>(machine.TakePicture());
  write([&](std::string_view piece) { bytes += piece; }).value();
  return bytes;
}

raft::Result<void> RestoreInto(Machine& machine, std::string_view bytes) {
  raft::Snapshot snapshot;
  snapshot.data = raft::Payload(bytes);
  return machine.Restore(snapshot);
}

void CheckRoundTrip(Machine& machine) {
  const std::string state = StateOf(machine);
  Machine copy = NewMachine();
  RAFT_CHECK(RestoreInto(copy, state) && StateOf(copy) == state,
             "the state machine changed in a snapshot round trip");
  RAFT_CHECK(copy.summary().Newest().hash == machine.summary().Newest().hash,
             "equal state machines have different digests");
}

void CheckAsEntry(std::string_view bytes) {
  Machine machine = NewMachine();
  RestoreInto(machine, R"({"/key":"value"})").value();
  const std::string before = StateOf(machine);
  const auto result =
      machine.Apply({.term = 1, .index = 1, .data = raft::Payload(bytes)});
  if (result) return CheckRoundTrip(machine);
  RAFT_CHECK(result.error().code == raft::ErrorCode::kBadBytes &&
                 StateOf(machine) == before,
             "a refused entry has the wrong error, or changed the state");
}

void CheckAsSnapshot(std::string_view bytes) {
  Machine whole = NewMachine();
  Machine streamed = NewMachine();
  SmallPieces pieces(bytes);
  const bool accepted = RestoreInto(whole, bytes).has_value();
  RAFT_CHECK(streamed.RestoreFrom({}, pieces).has_value() == accepted &&
                 (!accepted || StateOf(streamed) == StateOf(whole)),
             "a restored state depends on how its snapshot is split");
  if (accepted) CheckRoundTrip(whole);
}

}  // namespace
}  // namespace kv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  kv::CheckAsEntry(bytes);
  kv::CheckAsSnapshot(bytes);
  const auto request = kv::RequestIn(bytes);
  kv::Check(request, false);
  kv::Check(request, true);
  return 0;
}
