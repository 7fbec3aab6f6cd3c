#include "harness/backends/server/os/sim_socket.h"

#include <fmt/format.h>

#include <utility>

#include "harness/world/heap_owner.h"
#include "raft/base/check.h"

namespace harness::server_sim {

SimSocket::SimSocket(Tcp& tcp, EndpointPtr end,
                     std::shared_ptr<raft::TaskQueue> loop)
    : tcp_(tcp), end_(std::move(end)), loop_(std::move(loop)) {
  end_->on_change = [this] {
    const auto self = shared_from_this();
    ContinueRead();
    ContinueWrite();
  };
}

void SimSocket::Open(Milliseconds /*limit*/, OnOpen done) {
  loop_->Post([done = std::move(done)]() mutable { done({}); });
}

Micros SimSocket::Deadline(Milliseconds limit) const {
  return limit == raft::http::kNoLimit ? kNever
                                       : tcp_.clock().now() + MicrosOf(limit);
}

std::unexpected<raft::Error> SimSocket::Failure(std::string_view what) const {
  return raft::Fail(raft::ErrorCode::kIo,
                    fmt::format("{}: {}", what,
                                timed_out_     ? "timed out"
                                : end_->closed ? "Operation canceled"
                                               : "Connection reset by peer"));
}

void SimSocket::Read(Milliseconds limit, OnRead done) {
  RAFT_CHECK(!reading_, "concurrent reads on one socket");
  reading_ = true;
  finish_read_ = [self = shared_from_this(), done = std::move(done)]() mutable {
    self->reading_ = false;
    done(self->read_);
  };
  read_limit_.Set(Deadline(limit));
  ContinueRead();
}

void SimSocket::ContinueRead() {
  if (finish_read_ == nullptr) return;
  if (!end_->closed && !end_->unread.empty()) {
    read_ = tcp_.Read(end_);
  } else if (!end_->closed && end_->fin_received) {
    read_ = "";
  } else if (end_->closed || end_->failed) {
    read_ = Failure("reading");
  } else {
    return;
  }
  read_limit_.Set(kNever);
  loop_->Post(std::exchange(finish_read_, nullptr));
}

void SimSocket::Write(std::vector<raft::http::Piece> pieces, Milliseconds limit,
                      OnWritten done) {
  RAFT_CHECK(!writing_, "concurrent writes on one socket");
  writing_ = true;
  ++end_->writes;
  finish_write_ = [self = shared_from_this(),
                   done = std::move(done)]() mutable {
    self->writing_ = false;
    done(self->written_);
  };
  pieces_ = std::move(pieces);
  for (auto piece = pieces_.rbegin(); piece != pieces_.rend(); ++piece) {
    unwritten_.push_back(piece->payload.view());
    unwritten_.emplace_back(piece->text);
  }
  if (end_->dialled && !pieces_.empty() && tcp_.on_request != nullptr) {
    const HeapOwner harness;
    tcp_.on_request(end_, pieces_[0].text, pieces_[0].payload.view());
  }
  patience_ = limit;
  acknowledged_ = end_->far->received;
  ContinueWrite();
}

void SimSocket::ContinueWrite() {
  if (finish_write_ == nullptr) return;
  written_ = {};
  if (end_->closed || end_->failed || end_->ends) {
    written_ = Failure("writing");
    unwritten_.clear();
  }
  const size_t before = end_->unsent.size();
  for (; !unwritten_.empty(); unwritten_.pop_back()) {
    unwritten_.back().remove_prefix(tcp_.Write(*end_, unwritten_.back()));
    if (!unwritten_.back().empty()) break;
  }
  const bool moved = end_->unsent.size() != before;
  tcp_.Flush(end_);
  if (unwritten_.empty()) {
    pieces_.clear();
    end_->blocked_since = kNever;
    write_limit_.Set(kNever);
    loop_->Post(std::exchange(finish_write_, nullptr));
  } else if (moved || end_->blocked_since == kNever) {
    end_->blocked_since = tcp_.clock().now();
    write_limit_.Set(Deadline(patience_));
  }
}

bool SimSocket::HasMoved() {
  return std::exchange(acknowledged_, end_->far->received) !=
         end_->far->received;
}

void SimSocket::EndWriting() {
  end_->ends = true;
  tcp_.Flush(end_);
}

void SimSocket::Release() {
  end_->held = false;
  end_->on_change = nullptr;
  tcp_.Close(end_);
}

void SimSocket::Close() {
  const auto self = shared_from_this();
  Release();
  ContinueRead();
  ContinueWrite();
}

void SimSocket::TimeOut() {
  timed_out_ = true;
  Close();
}

}  // namespace harness::server_sim
