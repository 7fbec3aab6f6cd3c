// Unix sockets with abstract names. They stand in for the descriptors that the
// supervisor simulates, so that the kernel's poll, epoll, dup and close work.
#pragma once

#include <sys/types.h>

#include <string>

#include "harness/chaos/supervisor/base.h"

namespace harness::supervisor {

// The socket does not block.
Fd NewLocalSocket(int type);
// Both return 0 or a negative errno.
int BindToName(const Fd& file, const std::string& name);
int ConnectToName(const Fd& file, const std::string& name);
// False once the last descriptor of the socket with this name is closed.
bool IsNameInUse(int type, const std::string& name);
// Returns 0 unless `file` is a socket.
ino_t SocketInode(const Fd& file);

// A doorbell is a datagram socket that only shows readiness; the supervisor
// performs its reads. Ring makes it readable, or returns false if it is closed.
bool Ring(const std::string& name);
void Silence(const Fd& doorbell);

}  // namespace harness::supervisor
