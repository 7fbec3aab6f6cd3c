// Reads (Raft thesis §6.4): all that have come since the last round are asked
// for at once, and answered from the state machine when they are confirmed.
#include <algorithm>
#include <iterator>
#include <string_view>

#include "raft/cluster/node/loop.h"

namespace raft {

void Loop::Read(std::string question, uint64_t ticks, Reply reply) {
  if (ended_) return;
  new_reads_.emplace_back(Open(ticks, std::move(reply)), std::move(question));
}

void Loop::ReadLocally(std::string question, uint64_t ticks, Reply reply) {
  if (ended_) return;
  answerable_.emplace_back(Open(ticks, std::move(reply)), std::move(question));
}

// The driver keeps each confirmation until its index is applied, also after the
// reads have expired. A stalled state machine must not let them pile up.
bool Loop::MayAskForReads() {
  return driver_.applied() >= core().log().committed() ||
         ++asked_while_behind_ <= options_.calls_max;
}

void Loop::AskForReads() {
  if (new_reads_.empty() || !MayAskForReads()) return;
  const uint64_t name[] = {life_, ++asked_};
  const std::string context(reinterpret_cast<const char*>(name), sizeof(name));
  reads_[context] = {std::exchange(new_reads_, {}), now_};
  driver_.node().ReadIndex(Payload(context));
}

// The node forgets what it asked for when there is no leader, and when a leader
// is lost. To ask again, in the same name, is safe: whichever answer comes was
// made after the reads began.
void Loop::AskAgain() {
  std::erase_if(captures_,
                [this](const auto& one) { return !calls_.Has(one.first); });
  const bool other = core().lead() != asked_of_;
  asked_of_ = core().lead();
  const auto expired = [this](const Question& question) {
    return !calls_.Has(question.first);
  };
  std::erase_if(new_reads_, expired);
  std::erase_if(answerable_, expired);
  for (auto it = reads_.begin(); it != reads_.end();) {
    auto& [context, reads] = *it;
    std::erase_if(reads.questions, expired);
    if (reads.questions.empty()) {
      it = reads_.erase(it);
      continue;
    }
    if ((other || reads.asked + options_.config.election_tick <= now_) &&
        MayAskForReads()) {
      reads.asked = now_;
      driver_.node().ReadIndex(Payload(context));
    }
    ++it;
  }
}

// They are confirmed, and all that they must see is applied, or is with the
// apply thread already.
void Loop::Read(const Payload& context) {
  auto reads = reads_.extract(std::string(context.view()));
  if (reads.empty()) return;
  std::ranges::move(reads.mapped().questions, std::back_inserter(answerable_));
}

// The apply thread has one round of queries at a time. The others wait here,
// where they can expire.
void Loop::Query() {
  if (querying_ || answerable_.empty()) return;
  querying_ = true;
  workers_.apply.Post([this, questions = std::exchange(answerable_, {}),
                       captures = std::exchange(captures_, {})] {
    if (applier_.failed()) return;
    std::vector<std::pair<CallId, Answer>> answers;
    for (const auto& [call, question] : questions) {
      Answer answer = {.outcome = Outcome::kApplied, .place = applier_.place()};
      if (const auto capture = captures.find(call); capture != captures.end()) {
        *capture->second = applier_.TakePicture();
      } else {
        answer.value = applier_.Query(question);
      }
      answers.emplace_back(call, std::move(answer));
    }
    workers_.loop.Post([this, answers = std::move(answers)]() mutable {
      querying_ = false;
      for (auto& [call, answer] : answers) calls_.Give(call, std::move(answer));
    });
  });
}

}  // namespace raft
