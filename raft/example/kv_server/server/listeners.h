// Where a member listens, whom it serves there, and which address it announces.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "raft/cluster/http/net/address.h"
#include "raft/cluster/http/net/tls.h"
#include "raft/cluster/http/web/server.h"
#include "raft/example/kv_server/server/flags.h"
#include "raft/example/kv_server/store/members.h"

namespace kv {

// Each peer has six.
inline constexpr size_t kPeerConnectionsMax = 100;

// The member's peer URL in --cluster. REQUIRES: ParseFlags returned `flags`.
raft::http::Address OwnPeerAddress(const Flags& flags);

// Returns where clients and other members are told to find the client port
// `port`. Returns nothing if the other members' machines cannot connect to it.
std::optional<raft::http::Address> AdvertisedAddress(const Flags& flags,
                                                     uint16_t port);

// The two servers share the process's open files with the log. `tls` may be
// null.
raft::http::ServerOptions PeerListener(const Flags& flags,
                                       std::shared_ptr<raft::http::Tls> tls);
raft::http::ServerOptions ClientListener(const Flags& flags,
                                         std::shared_ptr<raft::http::Tls> tls);

// The hosts in the members' peer and client URLs.
std::vector<std::string> HostsOf(const Members& members);

}  // namespace kv
