#include "raft/cluster/node/open_calls.h"

#include <utility>

#include "raft/base/check.h"

namespace raft {

CallId OpenCalls::Add(Reply reply, uint64_t deadline) {
  calls_.emplace(++last_, Call{std::move(reply), deadline});
  return last_;
}

void OpenCalls::Give(CallId call, Answer answer) {
  const auto found = calls_.find(call);
  if (found == calls_.end()) return;
  if (found->second.next != nullptr) {
    return std::exchange(found->second.next, nullptr)(std::move(answer));
  }
  calls_.extract(found).mapped().reply.Give(std::move(answer));
}

void OpenCalls::Fail(CallId call, Reason reason, const std::string& detail) {
  auto node = calls_.extract(call);
  if (!node.empty()) node.mapped().reply.Fail(reason, detail);
}

void OpenCalls::Expire(uint64_t now) {
  for (auto it = calls_.begin(); it != calls_.end();) {
    const CallId call = it->first;
    const bool over = it->second.deadline <= now;
    ++it;
    if (over) Fail(call, Reason::kDeadline, "the request timed out");
  }
  std::erase_if(copies_,
                [this](const auto& copy) { return !Has(copy.second.call); });
  std::erase_if(places_,
                [this](const auto& place) { return !Has(place.second.call); });
}

void OpenCalls::FailAll(Reason reason, const std::string& detail) {
  places_.clear();
  copies_.clear();
  auto calls = std::exchange(calls_, {});
  for (auto& [id, call] : calls) call.reply.Fail(reason, detail);
}

void OpenCalls::AwaitAt(EntryId place, CallId call) {
  RAFT_CHECK(Has(call) && place.index != 0,
             "request {} cannot wait for entry {}", call, place.index);
  places_.emplace(place.index, Place{place.term, call});
}

void OpenCalls::AwaitCopy(const Payload& data, CallId call, EntryId after) {
  RAFT_CHECK(Has(call) && !data.empty(),
             "request {} cannot wait for a command of {} bytes", call,
             data.size());
  copies_.emplace(data.Hash(), Copy{data, call, after});
}

void OpenCalls::Meet(const Entry& entry, const Answer& answer) {
  RAFT_CHECK(answer.place.index == entry.index,
             "the result for entry {} has index {}", entry.index,
             answer.place.index);
  while (!places_.empty() && places_.begin()->first <= entry.index) {
    const auto [index, place] = *places_.begin();
    places_.erase(places_.begin());
    if (index == entry.index && place.term == entry.term) {
      Give(place.call, answer);
    } else {
      Fail(place.call, Reason::kOvertaken,
           "the entry was overwritten by another leader");
    }
  }
  if (listener_ != nullptr) listener_->OnApplied(entry, answer);
  if (copies_.empty() || entry.data.empty()) return;
  auto [it, end] = copies_.equal_range(entry.data.Hash());
  while (it != end) {
    if (it->second.data == entry.data &&
        IsLaterEntry(answer.place, it->second.after)) {
      Give(it->second.call, answer);
      it = copies_.erase(it);
    } else {
      ++it;
    }
  }
}

void OpenCalls::SkipTo(Index index) {
  if (listener_ != nullptr) listener_->OnSnapshot(index);
  while (!places_.empty() && places_.begin()->first <= index) {
    const CallId call = places_.begin()->second.call;
    places_.erase(places_.begin());
    Fail(call, Reason::kOvertaken, "the entry was superseded by a snapshot");
  }
}

}  // namespace raft
