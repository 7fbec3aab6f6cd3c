// The supervisor's input and output. main.cc describes the protocol.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace harness::supervisor {

// Each reports a reason to the driver and ends all processes. `Abort` is for a
// program that the supervisor cannot run, `Forbid` for a system that does not
// let it work.
[[noreturn]] void Abort(std::string_view reason);
[[noreturn]] void Forbid(std::string_view reason);

// Returns the words of the next command, or nothing if the driver has gone.
std::optional<std::vector<std::string>> ReadCommand();
std::string FromHex(std::string_view hex);
std::string ToHex(std::string_view bytes);
// Returns false after an error.
bool WriteAll(int fd, std::string_view bytes);

}  // namespace harness::supervisor
