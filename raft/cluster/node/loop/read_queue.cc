#include "raft/cluster/node/loop/read_queue.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "raft/cluster/node/answer.h"

namespace raft {

void ReadQueue::AddLinearizable(Question query) {
  unrequested_.push_back(std::move(query));
}

void ReadQueue::AddLocal(Question query) { ready_.push_back(std::move(query)); }

void ReadQueue::AddCapture(CallId call, std::shared_ptr<PictureAt> state) {
  ready_.emplace_back(call, "");
  captures_[call] = std::move(state);
}

void ReadQueue::Clear() {
  unrequested_.clear();
  requests_.clear();
  ready_.clear();
}

// The driver keeps each confirmation until its index is applied, also after the
// reads have expired. A stalled state machine must not let them pile up.
bool ReadQueue::MayRequest() {
  return driver_.applied() >= driver_.node().core().log().committed() ||
         ++requests_while_behind_ <= options_.calls_max;
}

void ReadQueue::Request(const Payload& context) {
  if (options_.watcher != nullptr) {
    Message request = {.type = MessageType::kReadIndex};
    request.entries.push_back({.data = context});
    options_.watcher->Stepping(DriverInput::kCall, &request);
  }
  driver_.node().ReadIndex(context);
}

void ReadQueue::RequestConfirmation() {
  if (unrequested_.empty() || !MayRequest()) return;
  const uint64_t name[] = {life_, ++last_request_};
  const std::string context(reinterpret_cast<const char*>(name), sizeof(name));
  requests_[context] = {std::exchange(unrequested_, {}), now_};
  Request(Payload(context));
}

// The core forgets a request when there is no leader, or the leader is lost.
// Repeating it with the same context is safe: any response was made after the
// reads began.
void ReadQueue::Tick() {
  ++now_;
  const NodeId leader = driver_.node().core().lead();
  const bool other = std::exchange(leader_, leader) != leader;
  const auto expired = [this](const auto& query) {
    return !calls_.Has(query.first);
  };
  std::erase_if(captures_, expired);
  std::erase_if(unrequested_, expired);
  std::erase_if(ready_, expired);
  for (auto it = requests_.begin(); it != requests_.end();) {
    auto& [context, request] = *it;
    std::erase_if(request.questions, expired);
    if (request.questions.empty()) {
      it = requests_.erase(it);
      continue;
    }
    if ((other || request.asked + options_.config.election_tick <= now_) &&
        MayRequest()) {
      request.asked = now_;
      Request(Payload(context));
    }
    ++it;
  }
}

void ReadQueue::OnConfirmed(const Payload& context) {
  auto request = requests_.extract(std::string(context.view()));
  if (request.empty()) return;
  std::ranges::move(request.mapped().questions, std::back_inserter(ready_));
}

// The apply thread has one round of queries at a time. The others wait here,
// where they can expire.
void ReadQueue::StartQueries() {
  if (querying_ || ready_.empty()) return;
  querying_ = true;
  apply_.PostInSteps([this, queries = std::exchange(ready_, {}),
                      captures = std::exchange(captures_, {}),
                      next = size_t{0}](uint64_t room) mutable {
    return applier_.failed() || RunQueries(queries, captures, next, room);
  });
}

bool ReadQueue::RunQueries(const std::vector<Question>& queries,
                           const Captures& captures, size_t& next,
                           uint64_t room) {
  std::vector<std::pair<CallId, Answer>> answers;
  uint64_t bytes = 0;
  while (next < queries.size() && bytes < room && !applier_.failed()) {
    const auto& [call, question] = queries[next++];
    Answer answer = {.outcome = Outcome::kApplied, .place = applier_.place()};
    if (const auto capture = captures.find(call); capture != captures.end()) {
      *capture->second = applier_.TakePicture();
    } else {
      answer.value = applier_.Query(question);
    }
    bytes += answer.value.size();
    answers.emplace_back(call, std::move(answer));
  }
  const bool finished = next == queries.size();
  apply_.Deliver(bytes,
                 [this, finished, answers = std::move(answers)]() mutable {
                   if (finished) querying_ = false;
                   for (auto& [call, answer] : answers)
                     calls_.Give(call, std::move(answer));
                 });
  return finished;
}

}  // namespace raft
