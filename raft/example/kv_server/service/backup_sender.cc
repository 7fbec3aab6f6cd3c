#include "raft/example/kv_server/service/backup_sender.h"

#include <fmt/format.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <future>
#include <string>
#include <string_view>
#include <utility>

#include "raft/base/error.h"
#include "raft/cluster/http/web/request.h"
#include "raft/cluster/node/executor.h"
#include "raft/cluster/node/recovery.h"
#include "raft/example/kv_server/service/responses.h"
#include "raft/types.h"

namespace kv {
namespace {

constexpr size_t kBackupChunkBytes = 1 << 20;
constexpr std::chrono::milliseconds kStopCheckInterval{100};

// Writes a response body from outside the loop's thread, and waits for each
// chunk. The head goes with the first one.
class BodyWriter {
 public:
  BodyWriter(raft::http::Loop& loop, raft::http::Answer& answer,
             raft::http::Response head, const std::atomic<bool>& stopping)
      : loop_(loop),
        answer_(answer),
        head_(std::move(head)),
        stopping_(stopping) {}
  // Cuts off a response that was not finished.
  ~BodyWriter() {
    loop_.RunAndWait([this] { body_.reset(); });
  }
  BodyWriter(const BodyWriter&) = delete;
  BodyWriter& operator=(const BodyWriter&) = delete;

  // `bytes` is the size of the whole body. Its last piece waits for Finish, so
  // that a failed backup is never complete.
  void Put(std::string_view piece, uint64_t bytes) {
    bytes_ = bytes;
    if (!piece.empty() && chunk_.size() >= kBackupChunkBytes) Flush();
    if (!lost_) chunk_ += piece;
  }
  void Finish() {
    if (!chunk_.empty()) Flush();
    Flush();
  }
  bool begun() const { return begun_; }

 private:
  // An empty chunk ends the response.
  void Flush() {
    if (lost_) return;
    const auto written = std::make_shared<std::promise<bool>>();
    std::future<bool> outcome = written->get_future();
    loop_.RunAndWait([&] {
      if (!std::exchange(begun_, true)) body_ = answer_.Begin(head_, bytes_);
      if (body_ == nullptr) return written->set_value(false);
      auto done = [written](const raft::Result<void>& result) {
        written->set_value(result.has_value());
      };
      if (chunk_.empty()) return body_->End(std::move(done));
      body_->Write(std::exchange(chunk_, {}), std::move(done));
    });
    while (!stopping_ &&
           outcome.wait_for(kStopCheckInterval) != std::future_status::ready) {
    }
    lost_ = stopping_ || !outcome.get();
  }

  raft::http::Loop& loop_;
  raft::http::Answer& answer_;
  const raft::http::Response head_;
  const std::atomic<bool>& stopping_;
  std::unique_ptr<raft::http::OpenAnswer> body_;  // The loop's.
  std::string chunk_;
  uint64_t bytes_ = 0;
  bool begun_ = false;
  bool lost_ = false;
};

raft::http::Response BackupHead(const raft::EntryId& place) {
  return {.status = 200,
          .headers = {{"Content-Type", "application/octet-stream"},
                      {"Raft-Term", fmt::to_string(place.term)},
                      {"Raft-Index", fmt::to_string(place.index)}}};
}

}  // namespace

BackupSender::BackupSender(raft::http::Loop& loop, raft::Executor& executor)
    : loop_(loop), worker_(executor, "kv-backup", [] {}, nullptr) {}

void BackupSender::Send(raft::PictureAt state,
                        std::shared_ptr<raft::http::Answer> answer) {
  if (busy_.exchange(true)) {
    return answer->Send(
        FailureOf({.outcome = raft::Outcome::kRefused,
                   .detail = "this member is sending another backup"}));
  }
  worker_.Post([this, state = std::move(state), answer = std::move(answer)] {
    BodyWriter body(loop_, *answer, BackupHead(state.place), stopping_);
    uint64_t bytes = 0;
    const raft::Result<void> written = raft::WriteBackup(
        state, [&](std::string_view piece) { body.Put(piece, bytes); }, bytes);
    // A client that has the whole response may ask again at once.
    busy_ = false;
    if (written) return body.Finish();
    if (body.begun()) return;
    answer->Send(raft::http::Refusal(500, written.error().Text()));
  });
}

void BackupSender::Stop() {
  stopping_ = true;
  worker_.Close();
  worker_.Join();
}

}  // namespace kv
