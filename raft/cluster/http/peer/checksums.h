// The headers that carry or negotiate checksums. Older members ignore them.
#pragma once

#include <string_view>

#include "raft/cluster/http/peer/peer_options.h"
#include "raft/cluster/http/web/request.h"

namespace raft::http {

// A request for a stream offers checked blocks with this header, and the
// response accepts them with the same.
inline constexpr std::string_view kBlocksHeader = "X-Raftproof-Checked-Blocks";
inline bool HasCheckedBlocks(const Headers& headers) {
  return headers.Get(kBlocksHeader) == "1";
}

// Adds the checksum of a body that consists of these two parts.
void AddChecksum(std::string_view text, std::string_view more,
                 Headers& headers);
// kBadBytes if the headers have a checksum that the body does not match. That
// is reported to `options`. From any thread.
Result<void> VerifyChecksum(const PeerOptions& options, const Headers& headers,
                            std::string_view body);

}  // namespace raft::http
