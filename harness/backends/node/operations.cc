#include "harness/backends/node/operations.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "harness/action/crash/child_report.h"
#include "harness/action/host_parts.h"
#include "harness/world/printable.h"
#include "invariants/keys/message_key.h"
#include "raft/base/check.h"
#include "raft/base/fingerprint.h"
#include "raft/base/payload.h"
#include "raft/wire/conf_change_codec.h"

namespace harness::node_sim {
namespace {

// The harness numbers a request as 100 * its sequence + its client.
constexpr uint64_t kClientsPerSequence = 100;
constexpr char kSeparator = ':';

std::string RequestName(uint64_t number) {
  return fmt::format("request {}", number);
}

void ReportIfIsolated(const std::string& name, const std::string& bytes) {
  if (IsIsolatedChild()) ReportInput(name + kSeparator + bytes);
}

}  // namespace

uint64_t Operation::client() const { return command % kClientsPerSequence; }

Operations::Operations(const Workload& workload, uint64_t seed,
                       std::span<const std::string> stored, bool equal_bytes)
    : workload_(workload), seed_(seed), equal_bytes_(equal_bytes) {
  for (const std::string& draw : stored) {
    const size_t end = draw.find(kSeparator);
    if (end == std::string::npos) continue;
    stored_.emplace(draw.substr(0, end), draw.substr(end + 1));
  }
}

// A draw depends on its action and not on earlier draws, so removing an action
// from a trace changes only the sequence numbers of later requests.
Operation& Operations::Begin(const Action& action, uint64_t command,
                             bool is_query) {
  const auto number = static_cast<uint32_t>(operations_.size());
  const auto [first, is_new] = firsts_.try_emplace(
      command, First{number, (action.key << 8U) + action.option, action.index});
  if (!is_new && !is_query && workload_.retries) {
    Operation& retried = operations_[first->second.number];
    ++retried.unrefused_calls;
    return retried;
  }
  Operation operation = {.number = number,
                         .command = command,
                         .is_query = is_query,
                         .called_at = ++now_,
                         .unrefused_calls = 1,
                         .sent_as = number,
                         .variant = first->second.variant};
  const uint64_t client = operation.client();
  const uint64_t sequence = ++sequences_[client];
  operation.name = fmt::format("{} {}.{}.{}", is_query ? "query" : "command",
                               client, sequence, operation.variant);
  if (const uint64_t request = first->second.request;
      request != 0 && stored_.contains(RequestName(request))) {
    operation.name = RequestName(request);
  }
  Fill(operation, sequence);
  ReportIfIsolated(operation.name, operation.bytes);
  if (IsIsolatedChild())
    ReportInput(std::string(kRequestText) + Describe(operation));
  RAFT_CHECK(is_query || !operation.bytes.empty(),
             "the workload returned an empty command, which a node refuses");
  if (equal_bytes_ && !is_query) {
    operation.sent_as =
        first_with_bytes_.try_emplace(operation.bytes, number).first->second;
  }
  return operations_.emplace_back(std::move(operation));
}

void Operations::Fill(Operation& operation, uint64_t sequence) {
  const Operation* const last = last_answered_[operation.client()];
  const auto& generate =
      operation.is_query ? workload_.query : workload_.command;
  auto stored = stored_.find(operation.name);
  if (stored == stored_.end() && !stored_.empty())
    stored = stored_.find(operation.name + std::string(kAfterAResult));
  bool looked = false;
  if (stored != stored_.end()) {
    operation.bytes = stored->second;
    looked = stored->first != operation.name;
  } else if (generate != nullptr) {
    raft::Fingerprint seed(seed_);
    seed.Add(operation.client());
    seed.Add(operation.variant);
    Draw draw(seed.Get(), operation.client(), sequence);
    if (last != nullptr) draw.SetLast(last->bytes, last->response);
    operation.bytes = generate(draw);
    looked = draw.has_shown_last();
    ++drawn_requests_;
  }
  if (!looked) return;
  operation.name += kAfterAResult;
  operation.follows = last;
}

// The name includes the change, so a shorter trace cannot give it the context
// of another one.
const std::string& Operations::ContextOf(const raft::ConfChangeV2& change) {
  const uint64_t hash = raft::Payload(raft::wire::Encode(change)).Hash();
  const std::string name = fmt::format("context {:x}", hash);
  if (contexts_.contains(name)) return contexts_[name];
  if (stored_.contains(name)) {
    contexts_[name] = stored_[name];
  } else {
    raft::ConfChangeV2 bare = change;
    bare.context = {};
    Draw draw(seed_ ^ hash, 1, contexts_.size() + 1);
    contexts_[name] = workload_.change_context(bare, draw);
    ++drawn_contexts_;
  }
  ReportIfIsolated(name, contexts_[name]);
  return contexts_[name];
}

const Operation& Operations::Probe(uint64_t number) {
  if (probes_.contains(number)) return probes_[number];
  const std::string name = fmt::format("probe {}", number);
  Draw draw(seed_ + number, 1, number);
  const std::string bytes =
      stored_.contains(name) ? stored_[name] : workload_.query(draw);
  ReportIfIsolated(name, bytes);
  return probes_[number] = {.is_query = true, .name = name, .bytes = bytes};
}

uint64_t Operations::AddRequest(std::string_view bytes,
                                std::vector<std::string>& stored) {
  uint64_t number = stored_.size() + 1;
  while (!stored_.emplace(RequestName(number), bytes).second) ++number;
  stored.push_back(RequestName(number) + kSeparator + std::string(bytes));
  return number;
}

void Operations::Respond(Operation& operation, std::string_view response) {
  if (operation.returned_at != 0) return;
  operation.returned_at = ++now_;
  operation.response = response;
  // Without a `query`, the workload does not know of reads.
  if (!operation.is_query || workload_.query != nullptr)
    last_answered_[operation.client()] = &operation;
}

std::string Operations::Wrap(const Operation& operation) {
  return std::to_string(operation.sent_as) + kSeparator + operation.bytes;
}

const Operation* Operations::Unwrap(std::string_view data) const {
  const size_t end = data.find(kSeparator);
  if (end == std::string_view::npos) return nullptr;
  size_t number = operations_.size();
  const std::string_view digits = data.substr(0, end);
  std::from_chars(digits.data(), digits.data() + digits.size(), number);
  if (number >= operations_.size()) return nullptr;
  const Operation& operation = operations_[number];
  return data.substr(end + 1) == operation.bytes ? &operation : nullptr;
}

std::string Operations::Describe(const Operation& operation) const {
  if (operation.is_query && workload_.query == nullptr) return "a read";
  if (!operation.text.empty()) return operation.text;
  const auto& describe =
      operation.is_query ? workload_.describe_query : workload_.describe;
  return operation.text = describe == nullptr
                              ? Excerpt(operation.bytes)
                              : Printable(describe(operation.bytes), SIZE_MAX);
}

std::vector<std::string> Operations::Store() const {
  std::vector<std::string> draws;
  draws.reserve(operations_.size());
  for (const Operation& operation : operations_) {
    draws.push_back(operation.name + kSeparator + operation.bytes);
  }
  for (const auto& [number, probe] : probes_)
    draws.push_back(probe.name + kSeparator + probe.bytes);
  for (const auto& [name, context] : contexts_) {
    draws.push_back(fmt::format("{}{}{}", name, kSeparator, context));
  }
  return draws;
}

std::string KeyOfException(std::string_view method, std::string_view message) {
  constexpr size_t kBytesMax = 80;
  std::string masked;
  for (size_t i = 0; i < message.size(); ++i) {
    const char c = message[i];
    size_t last = std::string_view::npos;  // Of a part that varies.
    if (c == '"' || (c == '\'' && (i == 0 || message[i - 1] == ' '))) {
      last = message.find(c, i + 1);
    } else if (c == '/' || message.substr(i).starts_with("0x")) {
      last = std::min(message.find_first_of(" :,)", i), message.size()) - 1;
    } else if (c < ' ' || c > '~') {
      last = i;
    }
    if (last == std::string_view::npos) {
      masked += c;
    } else {
      i = last;
      if (!masked.ends_with('#')) masked += '#';
    }
  }
  const std::string key =
      fmt::format("exception in {}: {}", method,
                  invariants::WithoutNumbers(masked).substr(0, kBytesMax));
  return key.substr(0, key.find_last_not_of(": ") + 1);
}

std::string Excerpt(std::string_view bytes, size_t start) {
  std::string text = start == 0 ? "\"" : "...\"";
  for (const char byte : bytes.substr(start, kExcerptBytes)) {
    if (byte >= ' ' && byte <= '~' && byte != '"' && byte != '\\') {
      text += byte;
    } else {
      text += fmt::format("\\x{:02x}", static_cast<uint8_t>(byte));
    }
  }
  const bool continues = start + kExcerptBytes < bytes.size();
  text += continues ? "\"..." : "\"";
  if (start != 0)
    return fmt::format("{} (from offset {} of {} bytes)", text, start,
                       bytes.size());
  return continues ? fmt::format("{} ({} bytes)", text, bytes.size()) : text;
}

}  // namespace harness::node_sim
