// Isolation turns a crash, a sanitizer's error or a hang into an
// ordinary violation. A child process makes the run first. If the child dies,
// the parent's run stops just before the fatal action, and reports no_panic or
// no_hang in its place. So views and the minimizer get a world that is intact.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "harness/action/backend/backend.h"
#include "harness/action/backend/cluster.h"
#include "harness/action/crash/arguments.h"
#include "harness/action/crash/child_report.h"
#include "harness/world/world.h"

namespace harness {

// The value of SubjectSettings::isolation_ms for a limit, or for the default.
uint32_t HangMilliseconds(std::optional<double> seconds);

// Replays of a hang need not wait as long as its discovery, unless the user has
// raised the limit for slow code.
inline uint32_t ReplayedHangMilliseconds(uint32_t limit) {
  if (limit > DefaultHangMilliseconds()) return limit;
  return std::min(limit, DefaultHangMilliseconds() / 10);
}

// What a child does in its world: a function, and copies of its arguments.
struct IsolatedRun {
  // `Function` captures nothing. arguments.h has the types that it can take.
  template <typename Function, typename... Arguments>
  explicit IsolatedRun(Function /*function*/, const Arguments&... values)
      : call([](World& world, std::string_view bytes) {
          std::tuple<Arguments...> copies;
          UnpackArgument(copies, bytes);
          std::apply([&](auto&... copy) { Function()(world, copy...); },
                     copies);
        }) {
    (PackArgument(values, arguments), ...);
  }

  void (*call)(World& world, std::string_view arguments);
  std::string arguments;
};

// As Backend::Start. If the cluster's settings ask for isolation, a child first
// makes the run that `describe` returns. The caller must then apply the same
// actions, or a prefix of them. A failure of the system is the backend's error.
World StartIsolated(Backend& backend, const Cluster& cluster,
                    const std::function<IsolatedRun()>& describe);

}  // namespace harness
