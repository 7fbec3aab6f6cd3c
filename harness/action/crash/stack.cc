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
#include <utility>
#include <vector>

namespace harness {
namespace {

struct StackFrame {
  std::string function;
  std::string place;  // FILE:LINE, with debug information.
};
using StackFrames = std::vector<StackFrame>;

constexpr std::string_view kStandardHeaders = "/c++/";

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

std::string Addr2Line(const std::string& file, const std::string& offsets) {
  std::string quoted;
  for (const char c : file) quoted += c == '\'' ? "'\\''" : std::string(1, c);
  const std::string command = fmt::format(
      "exec 2>/dev/null; set -- -a -f -i -C -e '{}' {}; addr2line \"$@\" || "
      "llvm-addr2line \"$@\"",
      quoted, offsets);
  std::string text;
  // NOLINTNEXTLINE(bugprone-command-processor): the one path in it is quoted.
  if (std::FILE* const pipe = popen(command.c_str(), "re")) {
    for (int c = 0; (c = std::fgetc(pipe)) != EOF;)
      text += static_cast<char>(c);
    pclose(pipe);
  }
  return text;
}

// Each answer is an address, and then two lines for each function.
std::vector<StackFrames> ParseAnswers(const std::string& text) {
  std::vector<StackFrames> answers;
  std::istringstream lines(text);
  for (std::string line, place; std::getline(lines, line);) {
    if (line.starts_with("0x")) {
      answers.emplace_back();
    } else if (std::getline(lines, place) && line != "??" && !answers.empty()) {
      place = place.substr(0, place.find(" (discriminator"));
      answers.back().push_back(
          {BareName(line),
           place.ends_with('?') || place.ends_with(":0") ? "" : place});
    }
  }
  return answers;
}

// For each address, its function and those into which that is inlined. It is
// empty for the system's libraries.
using Symbols = std::map<uintptr_t, StackFrames>;

// `object` is null in a static program, and for an invalid address.
//
// Code that is built with -gline-tables-only has qualified names only in its
// symbol table. GNU addr2line gives such a name to the innermost inlined frame,
// although it belongs to the outermost, and only in its first answer. So each
// address is requested twice.
void SymbolizeIn(const link_map* object, std::span<const uintptr_t> addresses,
                 Symbols& symbols) {
  const std::string file = object != nullptr ? object->l_name : "";
  for (const char* system :
       {"/libc.so", "/libstdc++", "/libgcc_s", "san.so", "linux-vdso"}) {
    if (file.contains(system)) return;
  }
  const uintptr_t base = object != nullptr ? object->l_addr : 0;
  std::string offsets;
  for (const uintptr_t address : addresses)
    offsets += fmt::format(" {0:#x} {0:#x}", address - base);
  std::vector<StackFrames> answers = ParseAnswers(Addr2Line(
      file.empty() ? fmt::format("/proc/{}/exe", getpid()) : file, offsets));
  answers.resize(2 * addresses.size());
  for (size_t i = 0; i < addresses.size(); ++i) {
    const StackFrames& first = answers[2 * i];
    StackFrames frames = answers[(2 * i) + 1];
    if (frames.empty() && object != nullptr) {
      frames.push_back({fmt::format("{:#x}", addresses[i] - base),
                        "no symbols, or no addr2line"});
    } else if (!first.empty() && !frames.empty() &&
               first.front().function != frames.front().function) {
      frames.back().function = first.front().function;
    }
    // GNU addr2line misses some of clang's inlined frames. The function then
    // has their line, which must not make it count as the standard library's.
    if (!frames.empty() && frames.back().place.contains(kStandardHeaders))
      frames.back().place.clear();
    symbols[addresses[i]] = std::move(frames);
  }
}

// Adds the missing addresses. One process answers all of a file, because it
// needs seconds to read the debug information of a large one.
void Symbolize(std::span<const uintptr_t> addresses, Symbols& symbols) {
  std::map<const link_map*, std::vector<uintptr_t>> missing;
  for (const uintptr_t address : addresses) {
    if (!symbols.try_emplace(address).second) continue;
    Dl_info info = {};
    void* object = nullptr;
    // NOLINTNEXTLINE(performance-no-int-to-ptr): it is only looked up.
    dladdr1(reinterpret_cast<void*>(address), &info, &object, RTLD_DL_LINKMAP);
    missing[static_cast<const link_map*>(object)].push_back(address);
  }
  for (const auto& [object, its_addresses] : missing)
    SymbolizeIn(object, its_addresses, symbols);
}

bool IsOfHarness(const StackFrame& frame) {
  return frame.function.starts_with("harness::");
}

// The frames of the tested code, the innermost first. If the harness itself has
// failed, that is its innermost frame.
StackFrames TestedFrames(std::span<void* const> stack) {
  thread_local Symbols cache;
  // A return address is behind its call; a signal's address is exact.
  std::vector<uintptr_t> calls;
  for (const void* const pointer : stack)
    calls.push_back(reinterpret_cast<uintptr_t>(pointer) - 1);
  Symbolize(calls, cache);
  StackFrames frames;
  bool after_handler = false;
  bool was_interrupted = false;
  for (const uintptr_t call : calls) {
    const uintptr_t address = call + (was_interrupted ? 1 : 0);
    Symbolize({&address, 1}, cache);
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
                 !frame.place.contains(kStandardHeaders)) {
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
