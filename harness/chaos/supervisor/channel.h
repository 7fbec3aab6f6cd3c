// The events that the supervisor reports, and its journal.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/clock.h"

namespace harness::supervisor {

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
  void WriteJournal();

  const Clock& clock_;
  Fd journal_;
  std::string records_;
  std::string events_;
  bool interrupted_ = false;
};

}  // namespace harness::supervisor
