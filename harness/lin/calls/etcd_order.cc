#include "harness/lin/calls/etcd_order.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "invariants/linearizability/etcd/etcd_store.h"
#include "invariants/linearizability/etcd_request.h"

namespace harness {
namespace {

namespace etcd = lin::etcd;

class Orderer {
 public:
  Orderer(lin::History& history, const lin::Model& model,
          const WatchedWrites& watched)
      : history_(history), model_(model), watched_(watched), wrote_(watched) {
    for (uint32_t i = 0; i < history.operations.size(); ++i) {
      const lin::Operation& operation = history.operations[i];
      if (operation.status == lin::Status::kUnknown) {
        unheard_.push_back(i);
        requests_.emplace(i, etcd::RequestOf(history.values, operation.argument)
                                 .value_or(etcd::Request()));
        continue;
      }
      const auto response = etcd::ResponseOf(history.values, operation.result);
      if (!response) {
        floating_.push_back(i);
        continue;
      }
      told_[response->revision].push_back(i);
      for (const etcd::Found& found : response->found) {
        for (const etcd::Entry& entry : found.entries) {
          if (entry.value == lin::kUnseen) continue;
          wrote_[entry.modified][entry.key] = entry.value;
        }
      }
    }
  }

  std::vector<uint32_t> Run() {
    for (auto& [revision, pending] : told_) {
      while (!pending.empty()) {
        if (!PlaceOneOf(pending) && !PlaceUnheard(pending)) return {};
      }
    }
    return WithFloating();
  }

 private:
  // What reports no revision stands as late as real time allows.
  std::vector<uint32_t> WithFloating() {
    const auto& operations = history_.operations;
    std::ranges::sort(floating_, {},
                      [&](uint32_t i) { return operations[i].returned_at; });
    std::vector<uint32_t> order;
    auto next = floating_.begin();
    for (const uint32_t i : order_) {
      while (next != floating_.end() &&
             operations[*next].returned_at < operations[i].called_at) {
        order.push_back(*next++);
      }
      order.push_back(i);
    }
    order.insert(order.end(), next, floating_.end());
    return order;
  }

  bool Place(uint32_t operation) {
    lin::State after = state_;
    if (!model_.step(after, history_.operations[operation], history_.values)) {
      return false;
    }
    state_ = std::move(after);
    order_.push_back(operation);
    return true;
  }

  // Those that were called first come first.
  bool PlaceOneOf(std::vector<uint32_t>& pending) {
    for (auto i = pending.begin(); i != pending.end(); ++i) {
      if (!Place(*i)) continue;
      pending.erase(i);
      return true;
    }
    return false;
  }

  // The next revision was made by somebody who never heard of it: by whom, what
  // stands there may tell.
  bool PlaceUnheard(const std::vector<uint32_t>& pending) {
    const lin::Value next = etcd::Store(state_, history_.values).revision() + 1;
    const auto wrote = wrote_.find(next);
    // Without evidence, the search by revisions chooses better.
    if (wrote == wrote_.end()) return false;
    lin::Time deadline = lin::kNever;
    for (const uint32_t i : pending) {
      deadline = std::min(deadline, history_.operations[i].returned_at);
    }
    // A condition that holds now will hardly hold later, and a request with
    // more steps may be needed for a larger change.
    std::vector<std::tuple<bool, size_t, uint32_t>> candidates;
    for (const uint32_t i : unheard_) {
      const etcd::Request& request = requests_.at(i);
      if (history_.operations[i].called_at > deadline) break;
      if (!MayWrite(request, wrote->second)) continue;
      candidates.emplace_back(request.conditions.empty(),
                              request.success.size(), i);
    }
    std::ranges::sort(candidates);
    for (const auto& [is_unconditional, steps, i] : candidates) {
      const lin::State before = state_;
      if (!Place(i)) continue;
      if (Made(before, next, wrote->second)) {
        std::erase(unheard_, i);
        return true;
      }
      state_ = before;
      order_.pop_back();
    }
    return false;
  }

  // Whether the last operation made the revision with these writes, and with no
  // others if a watch saw it.
  bool Made(const lin::State& state, lin::Value revision,
            const std::map<lin::Value, lin::Value>& writes) const {
    etcd::Store before(state, history_.values);
    etcd::Store after(state_, history_.values);
    const auto is_there = [&](const auto& write) {
      return after.EntryOf(write.first).value == write.second;
    };
    const auto is_expected = [&](const etcd::Entry& entry) {
      return writes.contains(entry.key) ||
             before.EntryOf(entry.key) == after.EntryOf(entry.key);
    };
    return after.revision() == revision &&
           std::ranges::all_of(writes, is_there) &&
           (!watched_.contains(revision) ||
            (std::ranges::all_of(before.Entries(), is_expected) &&
             std::ranges::all_of(after.Entries(), is_expected)));
  }

  static bool MayWrite(const etcd::Request& request,
                       const std::map<lin::Value, lin::Value>& writes) {
    const auto is_seen = [&](const etcd::Deed& deed) {
      const auto write = writes.find(deed.key);
      return write != writes.end() && write->second == deed.value;
    };
    if (request.what == etcd::Request::What::kRevoke) {
      return writes.begin()->second == lin::kNil;
    }
    return std::ranges::any_of(request.success, is_seen) ||
           std::ranges::any_of(request.failure, is_seen);
  }

  lin::History& history_;
  const lin::Model& model_;
  std::map<lin::Value, std::vector<uint32_t>> told_;  // By revision.
  const WatchedWrites& watched_;
  WatchedWrites wrote_;  // With the writes that reads saw.
  std::vector<uint32_t> unheard_;
  std::map<uint32_t, etcd::Request> requests_;  // Of these.
  std::vector<uint32_t> floating_;
  lin::State state_;
  std::vector<uint32_t> order_;
};

}  // namespace

std::vector<uint32_t> OrderByRevision(lin::History& history,
                                      const lin::Model& model,
                                      const WatchedWrites& watched) {
  return Orderer(history, model, watched).Run();
}

}  // namespace harness
