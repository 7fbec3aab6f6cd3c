// Answers that a Node gives inside the call, without growing the stack when the
// callback retries.
#pragma once

#include <cstddef>
#include <functional>

#include "raft/cluster/node/answer.h"

namespace raft {

// A callback that retries whatever it is told would keep a stopped node from
// ever ending. After this many retries in a row it is destroyed unanswered.
inline constexpr size_t kImmediateRetriesMax = 100'000;

// Calls `done` in this thread: now, or, if the thread is inside such a callback
// already, after that callback has returned.
void AnswerImmediately(Done done, Answer answer);
// True inside a callback that AnswerImmediately has called.
bool IsAnsweringImmediately();
// Runs `call` as if the thread were inside no such callback. A caller that
// blocks until its answer arrives needs this.
void RunOutsideAnswers(const std::function<void()>& call);

}  // namespace raft
