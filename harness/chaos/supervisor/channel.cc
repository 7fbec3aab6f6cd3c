#include "harness/chaos/supervisor/channel.h"

#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {

std::string Channel::Line(std::string_view kind, int id,
                          std::string_view bytes) const {
  return std::to_string(clock_.now() - kEpoch) + " " + std::string(kind) + " " +
         std::to_string(id) + " " + ToHex(bytes) + "\n";
}

void Channel::Record(std::string_view kind, int id, std::string_view bytes) {
  records_ += Line(kind, id, bytes);
}

void Channel::Report(std::string_view kind, int id, std::string_view bytes) {
  const std::string line = Line(kind, id, bytes);
  records_ += line;
  events_ += line;
}

void Channel::Interrupt(std::string_view kind, int id, std::string_view bytes) {
  Report(kind, id, bytes);
  interrupted_ = true;
}

void Channel::Reply() {
  if (!WriteAll(journal_.get(), std::exchange(records_, {}))) {
    Forbid(std::string("cannot write the journal: ") + std::strerror(errno));
  }
  WriteAll(STDOUT_FILENO, std::exchange(events_, {}) + Line("time", 0, {}));
  interrupted_ = false;
}

}  // namespace harness::supervisor
