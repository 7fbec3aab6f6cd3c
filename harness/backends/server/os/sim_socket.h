// SimSocket: raft::http::Socket on a simulated connection.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/backends/server/os/tcp.h"
#include "raft/cluster/http/net/socket.h"
#include "raft/cluster/node/executor.h"

namespace harness::server_sim {

class SimSocket final : public raft::http::Socket,
                        public std::enable_shared_from_this<SimSocket> {
 public:
  using Milliseconds = raft::http::Milliseconds;

  // Callbacks run on `loop`.
  SimSocket(Tcp& tcp, EndpointPtr end, std::shared_ptr<raft::TaskQueue> loop);
  ~SimSocket() override { Release(); }

  void Open(Milliseconds limit, OnOpen done) override;
  void Read(Milliseconds limit, OnRead done) override;
  void Write(std::vector<raft::http::Piece> pieces, Milliseconds limit,
             OnWritten done) override;
  bool HasMoved() override;
  void EndWriting() override;
  void Close() override;
  raft::http::Address LocalAddress() override {
    return {false, Tcp::HostOf(end_->machine), end_->port};
  }

  Endpoint& endpoint() const { return *end_; }

 private:
  void Release();
  void TimeOut();
  void ContinueRead();
  void ContinueWrite();
  Micros Deadline(Milliseconds limit) const;
  std::unexpected<raft::Error> Failure(std::string_view what) const;

  Tcp& tcp_;
  const EndpointPtr end_;
  const std::shared_ptr<raft::TaskQueue> loop_;
  bool timed_out_ = false;
  uint64_t acknowledged_ = 0;  // At the last Write or HasMoved.

  // As in Asio, an operation keeps its socket alive, and has its result before
  // its callback runs. Each task is posted once that result is set.
  bool reading_ = false;
  Task finish_read_;
  raft::Result<std::string> read_;
  Alarm read_limit_{tcp_.clock(), [this] { TimeOut(); }};

  bool writing_ = false;
  Task finish_write_;
  raft::Result<void> written_;
  std::vector<raft::http::Piece> pieces_;
  std::vector<std::string_view> unwritten_;  // The last one is next.
  Milliseconds patience_{0};
  Alarm write_limit_{tcp_.clock(), [this] { TimeOut(); }};
};

}  // namespace harness::server_sim
