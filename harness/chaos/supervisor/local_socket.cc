#include "harness/chaos/supervisor/local_socket.h"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <cerrno>

#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

int WithName(int (*call)(int, const sockaddr*, socklen_t), const Fd& file,
             const std::string& name) {
  sockaddr_un address{AF_UNIX, {}};
  name.copy(address.sun_path + 1, name.size());
  return call(file.get(), reinterpret_cast<sockaddr*>(&address),
              sizeof address.sun_family + 1 + name.size()) == 0
             ? 0
             : -errno;
}

}  // namespace

Fd NewLocalSocket(int type) {
  Fd file(socket(AF_UNIX, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!file.valid()) Forbid("cannot create a socket; raise ulimit -Hn");
  return file;
}

int BindToName(const Fd& file, const std::string& name) {
  return WithName(bind, file, name);
}

int ConnectToName(const Fd& file, const std::string& name) {
  return WithName(connect, file, name);
}

bool IsNameInUse(int type, const std::string& name) {
  return BindToName(NewLocalSocket(type), name) != 0;
}

ino_t SocketInode(const Fd& file) {
  struct stat info{};
  fstat(file.get(), &info);
  return S_ISSOCK(info.st_mode) ? info.st_ino : 0;
}

bool Ring(const std::string& name) {
  const Fd file = NewLocalSocket(SOCK_DGRAM);
  if (ConnectToName(file, name) != 0) return false;
  send(file.get(), "", 1, 0);  // A doorbell with a full queue is readable too.
  return true;
}

void Silence(const Fd& doorbell) {
  char token = 0;
  while (recv(doorbell.get(), &token, 1, MSG_DONTWAIT) > 0) {
  }
}

}  // namespace harness::supervisor
