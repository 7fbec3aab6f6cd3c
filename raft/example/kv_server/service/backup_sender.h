// BackupSender: streams a backup to a client.
#pragma once

#include <atomic>
#include <memory>

#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/web/server.h"
#include "raft/cluster/node/applier.h"
#include "raft/cluster/node/worker.h"

namespace kv {

// Sends one backup at a time, in a thread of its own, as fast as the client
// reads. Thread-safe.
class BackupSender {
 public:
  // `loop` is that of the clients' server, and outlives this object.
  BackupSender(raft::http::Loop& loop, raft::Executor& executor);
  ~BackupSender() { Stop(); }
  BackupSender(const BackupSender&) = delete;
  BackupSender& operator=(const BackupSender&) = delete;

  // Responds with a backup of `state`, or with 503 while another is being sent.
  void Send(raft::PictureAt state, std::shared_ptr<raft::http::Answer> answer);
  // Cuts off a backup that is being sent. REQUIRES: not the loop's thread.
  void Stop();

 private:
  raft::http::Loop& loop_;
  std::atomic<bool> busy_ = false;
  std::atomic<bool> stopping_ = false;
  raft::Worker worker_;
};

}  // namespace kv
