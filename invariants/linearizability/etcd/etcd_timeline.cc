#include "invariants/linearizability/etcd/etcd_timeline.h"

#include <algorithm>
#include <map>
#include <utility>

#include "invariants/linearizability/etcd/etcd_facts.h"

namespace lin::etcd {
namespace {

bool IsWrite(const Deed& deed) { return deed.what != Deed::What::kRange; }

// A put does nothing if its lease is missing. If the same branch has another
// write, the revision does not show whether the put took effect.
bool MixesLeases(const std::vector<Deed>& deeds) {
  return std::ranges::count_if(deeds, IsWrite) > 1 &&
         std::ranges::any_of(deeds,
                             [](const Deed& deed) { return deed.lease != 0; });
}

bool HasResultForEachStep(const Request& request, const Response& response) {
  if (!response.whole) return true;
  if (request.what == Request::What::kRange) return response.found.size() == 1;
  const auto& deeds = response.failed ? request.failure : request.success;
  return response.found.size() == deeds.size();
}

class TimelineBuilder {
 public:
  TimelineBuilder(const History& history, Part part)
      : history_(history), part_(part) {}

  std::optional<Timeline> Build(uint64_t bytes_max) {
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (!Decode(i)) return std::nullopt;
    }
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (!Place(i)) return std::nullopt;
    }
    if (!SetDeadlines() || !FindGaps(bytes_max)) return std::nullopt;
    return std::move(timeline_);
  }

 private:
  // A lease exists at least from `granted` until `revoked`.
  struct Lifetime {
    Time granted = kNever;
    Time revoked = kNever;
  };

  bool Decode(uint32_t position) {
    const Operation& operation = history_.operations[part_[position]];
    auto request = RequestOf(history_.values, operation.argument);
    if (!request || MixesLeases(request->success) ||
        MixesLeases(request->failure)) {
      return false;
    }
    auto response = ResponseOf(history_.values, operation.result);
    if (operation.status == Status::kUnknown && response) return false;
    if (request->what == Request::What::kGrant) {
      Time& granted = leases_[request->lease].granted;
      granted = std::min(granted, operation.returned_at);
    } else if (request->what == Request::What::kRevoke) {
      Time& revoked = leases_[request->lease].revoked;
      revoked = std::min(revoked, operation.called_at);
    }
    timeline_.has_leases = !leases_.empty();
    timeline_.operations.push_back({position, *std::move(request),
                                    std::move(response), operation.called_at,
                                    operation.returned_at});
    return true;
  }

  bool LeaseExists(Value lease, const TimelineOperation& during) const {
    const auto found = leases_.find(lease);
    return found != leases_.end() && found->second.granted < during.called_at &&
           during.returned_at < found->second.revoked;
  }

  bool SurelyWrote(const TimelineOperation& operation,
                   const Response& response) const {
    const Request& request = operation.request;
    if (request.what != Request::What::kTxn || !response.whole) return false;
    const auto& deeds = response.failed ? request.failure : request.success;
    for (size_t i = 0; i < deeds.size(); ++i) {
      const Deed& deed = deeds[i];
      if (deed.what == Deed::What::kDelete && response.found[i].deleted != 0) {
        return true;
      }
      if (deed.what == Deed::What::kPut &&
          (deed.lease == 0 || LeaseExists(deed.lease, operation))) {
        return true;
      }
    }
    return false;
  }

  static bool MayHaveWritten(const TimelineOperation& operation) {
    const Request& request = operation.request;
    if (request.Reads() || request.what == Request::What::kGrant) return false;
    const auto& response = operation.response;
    if (request.what == Request::What::kRevoke || !response ||
        !response->whole) {
      return true;
    }
    return std::ranges::any_of(
        response->failed ? request.failure : request.success,
        [](const Deed& deed) { return deed.what == Deed::What::kPut; });
  }

  bool Place(uint32_t index) {
    const TimelineOperation& operation = timeline_.operations[index];
    if (operation.returned_at == kNever) return true;
    const auto& response = operation.response;
    const Value number = response
                             ? response->revision
                             : std::max<Value>(operation.request.revision, 1);
    if (number < 1 || number > static_cast<Value>(part_.size()) + 1 ||
        operation.request.revision > number) {
      return false;
    }
    auto& revisions = timeline_.revisions;
    revisions.resize(
        std::max(revisions.size(), static_cast<size_t>(number) + 1));
    Revision& revision = revisions[static_cast<size_t>(number)];
    revision.deadline = std::min(revision.deadline, operation.returned_at);
    if (!response) {
      timeline_.floating.push_back(index);
      return operation.request.Reads();
    }
    if (!HasResultForEachStep(operation.request, *response)) return false;
    if (!SurelyWrote(operation, *response)) {
      revision.others.push_back(index);
      return true;
    }
    return number > 1 && std::exchange(revision.writer, index) == kNoOne;
  }

