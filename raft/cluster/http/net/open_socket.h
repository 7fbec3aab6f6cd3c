// Creates sockets with close-on-exec set atomically, which Asio does not do.
// Setting the flag afterwards would race with a fork in another thread. For
// the files of this folder only.
#pragma once

#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/ip/tcp.hpp>
#include <cerrno>

namespace raft::http {

inline constexpr int kSocketFlags = SOCK_CLOEXEC | SOCK_NONBLOCK;

// Gives `descriptor`, the result of a system call, to a closed Asio socket or
// acceptor. Returns errno if the call failed. Leaks nothing on an error.
template <typename AsioSocket>
boost::system::error_code Adopt(AsioSocket& socket,
                                const boost::asio::ip::tcp& protocol,
                                int descriptor) {
  if (descriptor < 0) return {errno, boost::system::system_category()};
  boost::system::error_code error;
  socket.assign(protocol, descriptor, error);
  if (error) ::close(descriptor);
  return error;
}

// Replaces `socket.open(protocol)`.
template <typename AsioSocket>
boost::system::error_code OpenSocket(AsioSocket& socket,
                                     const boost::asio::ip::tcp& protocol) {
  return Adopt(socket, protocol,
               ::socket(protocol.family(), protocol.type() | kSocketFlags,
                        protocol.protocol()));
}

}  // namespace raft::http
