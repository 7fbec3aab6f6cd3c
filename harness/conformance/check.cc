#include "harness/conformance/check.h"

#include <cstdio>
#include <exception>

#include "harness/world/random.h"
#include "raft/describe/describe.h"
#include "raft/describe/name.h"

namespace harness::conformance {

void RunCheck(std::string_view claim, const std::function<void()>& check,
              ConformanceResult& result) {
  // Printed first, to name a check that hangs or crashes.
  fmt::print(stderr, "{}: ", claim);
  try {
    check();
    fmt::print(stderr, "ok\n");
  } catch (const Inconclusive& reason) {
    result.inconclusive.push_back(fmt::format("{}: {}", claim, reason.what()));
    fmt::print(stderr, "INCONCLUSIVE\n  {}\n", reason.what());
  } catch (const NotChecked& reason) {
    result.not_checked.push_back(fmt::format("{}: {}", claim, reason.what()));
    fmt::print(stderr, "NOT CHECKED\n  {}\n", reason.what());
  } catch (const std::exception& failure) {
    result.failures.push_back(fmt::format("{}: {}", claim, failure.what()));
    fmt::print(stderr, "FAILED\n  {}\n", failure.what());
  }
}

raft::Payload TestData(uint64_t seed, size_t bytes) {
  Random random(seed);
  std::string data(bytes, '\0');
  for (char& byte : data) byte = static_cast<char>(random.Next());
  if (bytes > 0) data[bytes / 2] = '\0';
  return raft::Payload(data);
}

std::string Show(std::string_view data) {
  if (data.empty()) return "0 bytes";
  uint32_t sum = 0;
  for (const char byte : data) sum = sum * 31 + static_cast<uint8_t>(byte);
  return fmt::format("{} bytes #{:08x}", data.size(), sum);
}

std::string Show(const raft::Entry& entry) {
  return fmt::format("{{index {}, term {}, {}, {}}}", entry.index, entry.term,
                     raft::Name(entry.type), Show(entry.data.view()));
}

std::string Show(const raft::HardState& state) {
  return fmt::format("{{term {}, vote {}, commit {}}}", state.term, state.vote,
                     state.commit);
}

std::string Show(const raft::Snapshot& snapshot) {
  if (snapshot == raft::Snapshot()) return "no snapshot";
  return fmt::format("{{index {}, term {}, {}, {}}}", snapshot.index,
                     snapshot.term, raft::Describe(snapshot.conf_state),
                     Show(snapshot.data.view()));
}

std::string Show(const raft::Message& message) {
  std::string text = fmt::format(
      "{{{} from {} to {}, term {}, log_term {}, index {}, commit {}, reject "
      "{}, reject_hint {}, vote {}, context {}",
      raft::Name(message.type), message.from, message.to, message.term,
      message.log_term, message.index, message.commit, message.reject,
      message.reject_hint, message.vote, Show(message.context.view()));
  for (const raft::Entry& entry : message.entries) text += ", " + Show(entry);
  if (message.snapshot) text += ", snapshot " + Show(*message.snapshot);
  return text + "}";
}

}  // namespace harness::conformance
