// The supervisor's input and output. main.cc describes the protocol.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/supervisor/base.h"
#include "harness/supervisor/clock.h"

namespace harness::supervisor {

// Each reports a reason to the driver and ends all processes. `Abort` is for a
// program that the supervisor cannot run, `Forbid` for a system that does not
// let it work.
[[noreturn]] void Abort(std::string_view reason);
[[noreturn]] void Forbid(std::string_view reason);

// Returns the words of the next command, or nothing if the driver has gone.
std::optional<std::vector<std::string>> ReadCommand();
std::string FromHex(std::string_view hex);

// Collects the events for the driver, and writes the journal: a line for each
// event and each network segment. Two trials repeat if their journals are
// equal.
class Channel {
 public:
  Channel(const Clock& clock, Fd journal)
      : clock_(clock), journal_(std::move(journal)) {}

  // Only adds a line to the journal.
  void Record(std::string_view kind, int id, std::string_view bytes);
  // Also passes it to the driver, with the next reply.
  void Report(std::string_view kind, int id, std::string_view bytes = {});
  // Also makes the running command reply.
  void Interrupt(std::string_view kind, int id, std::string_view bytes = {});
  bool interrupted() const { return interrupted_; }
  void Reply();

 private:
  std::string Line(std::string_view kind, int id, std::string_view bytes) const;

  const Clock& clock_;
  Fd journal_;
  std::string records_;
  std::string events_;
  bool interrupted_ = false;
};

}  // namespace harness::supervisor
