// The input is a subject's standard output: a hello, and then replies. Each
// line is refused with a printable error, or survives a round trip. The
// accepted replies then drive a run, which must end without a panic of the
// harness.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/apply.h"
#include "harness/action/host.h"
#include "harness/backends/subject/protocol/codec.h"
#include "harness/backends/subject/rules.h"
#include "harness/backends/subject/subject_backend.h"
#include "harness/strategy/random_walk.h"
#include "harness/trace/end_of_run.h"
#include "invariants/subject_invariants.h"
#include "raft/base/check.h"

namespace harness::subject {
namespace {

constexpr uint64_t kFuzzedSteps = 100;

bool IsPrintable(std::string_view text) {
  return Printable(text, kLineBytesMax) == text;
}

class RecordedSubject final : public Subject {
 public:
  RecordedSubject(Hello hello, std::vector<Reply> replies)
      : hello_(std::move(hello)), replies_(std::move(replies)) {}

  raft::Result<Hello> Greet() override { return hello_; }
  raft::Result<Reply> Send(const Request& request) override {
    if (request.kind == Request::Kind::kBegin) return Reply();
    if (next_ == replies_.size()) return raft::Fail(raft::ErrorCode::kStopped);
    if (request.call != 0) last_call_ = request;
    Reply reply = replies_[next_++];
    // A fuzzer cannot guess these numbers, so 0 stands for the latest.
    for (Event& event : reply.events) {
      if (event.call == 0) event.call = last_call_.call;
      if (event.command == 0) event.command = last_call_.command;
    }
    return reply;
  }

 private:
  Hello hello_;
  std::vector<Reply> replies_;
  size_t next_ = 0;
  Request last_call_;
};

std::optional<Reply> CheckLine(std::string_view line) {
  raft::Result<Reply> reply = ParseReply(line);
  if (!reply) {
    RAFT_CHECK(IsPrintable(reply.error().Text()),
               "the error about a reply is not printable");
    return std::nullopt;
  }
  const raft::Result<Reply> again = ParseReply(Encode(*reply));
  RAFT_CHECK(again && HashOf(*again) == HashOf(*reply),
             "the reply changed in a round trip");
  return *std::move(reply);
}

void Drive(SubjectBackend& backend, uint64_t seed) {
  Random random(seed);
  // A run reaches stranger states if it continues after violations.
  SubjectSettings settings;
  if (random.Below(2) == 0) {
    for (const auto table :
         {invariants::All(), invariants::SubjectInvariants()}) {
      for (const invariants::Invariant& row : table) {
        if (random.Below(4) != 0) settings.ignore.emplace_back(row.name);
      }
    }
  }
  const std::vector<std::string> pinned = {"nodes=3"};
  const raft::Result<Cluster> cluster = backend.Draw(settings, pinned, random);
  if (!cluster) return;
  World world = backend.Start(*cluster);
  RandomWalk walk(DefaultWeights(cluster->setup), random);
  Applier applier;
  std::optional<invariants::Violation> violation;
  for (uint64_t step = 0; step <= kFuzzedSteps && !violation; ++step) {
    Action action =
        step < kFuzzedSteps ? walk.Next(world) : Action{.verb = Verb::kSettle};
    world.host->Fit(world, action);
    World older = world;
    violation = applier.Apply(world, action);
    if (violation && violation->invariant == kBackendError) break;
    applier.Apply(older, action);
    RAFT_CHECK(older.GetFingerprint() == world.GetFingerprint(),
               "a copy of the world took another course");
  }
  RAFT_CHECK(IsPrintable(world.member(1).Describe()),
             "the description of a node is not printable");
  if (!violation) violation = CheckEndOfRun(world);
  RAFT_CHECK(
      !violation || (IsPrintable(violation->evidence) &&
                     IsPrintable(violation->key) && !violation->key.empty()),
      "the violation lacks a key or is not printable");
}

void CheckOutput(std::string_view output) {
  const auto next_line = [&output] {
    const std::string_view line = output.substr(0, output.find('\n'));
    output.remove_prefix(line.size() + (line.size() < output.size() ? 1 : 0));
    return line;
  };
  const std::string_view first = next_line();
  raft::Result<Hello> hello = ParseHello(first);
  RAFT_CHECK(IsPrintable(hello ? hello->name : hello.error().Text()),
             "the name or the error of a hello is not printable");
  std::vector<Reply> replies;
  while (!output.empty()) {
    if (auto reply = CheckLine(next_line()))
      replies.push_back(*std::move(reply));
  }
  if (!hello) return;
  const auto backend = SubjectBackend::Open(
      std::make_unique<RecordedSubject>(*std::move(hello), std::move(replies)));
  Drive(**backend, first.size());
}

}  // namespace
}  // namespace harness::subject

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  harness::subject::CheckOutput({reinterpret_cast<const char*>(data), size});
  return 0;
}
