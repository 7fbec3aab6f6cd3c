#include "harness/lin/etcd_order.h"

#include <algorithm>
#include <map>
#include <utility>

#include "invariants/linearizability/etcd/etcd_store.h"
#include "invariants/linearizability/etcd_request.h"

namespace harness {
namespace {

namespace etcd = lin::etcd;

class Orderer {
 public:
  Orderer(lin::History& history, const lin::Model& model)
      : history_(history), model_(model) {
    for (uint32_t i = 0; i < history.operations.size(); ++i) {
      const lin::Operation& operation = history.operations[i];
      if (operation.status == lin::Status::kUnknown) {
        unheard_.push_back(i);
        continue;
      }
      const auto response = etcd::ResponseOf(history.values, operation.result);
      if (!response) continue;  // It may have happened at any time.
      told_[response->revision].push_back(i);
      for (const etcd::Found& found : response->found) {
        for (const etcd::Entry& entry : found.entries) {
          wrote_[entry.modified] = {entry.key, entry.value};
        }
      }
    }
  }

  std::vector<uint32_t> Run() {
    for (auto& [revision, pending] : told_) {
      while (!pending.empty()) {
        if (!PlaceOneOf(pending) && !PlaceUnheard()) return {};
      }
    }
    return std::move(order_);
  }

 private:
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
  bool PlaceUnheard() {
    const lin::Value next = etcd::Store(state_, history_.values).revision() + 1;
    const auto wrote = wrote_.find(next);
    for (auto i = unheard_.begin(); i != unheard_.end(); ++i) {
      if (wrote != wrote_.end() && !Puts(*i, wrote->second)) continue;
      const lin::State before = state_;
      if (!Place(*i)) continue;
      if (etcd::Store(state_, history_.values).revision() == next) {
        unheard_.erase(i);
        return true;
      }
      state_ = before;
      order_.pop_back();
    }
    return false;
  }

  bool Puts(uint32_t operation,
            const std::pair<lin::Value, lin::Value>& entry) const {
    const auto request = etcd::RequestOf(
        history_.values, history_.operations[operation].argument);
    const auto puts = [&](const etcd::Deed& deed) {
      return deed.what == etcd::Deed::What::kPut &&
             std::pair(deed.key, deed.value) == entry;
    };
    return request && (std::any_of(request->success.begin(),
                                   request->success.end(), puts) ||
                       std::any_of(request->failure.begin(),
                                   request->failure.end(), puts));
  }

  lin::History& history_;
  const lin::Model& model_;
  std::map<lin::Value, std::vector<uint32_t>> told_;  // By revision.
  // By revision, a key and the value that it got there, if somebody saw it.
  std::map<lin::Value, std::pair<lin::Value, lin::Value>> wrote_;
  std::vector<uint32_t> unheard_;
  lin::State state_;
  std::vector<uint32_t> order_;
};

}  // namespace

std::vector<uint32_t> OrderByRevision(lin::History& history,
                                      const lin::Model& model) {
  return Orderer(history, model).Run();
}

}  // namespace harness
