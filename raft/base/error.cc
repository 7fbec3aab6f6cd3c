#include "raft/base/error.h"

namespace raft {

std::string_view ErrorText(ErrorCode code) {
  switch (code) {
    case ErrorCode::kCompacted:
      return "requested index is unavailable due to compaction";
    case ErrorCode::kUnavailable:
      return "requested entry at index is unavailable";
    case ErrorCode::kSnapshotOutOfDate:
      return "requested index is older than the existing snapshot";
    case ErrorCode::kSnapshotTemporarilyUnavailable:
      return "snapshot is temporarily unavailable";
    case ErrorCode::kLogTemporarilyUnavailable:
      return "requested entries are temporarily unavailable";
    case ErrorCode::kProposalDropped:
      return "raft proposal dropped";
    case ErrorCode::kNoElection:
      return "no election was started";
    case ErrorCode::kStepLocalMessage:
      return "raft: cannot step raft local message";
    case ErrorCode::kStepPeerNotFound:
      return "raft: cannot step as peer not found";
    case ErrorCode::kImpossible:
      return "invalid message: no correct peer sends it";
    case ErrorCode::kBadBytes:
      return "malformed data";
    case ErrorCode::kBadConfig:
      return "invalid configuration";
    case ErrorCode::kBadConfChange:
      return "invalid membership change";
    case ErrorCode::kBadState:
      return "invalid durable state";
    case ErrorCode::kIo:
      return "I/O error";
    case ErrorCode::kStopped:
      return "raft: stopped";
  }
  return "unknown error";
}

}  // namespace raft
