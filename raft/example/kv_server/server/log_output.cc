#include "raft/example/kv_server/server/log_output.h"

#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <string_view>
#include <thread>
#include <utility>

#include "raft/cluster/node/name_thread.h"

namespace kv {

class LogOutput::Queue {
 public:
  explicit Queue(int descriptor) : descriptor_(descriptor) {}

  void WriteNow(std::string_view line) {
    const std::scoped_lock lock(writing_);
    while (!line.empty()) {
      const ssize_t written = write(descriptor_, line.data(), line.size());
      if (written >= 0) {
        line.remove_prefix(static_cast<size_t>(written));
      } else if (errno == EAGAIN) {  // The parent made it non-blocking.
        pollfd writable = {.fd = descriptor_, .events = POLLOUT, .revents = 0};
        poll(&writable, 1, -1);
      } else if (errno != EINTR) {
        ++dropped_;
        break;
      }
    }
    failing_ = !line.empty();
  }

  void Add(std::string line) {
    const std::scoped_lock lock(mutex_);
    if (bytes_ >= kQueuedBytesMax) {
      ++dropped_;
      return;
    }
    bytes_ += line.size();
    lines_.push_back(std::move(line));
    changed_.notify_all();
  }

  // Writes the added lines until Close.
  void Drain() {
    std::unique_lock lock(mutex_);
    while (true) {
      changed_.wait(lock, [this] { return closed_ || !lines_.empty(); });
      if (lines_.empty()) return;
      const std::string line = std::move(lines_.front());
      lines_.pop_front();
      lock.unlock();
      WriteNow(line);
      lock.lock();
      bytes_ -= line.size();
      changed_.notify_all();
    }
  }

  void Close() {
    std::unique_lock lock(mutex_);
    closed_ = true;
    changed_.notify_all();
    changed_.wait_for(lock, std::chrono::seconds(1),
                      [this] { return bytes_ == 0; });
  }

  [[nodiscard]] bool HasRoom() {
    const std::scoped_lock lock(mutex_);
    return !failing_ && bytes_ < kQueuedBytesMax;
  }

  [[nodiscard]] uint64_t Dropped() const { return dropped_; }

 private:
  const int descriptor_;
  std::atomic<uint64_t> dropped_ = 0;
  std::atomic<bool> failing_ = false;
  std::mutex writing_;  // Keeps the lines of several threads apart.
  std::mutex mutex_;    // Guards everything below.
  std::condition_variable changed_;
  std::deque<std::string> lines_;
  size_t bytes_ = 0;  // Of `lines_`, and of the line that is being written.
  bool closed_ = false;
};

LogOutput::LogOutput(int descriptor)
    : queue_(std::make_shared<Queue>(descriptor)) {
  struct stat status = {};
  is_direct_ = fstat(descriptor, &status) == 0 && S_ISREG(status.st_mode);
  if (is_direct_) return;
  std::thread([queue = queue_] {
    raft::NameThread("kv-log");
    queue->Drain();
  }).detach();
}

LogOutput::~LogOutput() { queue_->Close(); }

void LogOutput::Write(std::string line) {
  if (is_direct_) {
    queue_->WriteNow(line);
  } else {
    queue_->Add(std::move(line));
  }
}

bool LogOutput::HasRoom() const { return queue_->HasRoom(); }

uint64_t LogOutput::Dropped() const { return queue_->Dropped(); }

}  // namespace kv
