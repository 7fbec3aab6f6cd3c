// SnapshotSender: sends the snapshots whose data stays in their files.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "raft/base/error.h"
#include "raft/cluster/node/snapshot_chunk.h"
#include "raft/cluster/node/snapshot_store.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop. It reports the end of each transfer to the core.
class SnapshotSender {
 public:
  // `message_bytes_max` bounds the snapshot data in one message.
  SnapshotSender(TransferContext context, uint64_t message_bytes_max);

  // Takes over `message`, a kSnap whose data it reads from the file. Unless
  // `chunked`, the peer gets it in one message. REQUIRES: there is a store.
  void Send(Message message, bool chunked);
  void OnReply(NodeId from, const ChunkReply& reply);
  // The transport has finished a kSnap to `to`. False if that was no chunk.
  bool OnSent(NodeId to, bool arrived);
  void Tick();

  // Why a snapshot was recently not sent; otherwise empty.
  const std::string& error() const { return error_; }

 private:
  struct Transfer {
    uint64_t number = 0;  // Tells its disk operations from an earlier one's.
    Message message;
    SnapshotFilePtr file = nullptr;
    uint64_t offset = 0;        // Of the last chunk.
    bool awaits_reply = false;  // For that chunk.
    uint64_t in_transport = 0;  // Chunks that the transport has not finished.
    uint64_t waited_ticks = 0;  // Since the transport finished the last one.
  };

  // Runs `work` on the store's worker, and then passes its value to `then` in
  // the loop, unless it has failed or the transfer has ended.
  template <typename Work, typename Then>
  void OnDisk(const Transfer& transfer, Work work, Then then);
  bool IsWanted(const Transfer& transfer) const;
  void SendChunk(Transfer& transfer, uint64_t offset);
  void SendWhole(Transfer& transfer);
  void SetError(std::string error);
  void CountOutcome(NodeId to, bool arrived);
  void DiskFailed(const Transfer& transfer, const Error& error);
  void End(NodeId to, bool arrived);
  void Drop(NodeId to);

  const TransferContext context_;
  const uint64_t message_bytes_max_;
  std::map<NodeId, Transfer> transfers_;
  uint64_t last_number_ = 0;
  std::map<NodeId, uint64_t> failures_;  // Of the transport, in a row.
  std::string error_;
  uint64_t error_ticks_ = 0;  // For which `error_` stays.
};

}  // namespace raft
