#include "harness/chaos/supervisor/buffers.h"

#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <vector>

namespace harness::supervisor {
namespace {

constexpr size_t kGatherBytesMax = 1 << 18;

struct Buffer {
  uint64_t address = 0;
  uint64_t size = 0;
};

std::vector<Buffer> BuffersOf(const Tracee& thread, size_t skipped,
                              size_t message) {
  Buffer given{thread.Argument(1), thread.Argument(2)};
  const uint64_t header = HeaderOf(thread, message);
  std::vector<Buffer> buffers = {given};
  if (header != 0) {
    given = thread.Read<Buffer>(header + offsetof(msghdr, msg_iov));
  }
  if (header != 0 || thread.number() == SYS_writev ||
      thread.number() == SYS_readv) {
    buffers.resize(std::min<uint64_t>(given.size, IOV_MAX));
    for (size_t i = 0; i < buffers.size(); ++i) {
      buffers[i] = thread.Read<Buffer>(given.address + i * sizeof(Buffer));
    }
  }
  for (auto& [address, size] : buffers) {
    const size_t done = std::min<size_t>(skipped, size);
    skipped -= done;
    address += done;
    size -= done;
  }
  return buffers;
}

}  // namespace

int MessageFlags(const Tracee& thread) {
  switch (thread.number()) {
    case SYS_recvmsg:
    case SYS_sendmsg:
      return thread.Int(2);
    case SYS_recvfrom:
    case SYS_sendto:
    case SYS_recvmmsg:
    case SYS_sendmmsg:
      return thread.Int(3);
    default:
      return 0;
  }
}

uint64_t HeaderOf(const Tracee& thread, size_t message) {
  const long call = thread.number();
  return call == SYS_sendmsg || call == SYS_recvmsg || call == SYS_sendmmsg ||
                 call == SYS_recvmmsg
             ? thread.Argument(1) + message * sizeof(mmsghdr)
             : 0;
}

size_t BufferSize(const Tracee& thread) {
  size_t total = 0;
  for (const Buffer& buffer : BuffersOf(thread, 0, 0)) total += buffer.size;
  return total;
}

std::string Gather(const Tracee& thread, size_t skipped, size_t message) {
  std::string bytes;
  for (const auto& [address, size] : BuffersOf(thread, skipped, message)) {
    bytes += thread.ReadBytes(address,
                              std::min(size, kGatherBytesMax - bytes.size()));
  }
  return bytes;
}

size_t Scatter(const Tracee& thread, size_t skipped, std::string_view bytes,
               size_t message) {
  size_t copied = 0;
  for (const auto& [address, size] : BuffersOf(thread, skipped, message)) {
    const std::string_view part = bytes.substr(copied, size);
    thread.WriteBytes(address, part);
    copied += part.size();
  }
  return copied;
}

}  // namespace harness::supervisor
