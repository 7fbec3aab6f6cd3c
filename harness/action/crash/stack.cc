#include "harness/action/crash/stack.h"

#include <dlfcn.h>
#include <fmt/format.h>
#include <link.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdio>
#include <map>
#include <sstream>
#include <string_view>
#include <vector>

namespace harness {
namespace {

struct StackFrame {
  std::string function;
  std::string place;  // FILE:LINE, with debug information.
};
using StackFrames = std::vector<StackFrame>;

bool EndsWithAngleOperator(const std::string& name) {
  return std::ranges::any_of(
      std::array{"<", ">", "<<", ">>", "->", "<=>"}, [&](const char* symbol) {
        return name.ends_with(std::string("operator") + symbol);
      });
}

// Drops the return type, template arguments, parameters and clone suffixes.
std::string BareName(std::string_view demangled) {
  std::string name;
  int depth = 0;
  for (const char c : demangled) {
    const bool in_operator = depth == 0 && EndsWithAngleOperator(name + c);
    if (!in_operator && std::string_view("<([{").contains(c)) ++depth;
    if (depth == 0) name += c;
    if (!in_operator && depth > 0 && std::string_view(">)]}").contains(c))
      --depth;
  }
  std::istringstream words(name);
  for (std::string word; words >> word;) {
    if (word != "const" && !word.starts_with("const::") &&
        !word.starts_with('&'))
      name = word;
  }
  if (const size_t at = name.find("::::"); at != std::string::npos)
    name.erase(at, 2);
  name = name.substr(0, name.find('.'));
  return name.starts_with("::") ? name.substr(2) : name;
}

std::string Addr2Line(const std::string& file, uintptr_t offset) {
  std::string quoted;
  for (const char c : file) quoted += c == '\'' ? "'\\''" : std::string(1, c);
  const std::string command = fmt::format(
      "exec 2>/dev/null; set -- -f -i -C -e '{}' {:#x}; addr2line \"$@\" || "
      "llvm-addr2line \"$@\"",
      quoted, offset);
  std::string text;
  // NOLINTNEXTLINE(bugprone-command-processor): the one path in it is quoted.
  if (std::FILE* const pipe = popen(command.c_str(), "re")) {
    for (int c = 0; (c = std::fgetc(pipe)) != EOF;)
      text += static_cast<char>(c);
    pclose(pipe);
  }
  return text;
}

// The function at `address`, and those into which it is inlined.
StackFrames Symbolize(const char* address) {
  Dl_info info = {};
  void* found = nullptr;
  const bool is_mapped = dladdr1(address, &info, &found, RTLD_DL_LINKMAP) != 0;
  const auto* const object = static_cast<const link_map*>(found);
  const std::string file = is_mapped ? object->l_name : "";
  for (const char* system :
       {"/libc.so", "/libstdc++", "/libgcc_s", "san.so", "linux-vdso"}) {
    if (file.contains(system)) return {};
  }
  const uintptr_t offset =
      reinterpret_cast<uintptr_t>(address) - (is_mapped ? object->l_addr : 0);
  std::istringstream lines(Addr2Line(
      file.empty() ? fmt::format("/proc/{}/exe", getpid()) : file, offset));
  StackFrames frames;
  for (std::string function, place;
       std::getline(lines, function) && std::getline(lines, place);) {
    if (function == "??") continue;
    place = place.substr(0, place.find(" (discriminator"));
    frames.push_back(
        {BareName(function),
         place.ends_with('?') || place.ends_with(":0") ? "" : place});
  }
  if (frames.empty() && is_mapped) {
    frames.push_back(
        {fmt::format("{:#x}", offset), "no symbols, or no addr2line"});
  }
  return frames;
}

bool IsOfHarness(const StackFrame& frame) {
  return frame.function.starts_with("harness::");
}

// The frames of the tested code, the innermost first. If the harness itself has
// failed, that is its innermost frame.
StackFrames TestedFrames(std::span<void* const> stack) {
  thread_local std::map<const char*, StackFrames> cache;
  StackFrames frames;
  bool after_handler = false;
  bool was_interrupted = false;
  for (const void* const pointer : stack) {
    // A return address is behind its call; a signal's address is exact.
    const char* const address =
        static_cast<const char*>(pointer) - (was_interrupted ? 0 : 1);
    if (!cache.contains(address)) cache[address] = Symbolize(address);
    was_interrupted = after_handler && cache[address].empty();
    after_handler = false;
    for (const StackFrame& frame : cache[address]) {
      const std::string& name = frame.function;
      if (name.starts_with("harness::OnChild") || name.starts_with("OnChild")) {
        after_handler = true;
        frames.clear();
      } else if (IsOfHarness(frame)) {
        return frames.empty() ? StackFrames{frame} : frames;
      } else if (!name.starts_with("std::") && !name.starts_with("__") &&
                 !frame.place.contains("/c++/")) {
        frames.push_back(frame);
      }
    }
  }
  return frames;
}

std::string Listed(const StackFrames& frames, size_t most, bool with_places) {
  std::string text;
  for (const StackFrame& frame :
       std::span(frames).first(std::min(most, frames.size()))) {
    text += (text.empty() ? " in " : " < ") + frame.function;
    if (with_places && !frame.place.empty()) text += " (" + frame.place + ")";
  }
  return text;
}

constexpr size_t kShownFrames = 8;

}  // namespace

invariants::Violation CrashViolation(const std::string& cause,
                                     std::span<void* const> stack) {
  const bool overflows = stack.size() == kStackFramesMax;
  // A recursion may overflow in any of its functions, or in one that they call.
  StackFrames frames =
      TestedFrames(overflows ? stack.last(kStackFramesMax / 2) : stack);
  if (overflows && !frames.empty())
    frames = {std::ranges::min(frames, {}, &StackFrame::function)};
  const std::string what = overflows ? "stack overflow" : cause;
  return {"no_panic",
          "the process crashed: " + what + Listed(frames, kShownFrames, true),
          "crash: " + what + Listed(frames, 3, false)};
}

invariants::Violation HangViolation(const std::string& kind,
                                    std::span<void* const> stack) {
  const StackFrames frames = TestedFrames(stack);
  return {"no_hang",
          "an action does not end" + Listed(frames, kShownFrames, true),
          frames.empty() ? kind : kind + " in " + frames.back().function};
}

}  // namespace harness
