// Backend: an implementation under test, as the engines and the simulator see
// it. It has settings and capabilities, and starts worlds. The operations on a
// world are the same for all backends: Applier::Apply, a copy (which forks it),
// World::GetFingerprint and World::Describe.
//
// To add one, derive from Backend, Host and Member in harness/backends/, and
// give it a place in the program's BackendTable.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/backend/cluster.h"
#include "harness/action/workload_counts.h"
#include "harness/world/capabilities.h"
#include "harness/world/random.h"
#include "harness/world/world.h"
#include "raft/base/error.h"

namespace harness {

// The pseudo-invariant that ends a run when the backend has an error.
inline constexpr std::string_view kBackendError = "subject_error";

// While it lives, nodes continue from any earlier state without a replay.
class ReplyMemo {
 public:
  struct Counts {
    uint64_t states = 0;
    uint64_t hashed = 0;    // States that a hash identifies.
    uint64_t requests = 0;  // Sent to the nodes.
    uint64_t compared = 0;  // Of those, repeated ones.
  };

  virtual ~ReplyMemo() = default;
  // Later worlds do not use the memo.
  virtual void Detach() = 0;
  // Tests the memo's assumptions. A mismatch is the backend's error.
  virtual void Audit(uint64_t rounds) = 0;
  virtual Counts counts() const = 0;
};

class ForkServer;

// Settings and checks, each with the reason why it has no effect.
using NoEffect = std::map<std::string, std::string>;

// Used by one thread. It outlives its worlds.
class Backend {
 public:
  struct Info {
    std::string name = {};            // As in traces. Empty for the core.
    std::string implementation = {};  // The name without a version, if known.
    std::string_view network = "datagrams";
    std::vector<Option> options = {};
  };
  struct Repetition {
    std::string nondeterminism = {};  // Empty if none was seen.
    std::string transcript = {};  // Of the first run, if the result differed.
  };

  virtual ~Backend() = default;
  const Info& info() const { return info_; }
  virtual Capabilities capabilities(const SubjectSettings& settings) const = 0;
  bool can(Capability one) const { return capabilities({}).Has(one); }

  // False if the setting must keep its default.
  virtual bool Takes(const SetupField& /*field*/) const { return true; }
  virtual Cluster DefaultCluster() const { return {}; }
  // The invariants and signatures that a run with `settings` does not report.
  virtual std::vector<std::string> Unchecked(
      const SubjectSettings& settings) const {
    return settings.ignore;
  }
  // The faults and modes that `cluster` switches on in vain, by name.
  virtual NoEffect IneffectiveSettings(const Cluster& /*cluster*/) const {
    return {};
  }
  // Why its runs so far cannot earn a pass on this machine, a line each.
  virtual std::vector<std::string> Doubts() const { return {}; }
  // True if the user's code does not supply what the invariant needs.
  virtual bool Lacks(std::string_view /*invariant*/) const { return false; }
  // A run of calls alone is about as much work as so many steps of a cluster.
  // 0: the backend has no such runs.
  virtual uint64_t ActionsPerRunOfCalls() const { return 0; }
  bool TestsAStateMachine() const { return ActionsPerRunOfCalls() != 0; }
  // Applies `name=value` to an option or a setting. kBadConfig.
  raft::Result<void> Set(std::string_view assignment, Cluster& cluster) const;
  // Checks the cluster, and brings its options into the order of Info, with the
  // first value for each that is missing. kBadConfig.
  raft::Result<void> Normalize(Cluster& cluster) const;
  // Draws the cluster of one run. `base` has no options, and the assignments in
  // `pinned` override the draws. kBadConfig.
  raft::Result<Cluster> Draw(const SubjectSettings& base,
                             std::span<const std::string> pinned,
                             Random& random) const;

  // Returns a world whose nodes are started. Sets error() if that fails.
  virtual World Start(const Cluster& cluster) = 0;
  // The same without running any code under test, for a run whose start
  // crashes.
  virtual World WithoutStart(const Cluster& cluster) { return Start(cluster); }
  // The first isolated run fills it. Equal backends of a program share it, so
  // that the server is older than all threads of the code under test.
  using ForkServerSlot = std::shared_ptr<std::shared_ptr<ForkServer>>;
  ForkServerSlot fork_server = std::make_shared<ForkServerSlot::element_type>();
  // These apply to the worlds that start later. With Capability::kLibrary, the
  // nodes write to `logger`, which outlives them.
  std::vector<UserProperty> properties;
  raft::Logger* logger = nullptr;
  // Of a user's state machine. Draw scales its limits in bytes to these.
  WorkloadSizes sizes;

  // The first failure that is not a violation, or kStopped for an interruption.
  // From then on every action is a violation of kBackendError.
  const std::optional<raft::Error>& error() const { return error_; }
  void Fail(raft::Error error) {
    if (!error_) error_ = std::move(error);
  }
  void ClearError() { error_.reset(); }
  // Precedes slow work. Returns false after an error, which a result of
  // `reason_to_stop` other than null becomes.
  bool Proceed();
  std::function<const char*()> reason_to_stop;
  // Sets `reason_to_stop`. The flag may be null.
  void StopWhen(const std::atomic<bool>* interrupted) {
    reason_to_stop = [interrupted] {
      return interrupted != nullptr && *interrupted ? "interrupted" : nullptr;
    };
  }

  // Calls `recurs`, which repeats the last run and compares its result, without
  // any state of earlier runs.
  virtual Repetition Repeat(const std::function<bool()>& recurs) {
    return {recurs() ? "" : "the violation did not recur"};
  }
  // True if the last run ended because a node did not reply in time.
  virtual bool hung() const { return false; }
  // With the cache, a node that receives the same inputs as in an earlier world
  // need not run again.
  virtual void UseCache(bool /*use*/) {}
  // For one search of one cluster, before its start. May return null.
  virtual std::shared_ptr<ReplyMemo> Memoize() { return nullptr; }

 protected:
  explicit Backend(Info info) : info_(std::move(info)) {}

  // The backend's own parts of Normalize and Draw.
  virtual raft::Result<void> Check(const Cluster& cluster) const = 0;
  virtual raft::Result<Cluster> DrawFreely(const SubjectSettings& base,
                                           std::span<const std::string> pinned,
                                           Random& random) const = 0;

 private:
  Info info_;
  std::optional<raft::Error> error_;
};

// Several threads may call it at once.
using OpenBackend = std::function<raft::Result<std::shared_ptr<Backend>>()>;

// Runs this library's RawNode by value.
std::shared_ptr<Backend> OpenCore();

// Draws the settings that every Raft has, and each of a subject's options.
Cluster DrawSmallCluster(const Backend& backend, const SubjectSettings& base,
                         std::span<const std::string> pinned, Random& random);

// The seed for a node that has had `starts` earlier starts. A positive 32-bit
// integer suits the generators of every language.
inline uint64_t StartSeed(const Setup& setup, raft::NodeId id,
                          uint64_t starts) {
  Random random((setup.jitter_seed * 1'000'003) + (id * 10'007) + starts);
  return 1 + random.Below((uint64_t{1} << 31) - 1);
}

}  // namespace harness
