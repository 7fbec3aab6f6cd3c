#include "raft/cluster/http/peer/stream_sender.h"

#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/http/checked_blocks.h"
#include "raft/cluster/http/message_stream.h"

namespace raft::http {
namespace {

// Messages are written together up to here: fewer calls, and none of them waits
// for long behind others.
constexpr size_t kBytesAtOnce = 64 << 10;

}  // namespace

StreamSender::StreamSender(PeerContext& context, StreamKind kind,
                           std::function<std::optional<Message>()> next,
                           std::function<void()> lost)
    : context_(context),
      kind_(kind),
      next_(std::move(next)),
      lost_(std::move(lost)),
      heartbeat_(context.loop) {}

void StreamSender::Attach(std::unique_ptr<OpenAnswer> answer, bool checked) {
  checked_ = checked;
  RAFT_CHECK(answer != nullptr, "attached a null {} stream", NameOf(kind_));
  const bool replaces = answer_ != nullptr;
  answer_ = std::move(answer);
  appends_ = {};
  writing_ = false;
  // Callbacks of an answer that was replaced find it gone.
  answer_->OnLost([this, current = std::weak_ptr(answer_)] {
    if (!current.expired()) Detach();
  });
  WriteHeartbeat();
  // A peer that has restarted without a word never got what was in the old one.
  if (replaces) lost_();
}

void StreamSender::Detach() {
  if (answer_ == nullptr) return;
  answer_ = nullptr;
  heartbeat_.Cancel();
  // What was written last may have been lost, and nobody would say so.
  lost_();
}

void StreamSender::Wake() {
  if (answer_ == nullptr || writing_) return;
  std::string bytes;
  while (bytes.size() < kBytesAtOnce) {
    const auto message = next_();
    if (!message) break;
    Encode(*message, bytes);
  }
  if (!bytes.empty()) Write(std::move(bytes));
}

void StreamSender::WriteHeartbeat() {
  std::string bytes;
  Encode(LinkHeartbeat(), bytes);
  Write(std::move(bytes));
}

void StreamSender::Write(std::string bytes) {
  RAFT_CHECK(answer_ != nullptr && !writing_,
             "cannot write {} bytes to a {} stream that {}", bytes.size(),
             NameOf(kind_),
             writing_ ? "has a write in progress" : "is not connected");
  writing_ = true;
  if (checked_) bytes = InCheckedBlocks(bytes);
  sent_bytes_ += bytes.size();
  heartbeat_.Cancel();
  answer_->Write(std::move(bytes), [this, current = std::weak_ptr(answer_)](
                                       Result<void> written) {
    // Without success OnLost follows.
    if (current.expired() || !written) return;
    writing_ = false;
    heartbeat_.Set(context_.options.times.heartbeat,
                   [this] { WriteHeartbeat(); });
    Wake();
  });
}

void StreamSender::Encode(const Message& message, std::string& out) {
  if (kind_ == StreamKind::kAppends) return appends_.Write(message, out);
  AppendMessageFrame(message, out);
}

}  // namespace raft::http
