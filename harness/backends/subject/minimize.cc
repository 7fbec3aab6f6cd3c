#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/backends/subject/rules.h"
#include "harness/backends/subject/session.h"
#include "harness/trace/minimize/candidate.h"
#include "harness/trace/minimize/shrinker.h"
#include "harness/trace/minimize/trial.h"
#include "harness/trace/replay.h"
#include "harness/trace/trace.h"

namespace harness::subject {
namespace {

using minimize::Candidate;
using minimize::Shrinker;
using minimize::TrialResult;
using Clusters = std::vector<minimize::Cluster>;

// A failing liveness phase takes 80 election timeouts. Candidates are judged by
// these shorter ones first.
constexpr std::array<uint64_t, 2> kQuickTimeouts = {10, 30};

Clusters Lowered(const Candidate& from, uint64_t Setup::* field,
                 uint64_t value) {
  if (from.cluster.setup.*field <= value) return {};
  Clusters lowered = {from.cluster};
  lowered.front().setup.*field = value;
  return lowered;
}

Clusters WithoutUnusedClients(const Candidate& from) {
  uint64_t clients = 1;
  for (const minimize::Step& step : from.steps) {
    clients = std::max(clients, step.action.client);
  }
  return Lowered(from, &Setup::clients, clients);
}

// `position` is that of `option` in the hello.
Clusters WithEarlierValues(const Candidate& from, const Option& option,
                           size_t position) {
  Clusters plainer;
  for (const Option::Value& value : option.values) {
    if (from.cluster.settings.options[position].second == value.text) break;
    plainer.emplace_back(from.cluster).settings.options[position].second =
        value.text;
  }
  return plainer;
}

TrialResult RunOn(Session& session, const Candidate& candidate,
                  const minimize::TrialOptions& options = {}) {
  return RunTrial(
      session.Make(candidate.cluster.setup, candidate.cluster.settings),
      candidate.steps, options);
}

minimize::Replayer ReplayerOf(Session& session, minimize::Budget& budget) {
  const auto replay = [&](const Candidate& candidate,
                          const minimize::TrialOptions& options) {
    TrialResult result = RunOn(session, candidate, options);
    const std::optional<raft::Error>& error = session.error();
    if (!error) return result;
    // The subject may be unable to run a variant, such as a single node.
    if (error->code == raft::ErrorCode::kStopped) {
      budget.Interrupt();
    } else {
      session.ClearError();
    }
    return TrialResult();
  };
  minimize::Replayer replayer = {
      .replay = replay, .settings = {}, .counts_ticks = true};
  const auto lower = [&replayer](uint64_t Setup::* field, uint64_t value) {
    replayer.settings.emplace_back(
        [=](const Candidate& from) { return Lowered(from, field, value); });
  };
  if (!session.hello().can.Has(Capability::kLibrary)) lower(&Setup::drive, 0);
  replayer.settings.emplace_back(WithoutUnusedClients);
  lower(&Setup::keys, 1);
  lower(&Setup::jitter_seed, 1);
  for (size_t i = 0; i < session.hello().options.size(); ++i) {
    replayer.settings.emplace_back([&session, i](const Candidate& from) {
      return WithEarlierValues(from, session.hello().options[i], i);
    });
  }
  return replayer;
}

class Minimization {
 public:
  Minimization(Session& session, const Trace& trace, minimize::Budget& budget)
      : session_(session), trace_(trace), budget_(budget) {}

  raft::Result<Trace> Run() {
    Cluster cluster = {best_.cluster.setup, best_.cluster.settings};
    if (auto valid = Normalize(session_.hello(), cluster); !valid) {
      return std::unexpected(valid.error());
    }
    best_.cluster = {cluster.setup, cluster.settings};
    first_ = RunOn(session_, best_);
    if (const auto& error = session_.error()) return std::unexpected(*error);
    if (!first_.violation) {
      return raft::Fail(raft::ErrorCode::kBadConfig,
                        "the trace has no violation");
    }
    signature_ = SignatureOf(*first_.violation);
    best_.steps = first_.steps;
    const bool is_liveness = first_.violation->invariant == "progress";
    for (const uint64_t timeouts : kQuickTimeouts) {
      if (!is_liveness || ReduceQuickly(timeouts)) break;
    }
    // The cache assumes that the nodes do not influence each other.
    for (const bool cached : {true, false}) {
      if (budget_.stopped()) break;
      if (auto confirmed = Confirm(Shrink(cached)))
        return *std::move(confirmed);
    }
    if (auto confirmed = Confirm(best_)) return *std::move(confirmed);
    if (const auto& error = session_.error()) return std::unexpected(*error);
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "the violation does not recur in a new process");
  }

 private:
  Shrinker NewShrinker() {
    first_.steps = best_.steps;
    return {replayer_, budget_, best_.cluster, first_};
  }

  bool Fails(const Candidate& candidate) {
    const TrialResult trial = RunOn(session_, candidate);
    return trial.violation && SignatureOf(*trial.violation) == signature_;
  }

  // Reduces with a short liveness phase, which may take a slow recovery for a
  // failure. Returns false if it did: it then keeps only the steps before that.
  bool ReduceQuickly(uint64_t timeouts) {
    session_.UseCache(true);
    session_.set_liveness_rounds(timeouts * trace_.setup.election_tick);
    Shrinker shrinker = NewShrinker();
    const bool applies = Fails(best_);
    if (applies) shrinker.Reduce();
    session_.set_liveness_rounds(0);
    if (!applies) return false;
    if (Fails(shrinker.best())) {
      best_ = shrinker.best();
      return true;
    }
    const std::vector<Candidate>& trail = shrinker.trail();
    const auto end = std::ranges::partition_point(
        trail, [this](const Candidate& one) { return Fails(one); });
    if (end != trail.begin()) best_ = *std::prev(end);
    return false;
  }

  Candidate Shrink(bool cached) {
    session_.UseCache(cached);
    Shrinker shrinker = NewShrinker();
    shrinker.Unroll();
    shrinker.Shrink();
    return shrinker.best();
  }

  // Returns the candidate as a trace if a new process has the violation.
  std::optional<Trace> Confirm(const Candidate& candidate) {
    Trace trace = WithCandidate(trace_, candidate);
    SubjectSettings& settings =
        trace.subject.emplace(candidate.cluster.settings);
    session_.UseCache(false);
    session_.ClearError();
    session_.Renew();
    Complete(trace);
    settings.inputs = session_.Inputs();
    if (!trace.violation || SignatureOf(*trace.violation) != signature_) {
      return std::nullopt;
    }
    return trace;
  }

  Session& session_;
  const Trace& trace_;
  minimize::Budget& budget_;
  const minimize::Replayer replayer_ = ReplayerOf(session_, budget_);
  Candidate best_ = minimize::CandidateOf(trace_);
  TrialResult first_;
  std::string signature_;
};

}  // namespace

raft::Result<Trace> Minimize(Session& session, const Trace& trace,
                             minimize::Budget& budget) {
  return Minimization(session, trace, budget).Run();
}

}  // namespace harness::subject
