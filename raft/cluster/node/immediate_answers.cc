#include "raft/cluster/node/immediate_answers.h"

#include <deque>
#include <utility>

namespace raft {
namespace {

struct Pending {
  Done done;
  Answer answer;
};

thread_local std::deque<Pending>* current_queue = nullptr;

class QueueScope {
 public:
  explicit QueueScope(std::deque<Pending>* queue)
      : outer_(std::exchange(current_queue, queue)) {}
  ~QueueScope() { current_queue = outer_; }
  QueueScope(const QueueScope&) = delete;
  QueueScope& operator=(const QueueScope&) = delete;

 private:
  std::deque<Pending>* outer_;
};

}  // namespace

void AnswerImmediately(Done done, Answer answer) {
  if (done == nullptr) return;
  if (current_queue != nullptr) {
    current_queue->push_back({std::move(done), std::move(answer)});
    return;
  }
  std::deque<Pending> queue;
  const QueueScope scope(&queue);
  queue.push_back({std::move(done), std::move(answer)});
  for (size_t retries = 0; !queue.empty() && retries <= kImmediateRetriesMax;
       ++retries) {
    Pending next = std::move(queue.front());
    queue.pop_front();
    next.done(std::move(next.answer));
  }
}

bool IsAnsweringImmediately() { return current_queue != nullptr; }

void RunOutsideAnswers(const std::function<void()>& call) {
  const QueueScope scope(nullptr);
  call();
}

}  // namespace raft