  // Returns false if the order of revisions contradicts real time.
  bool SetDeadlines() {
    Time later = kNever;
    for (size_t number = timeline_.revisions.size(); number-- > 1;) {
      Revision& revision = timeline_.revisions[number];
      for (const uint32_t index : revision.others) {
        if (timeline_.operations[index].called_at > later) return false;
      }
      later = revision.deadline = std::min(revision.deadline, later);
      if (revision.writer != kNoOne &&
          timeline_.operations[revision.writer].called_at > later) {
        return false;
      }
    }
    return true;
  }

  bool FindGaps(uint64_t bytes_max) {
    std::vector<uint32_t> unknown;
    for (const TimelineOperation& operation : timeline_.operations) {
      if (operation.returned_at == kNever && MayHaveWritten(operation)) {
        unknown.push_back(operation.position);
      }
    }
    uint64_t bytes = 0;
    for (size_t number = 2; number < timeline_.revisions.size(); ++number) {
      Revision& revision = timeline_.revisions[number];
      if (revision.writer != kNoOne) continue;
      timeline_.gaps.push_back(static_cast<Value>(number));
      for (const auto* indexes : {&revision.others, &unknown}) {
        for (const uint32_t index : *indexes) {
          const TimelineOperation& operation = timeline_.operations[index];
          if (operation.called_at > revision.deadline) break;
          if (indexes == &unknown || MayHaveWritten(operation)) {
            revision.candidates.push_back(index);
          }
        }
      }
      bytes += revision.candidates.capacity() * sizeof(uint32_t);
      if (bytes > bytes_max) return false;
    }
    return true;
  }

  const History& history_;
  const Part part_;
  Timeline timeline_;
  std::map<Value, Lifetime> leases_;
};

void AddRangeStep(const Values& values, const Range& range, const Found& found,
                  Value key, std::vector<KeyStep>& steps) {
  if (!Contains(values, range, key)) return;
  for (const Entry& entry : found.entries) {
    if (entry.key != key) continue;
    steps.push_back(
        {KeyStep::Kind::kSee, entry.value, entry.modified, entry.version, 0});
    return;
  }
  const bool is_truncated =
      !found.entries.empty() && found.count > std::ssize(found.entries);
  const Value last = is_truncated ? found.entries.back().key : kNil;
  if (!Values::IsName(last) || values.NameOf(key) < values.NameOf(last)) {
    steps.push_back({.kind = KeyStep::Kind::kAbsent});
  }
}

}  // namespace

std::optional<Timeline> MakeTimeline(const History& history, Part part,
                                     uint64_t bytes_max) {
  return TimelineBuilder(history, part).Build(bytes_max);
}

void AddKeySteps(const Values& values, const Request& request, bool failed,
                 const Response* response, Value key,
                 std::vector<KeyStep>& steps) {
  using Kind = KeyStep::Kind;
  if (request.what == Request::What::kRevoke && request.lease != 0) {
    steps.push_back({.kind = Kind::kRevoke, .lease = request.lease});
  }
  if (request.what == Request::What::kRange && response != nullptr &&
      (request.revision == 0 || request.revision == response->revision)) {
    AddRangeStep(values, request.range, response->found[0], key, steps);
  }
  if (request.what != Request::What::kTxn) return;
  for (const Condition& condition : request.conditions) {
    // Of several conditions, any one may have failed.
    if (condition.key != key || (failed && request.conditions.size() > 1)) {
      continue;
    }
    steps.push_back({.kind = failed ? Kind::kFails : Kind::kHolds,
                     .modified = condition.modified,
                     .version = condition.version});
  }
  const auto& deeds = failed ? request.failure : request.success;
  for (size_t i = 0; i < deeds.size(); ++i) {
    const Deed& deed = deeds[i];
    if (deed.what == Deed::What::kRange) {
      if (response == nullptr) continue;
      AddRangeStep(values, deed.range, response->found[i], key, steps);
    } else if (deed.key == key && deed.what == Deed::What::kPut) {
      steps.push_back(
          {.kind = Kind::kPut, .value = deed.value, .lease = deed.lease});
    } else if (deed.key == key) {
      if (response != nullptr) {
        const bool existed = response->found[i].deleted != 0;
        steps.push_back({.kind = existed ? Kind::kPresent : Kind::kAbsent});
      }
      steps.push_back({.kind = Kind::kDelete});
    }
  }
}

}  // namespace lin::etcd
