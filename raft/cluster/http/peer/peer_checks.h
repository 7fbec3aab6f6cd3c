// Carries the node's ids (raft/transport/peer_identity.h) in HTTP headers, and
// asks its gate about those of peers. Without PeerOptions::gate, only the
// configured cluster id is sent and compared.
#pragma once

#include <optional>
#include <string_view>

#include "raft/base/error.h"
#include "raft/cluster/http/peer/identity.h"
#include "raft/cluster/http/peer/peer_options.h"
#include "raft/cluster/http/web/request.h"
#include "raft/transport/peer_identity.h"
#include "raft/types.h"

namespace raft::http {

inline constexpr std::string_view kIdentityHeader = "X-Raftproof-Identity";
// OriginPolicy::trusted_header of the peer port. A member need not know every
// name under which its peers reach it.
inline constexpr std::string_view kPeerHeader = "Sec-Raftproof-Peer";

// PostRequest and StreamRequest for `peer`, with this node's ids.
Request IdentifiedPost(const PeerOptions& options, NodeId peer);
Request IdentifiedStream(const PeerOptions& options, NodeId peer,
                         StreamKind kind);

// Returns the ids of a request's sender, or nothing if they are malformed.
std::optional<PeerIdentity> SenderIdentity(const PeerOptions& options,
                                           const Request& request);
// Returns the response for a sender of another cluster, data directory or
// protocol version; nothing if the sender is accepted.
std::optional<Response> RefuseSender(const PeerOptions& options,
                                     const Request& request);
// Adds this node's ids to a response to `sender`, unless it has them.
void AddOwnIdentity(const PeerOptions& options, const PeerIdentity& sender,
                    Headers& headers);

// Checks a response from the address of `peer`, and returns the ids in it. An
// error is the reason why the responder is no member of this cluster.
Result<PeerIdentity> CheckResponder(const PeerOptions& options, NodeId peer,
                                    const Response& head);
// IdentityGate::Admit, if there is a gate.
Result<void> AdmitMessage(const PeerOptions& options, const PeerIdentity& peer,
                          const Message& message);

}  // namespace raft::http
