#include "harness/lin/calls/positions.h"

#include <fmt/format.h>

namespace harness {

std::string Positions::Phrase(const lin::History& history,
                              lin::Time time) const {
  const lin::Time told = history.ToldOf(time);
  if (!by_place) return "time " + times.Text(told);
  return fmt::format("{} {}", are_lines ? "line" : "event", told);
}

std::string Positions::Label(const lin::History& history,
                             lin::Time time) const {
  const lin::Time told = history.ToldOf(time);
  if (!by_place) return times.Text(told);
  const auto place = static_cast<size_t>(told);
  if (place < event_times.size() && event_times[place] != lin::kNever) {
    return times.Text(event_times[place]);
  }
  return Phrase(history, time);
}

std::string Positions::Text(const lin::History& history, lin::Time time) const {
  std::string label = Label(history, time);
  if (!by_place || !are_lines) return label;
  const std::string line = Phrase(history, time);
  return label == line ? line : fmt::format("{} on {}", label, line);
}

}  // namespace harness
