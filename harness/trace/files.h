// Whole files and their kinds. Errors are kIo and name the file and the reason.
#pragma once

#include <functional>
#include <ostream>
#include <string>
#include <string_view>

#include "raft/base/error.h"

namespace harness {

// Of a file or a pipe, which gives its bytes once; `-` is the standard input.
raft::Result<std::string> ReadFile(const std::string& path);

// Has `write` write a new file under a neighbouring name, which then takes the
// place of the old one: no file is ever cut short. A link stays, and what it
// leads to is replaced. Devices and pipes are no files that can be replaced:
// what is written goes into them. Makes no folders.
raft::Result<void> ReplaceFile(const std::string& path,
                               const std::function<void(std::ostream&)>& write);

// The same with a text.
raft::Result<void> WriteFile(const std::string& path, std::string_view text);

// kIo if `path` is a file that is neither empty nor HTML or XML. A report must
// not replace an input that was given in place of the report's name.
raft::Result<void> MayHoldAReport(const std::string& path);

// Every string of bytes is a fuzzer's schedule, and a damaged trace must not
// pass for one.
// True if the bytes begin as the text of a trace does, in whatever encoding,
// or are text nearly everywhere. A schedule is text in a third of its bytes.
bool IsMeantAsTrace(std::string_view bytes);

// What the bytes are if they begin as a well-known kind of file does that is
// neither a trace nor a schedule, as "compressed by gzip"; else empty.
std::string_view KnownKind(std::string_view bytes);

// Creates the folder of --out before there is a trace to lose. kIo if it cannot
// be written.
raft::Result<void> MakeOutFolder(const std::string& folder);

}  // namespace harness
