// Every message has a real sender and a real addressee. A forwarded message
// goes to the leader and keeps its first sender.
#pragma once

#include <optional>

#include "invariants/ghost.h"
#include "invariants/view.h"

namespace invariants {

std::optional<Violation> MessagesAreAddressed(const Step& step,
                                              const Ghost& ghost);

}  // namespace invariants
