// A program whose output was cut off must not exit with code 0.
#pragma once

#include <cerrno>
#include <cstdio>
#include <cstdlib>

namespace harness {

// Returns `exit_code`, or 2 with a message if standard output was not written.
inline int WithOutputChecked(int exit_code) {
  if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return exit_code;
  std::fprintf(stderr, "%s: cannot write to standard output\n",
               program_invocation_short_name);
  return 2;
}

// The same for every way out of a program. Call it at the start of main.
inline void CheckOutputAtExit() {
  std::atexit([] {
    if (const int code = WithOutputChecked(0); code != 0) std::_Exit(code);
  });
}

}  // namespace harness
