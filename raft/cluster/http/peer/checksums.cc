#include "raft/cluster/http/peer/checksums.h"

#include <fmt/format.h>

#include <string>

#include "raft/cluster/http/checked_blocks.h"

namespace raft::http {
namespace {

constexpr std::string_view kChecksumHeader = "X-Raftproof-Checksum";

std::string ChecksumText(std::string_view text, std::string_view more) {
  return fmt::format("{:x} {:x} {:x}", text.size(), ChecksumOf(text),
                     ChecksumOf(more));
}

}  // namespace

void AddChecksum(std::string_view text, std::string_view more,
                 Headers& headers) {
  headers.Set(kChecksumHeader, ChecksumText(text, more));
}

Result<void> VerifyChecksum(const PeerOptions& options, const Headers& headers,
                            std::string_view body) {
  const std::string_view sent = headers.Get(kChecksumHeader);
  if (sent.empty()) return {};
  const uint64_t split = IdFrom(sent.substr(0, sent.find(' '))).value_or(0);
  if (split <= body.size() &&
      sent == ChecksumText(body.substr(0, split), body.substr(split)))
    return {};
  options.on_checksum_mismatch();
  return Fail(ErrorCode::kBadBytes,
              "checksum mismatch: the message was damaged in transit");
}

}  // namespace raft::http
