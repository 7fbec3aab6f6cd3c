#include "harness/chaos/supervisor/channel.h"

#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

// Neither the supervisor nor the driver holds much more of a server's output.
constexpr size_t kBufferedBytesMax = 1 << 20;

}  // namespace

std::string Channel::Line(std::string_view kind, int id,
                          std::string_view bytes) const {
  return std::to_string(clock_.now() - kEpoch) + " " + std::string(kind) + " " +
         std::to_string(id) + " " + ToHex(bytes) + "\n";
}

void Channel::Record(std::string_view kind, int id, std::string_view bytes) {
  records_ += Line(kind, id, bytes);
  if (records_.size() > kBufferedBytesMax) WriteJournal();
}

void Channel::Report(std::string_view kind, int id, std::string_view bytes) {
  Record(kind, id, bytes);
  events_ += Line(kind, id, bytes);
  interrupted_ |= events_.size() > kBufferedBytesMax;
}

void Channel::Interrupt(std::string_view kind, int id, std::string_view bytes) {
  Report(kind, id, bytes);
  interrupted_ = true;
}

void Channel::WriteJournal() {
  if (!WriteAll(journal_.get(), std::exchange(records_, {}))) {
    Forbid(std::string("cannot write the journal: ") + std::strerror(errno));
  }
}

void Channel::Reply() {
  WriteJournal();
  WriteAll(STDOUT_FILENO, std::exchange(events_, {}) + Line("time", 0, {}));
  interrupted_ = false;
}

}  // namespace harness::supervisor
