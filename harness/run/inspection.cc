#include "harness/run/inspection.h"

#include <fmt/format.h>

#include <csignal>
#include <cstdio>
#include <string_view>
#include <utility>

#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/run/action_printer.h"
#include "harness/trace/files.h"
#include "harness/view/shown_entries.h"
#include "harness/world/printable.h"
#include "raft/base/logger.h"
#include "raft/describe/name.h"

namespace harness {
namespace {

// Keeps the lines until their action has been printed.
class BufferedLog final : public raft::Logger {
 public:
  bool Wants(raft::LogLevel /*level*/) const override { return true; }
  void Write(raft::LogLevel /*level*/, std::string_view line) override {
    text_ += fmt::format("  | {}\n", Printable(line, SIZE_MAX));
  }
  void Flush(const World& world) {
    const VirtualTimeHost* const host = VirtualTimeOf(world);
    const Timeline timeline = host == nullptr ? Timeline() : host->timeline();
    for (; events_ < timeline.events.size(); ++events_) {
      const Timeline::Event& event = timeline.events[events_];
      if (event.kind != Timeline::Kind::kLog) continue;
      Write(raft::LogLevel::kInfo,
            fmt::format("member {}: {}", event.node, event.text));
    }
    fmt::print("{}", std::exchange(text_, {}));
  }

 private:
  std::string text_;
  size_t events_ = 0;
};

std::string WhyNotInspectable(const Trace& trace,
                              const InspectionOptions& options) {
  const size_t actions = trace.actions.size();
  if (options.breakpoint > actions)
    return fmt::format("--break: the trace has only {} actions", actions);
  if (options.breakpoint != 0 &&
      ReadFile("/proc/self/status").value_or("").contains("TracerPid:\t0\n")) {
    return "--break needs a debugger: put `gdb -ex run --args` before the "
           "program";
  }
  if (options.log && trace.backend->can(Capability::kChildProcess)) {
    return "--log shows this library's log; for a subject, use --transcript";
  }
  return "";
}

std::string DescribeNetwork(const World& world) {
  std::string text;
  for (raft::NodeId from = 1; world.Knows(from); ++from) {
    for (raft::NodeId to = 1; world.Knows(to); ++to) {
      std::string link = world.network.IsCut(from, to) ? ", cut" : "";
      for (const raft::Message& message : world.network.On(from, to)) {
        link +=
            fmt::format(", {} (term {}, index {})", raft::Name(message.type),
                        message.term, message.index);
      }
      if (!link.empty())
        text += fmt::format("link {} to {}:{}\n", from, to, link.substr(1));
    }
  }
  return text;
}

}  // namespace

std::string DescribeState(const World& world) {
  if (world.can(Capability::kVirtualTime)) return world.Describe();
  if (world.can(Capability::kCallsOnly)) return "no node runs\n";
  std::string text;
  for (raft::NodeId id = 1; world.Knows(id); ++id) {
    const Member& member = world.member(id);
    text += member.Describe() + "\n";
    if (member.up()) {
      for (const std::string& line : HostOf(world).Pending(id))
        text += "   " + Printable(line, SIZE_MAX) + "\n";
    }
    for (const auto& [waits, work] :
         {std::pair(member.CanTake(), "a Ready"),
          {member.CanSync(), "an fsync"},
          {member.CanHear(), "a completed write"},
          {member.CanApply(), "a batch to apply"}}) {
      if (waits && !world.can(Capability::kInputQueue))
        text += fmt::format("   {} is queued\n", work);
    }
  }
  for (uint64_t client = 1; world.clients.Knows(client); ++client) {
    const Call* const call = world.clients.OpenCall(client);
    if (call == nullptr) continue;
    text += fmt::format("client {} waits for {}\n", client,
                        world.can(Capability::kWorkload)
                            ? "a response"
                            : "“" + DescribeCommand(call->command) + "”");
  }
  return text + DescribeNetwork(world);
}

raft::Result<ReplayResult> Inspect(Trace trace,
                                   const InspectionOptions& options) {
  if (std::string why = WhyNotInspectable(trace, options); !why.empty()) {
    return raft::Fail(raft::ErrorCode::kBadConfig, std::move(why));
  }
  if (options.breakpoint != 0) {
    trace.isolation_ms = 0;  // A crash must happen in the debugged process.
    trace.fingerprints.clear();
  }
  BufferedLog log;
  const ActionTable& table = ActionsOf(trace);
  ActionPrinter printer(table);
  const Watcher before = [&](uint64_t number, const Action& action,
                             const World& world) {
    if (options.log) log.Flush(world);
    if (number == options.step) {
      fmt::print(
          "{} {}\n{}", number - 1,
          number == 1 ? "start" : Describe(trace.actions[number - 2], table),
          DescribeState(world));
    }
    if (number != options.breakpoint) return;
    fmt::print("stopped before action {}: {}\n", number,
               Describe(action, table));
    std::fflush(stdout);
    std::raise(SIGTRAP);
  };
  const Watcher after = [&](uint64_t number, const Action& action,
                            const World& world) {
    const bool is_part = &action != &trace.actions[number - 1];
    const bool is_selected = number == options.step;
    if (options.verbose) {
      printer.Show(number, action, world);
    } else if (options.fingerprints && options.step == 0) {
      fmt::print("{} {}\n", number, world.GetFingerprint());
    } else if (is_part) {
      return;
    } else if (is_selected || options.log) {
      fmt::print("{} {}\n{}", number, Describe(action, table),
                 is_selected ? DescribeState(world) : "");
    }
    if (options.log) log.Flush(world);
  };
  if (options.log) trace.backend->logger = &log;
  ReplayResult result = Replay(trace, after, before);
  trace.backend->logger = nullptr;
  return result;
}

}  // namespace harness
