#include "harness/trace/calls_input.h"

#include <array>
#include <utility>

#include "harness/action/crash/isolation.h"
#include "harness/trace/replay.h"
#include "harness/world/random.h"

namespace harness {
namespace {

constexpr std::string_view kCallsHeader = "raftproof-calls\n";
constexpr size_t kCallsSeedBytes = 8;
// A record has the verb, the client and the option, and 3 bytes of the key.
constexpr size_t kCallBytes = 5;
constexpr auto kCallVerbs = std::to_array<Verb>(
    {Verb::kPropose, Verb::kRetry, Verb::kRead, Verb::kSnapshot, Verb::kIsolate,
     Verb::kRestore, Verb::kSync, Verb::kKill, Verb::kCrash});

void AppendLittleEndian(uint64_t value, size_t size, std::string& bytes) {
  for (size_t i = 0; i < size; ++i)
    bytes += static_cast<char>(value >> (8 * i));
}

// Missing bytes are 0.
uint64_t TakeLittleEndian(size_t size, std::string_view& bytes) {
  uint64_t value = 0;
  for (size_t i = 0; i < size && !bytes.empty(); ++i, bytes.remove_prefix(1))
    value |= uint64_t{static_cast<uint8_t>(bytes.front())} << (8 * i);
  return value;
}

}  // namespace

std::string Encode(const CallsInput& input, size_t size_max) {
  std::string bytes(kCallsHeader);
  AppendLittleEndian(input.jitter_seed, kCallsSeedBytes, bytes);
  if (bytes.size() + kCallBytes > size_max) return {};
  for (const Action& action : input.actions) {
    if (bytes.size() + kCallBytes > size_max) break;
    const auto verb = static_cast<uint64_t>(
        std::ranges::find(kCallVerbs, action.verb) - kCallVerbs.begin());
    AppendLittleEndian(
        verb | action.client << 8U | action.option << 12U | action.key << 16U,
        kCallBytes, bytes);
  }
  return bytes;
}

bool IsCallsInput(std::string_view bytes) {
  return bytes.starts_with(kCallsHeader);
}

CallsInput DecodeCallsInput(std::string_view bytes) {
  bytes.remove_prefix(kCallsHeader.size());
  CallsInput input = {.jitter_seed = TakeLittleEndian(kCallsSeedBytes, bytes)};
  while (!bytes.empty() || input.actions.empty()) {
    const uint64_t record = TakeLittleEndian(kCallBytes, bytes);
    input.actions.push_back(
        {.verb = kCallVerbs[(record & 0xffU) % kCallVerbs.size()],
         .client = record >> 8U & 0xfU,
         .key = record >> 16U,
         .option = record >> 12U & 0x7U});
  }
  return input;
}

raft::Result<Trace> TraceOf(const CallsInput& input, const Backend& backend) {
  SubjectSettings calls;
  calls.calls_only = true;
  Random unused(0);
  raft::Result<Cluster> cluster = backend.Draw(calls, {}, unused);
  if (!cluster) return std::unexpected(cluster.error());
  cluster->setup.jitter_seed = input.jitter_seed;
  Trace trace;
  SetCluster(trace, *std::move(cluster));
  trace.strategy = "calls";
  trace.actions = input.actions;
  return trace;
}

raft::Result<Trace> ReadCallsInput(std::string_view bytes,
                                   const OpenBackend& node) {
  if (node == nullptr) {
    return raft::Fail(raft::ErrorCode::kBadBytes,
                      "these calls need the program of a state machine");
  }
  const auto backend = node();
  if (!backend) return std::unexpected(backend.error());
  raft::Result<Trace> trace = TraceOf(DecodeCallsInput(bytes), **backend);
  if (!trace) return trace;
  trace->backend = *backend;
  trace->isolation_ms = DefaultHangMilliseconds();
  Complete(*trace);
  trace->backend = nullptr;
  if (const auto& error = (*backend)->error()) return std::unexpected(*error);
  const std::string invariant =
      trace->violation ? trace->violation->invariant : "";
  if (invariant == "no_hang") {
    trace->isolation_ms = ReplayedHangMilliseconds(trace->isolation_ms);
  } else if (invariant != "no_panic") {
    trace->isolation_ms = 0;
  }
  return trace;
}

}  // namespace harness
