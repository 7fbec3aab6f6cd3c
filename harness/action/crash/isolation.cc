#include "harness/action/crash/isolation.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <stdexcept>
#include <utility>
#include <vector>

#include "harness/action/crash/fork_server.h"
#include "harness/action/crash/heartbeat.h"
#include "harness/action/host_parts.h"

namespace harness {
namespace {

struct ChildRequest {
  Cluster cluster;
  decltype(IsolatedRun::call) call = nullptr;
  uint64_t stop_at = CrashPoint::kNowhere;

  // The binding fails to compile if the settings get another field.
  auto Fields() {
    auto& [name, options, without, ignore, known, with, black_box, inputs,
           limit, calls_only] = cluster.settings;
    return std::tie(cluster.setup, name, options, without, ignore, known, with,
                    black_box, inputs, limit, calls_only, call, stop_at);
  }
};

void HandleInChild(Backend& backend, std::string_view bytes,
                   std::atomic<uint64_t>& position) {
  ChildRequest request;
  auto fields = request.Fields();
  UnpackArgument(fields, bytes);
  backend.reason_to_stop = nullptr;
  backend.logger = nullptr;
  backend.ClearError();
  World world = backend.Start(request.cluster);
  world.crash = std::make_shared<CrashPoint>(
      CrashPoint{.reached = &position,
                 .position = request.stop_at,
                 .violation = {"no_panic", "", "stopped"}});
  request.call(world, bytes);
  position = CrashPoint::kEnd;  // The nodes' destructors follow.
}

// It has no crash if the child has finished, or the backend has an error.
ForkServer::Ending TryInChild(Backend& backend, const Cluster& cluster,
                              const IsolatedRun& run, uint64_t stop_at) {
  if (!backend.Proceed()) return {};
  std::string bytes;
  PackArgument(ChildRequest{cluster, run.call, stop_at}.Fields(), bytes);
  std::shared_ptr<ForkServer>& server = *backend.fork_server;
  try {
    if (!server)
      server = std::make_shared<ForkServer>(
          std::bind_front(HandleInChild, std::ref(backend)));
    ForkServer::Ending ending =
        server->Run(bytes + run.arguments, cluster.settings.isolation_ms, [&] {
          return backend.reason_to_stop && backend.reason_to_stop() != nullptr;
        });
    if (ending.stopped)
      backend.Fail({raft::ErrorCode::kStopped, "interrupted"});
    return ending;
  } catch (const std::runtime_error& error) {
    backend.Fail({raft::ErrorCode::kIo,
                  fmt::format("cannot isolate the run: {}", error.what())});
    return {};
  }
}

World StartHere(Backend& backend, const Cluster& cluster) {
  const InTestedCode marker(heartbeat != nullptr &&
                            !backend.can(Capability::kChildProcess));
  return backend.Start(cluster);
}

void NeverDestroy(const World& world) {
  static auto* const kept = new std::vector<std::shared_ptr<Host>>();
  kept->push_back(world.host);
}

}  // namespace

uint32_t HangMilliseconds(std::optional<double> seconds) {
  return seconds ? static_cast<uint32_t>(std::clamp(*seconds * 1000, 1.0, 1e9))
                 : DefaultHangMilliseconds();
}

World StartIsolated(Backend& backend, const Cluster& cluster,
                    const std::function<IsolatedRun()>& describe) {
  if (cluster.settings.isolation_ms == 0 ||
      backend.can(Capability::kChildProcess)) {
    return StartHere(backend, cluster);
  }
  const IsolatedRun run = describe();
  ForkServer::Ending ending =
      TryInChild(backend, cluster, run, CrashPoint::kNowhere);
  std::optional<CrashPoint>& crash = ending.crash;
  if (const auto& error = backend.error()) {
    crash = {.position = CrashPoint::kStart,
             .violation = {std::string(kBackendError),
                           std::string(error->Text()), "error"}};
  }
  if (!crash) return StartHere(backend, cluster);
  backend.reason_to_stop = nullptr;  // A stop must not lose the violation.
  const bool starts = crash->position != CrashPoint::kStart;
  World world =
      starts ? StartHere(backend, cluster) : backend.WithoutStart(cluster);
  // The same bug may strike when the nodes stop.
  if (starts && world.host != nullptr &&
      (crash->position == CrashPoint::kEnd ||
       TryInChild(backend, cluster, run, crash->position).crash)) {
    NeverDestroy(world);
  }
  if (auto* const host = dynamic_cast<WorkloadHost*>(world.host.get()))
    host->KeepFatalInputs(std::move(ending.inputs));
  if (!starts) crash->position = 0;
  world.crash = std::make_shared<CrashPoint>(*std::move(crash));
  return world;
}

}  // namespace harness
