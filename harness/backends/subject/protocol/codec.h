// The JSON form of requests and replies, one object in a line.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "harness/backends/subject/protocol/protocol.h"
#include "harness/backends/subject/subject.h"
#include "harness/world/printable.h"
#include "raft/base/error.h"

namespace harness::subject {

inline constexpr std::string_view kHelloRequest =
    R"({"do":"hello","protocol":1})";

// These check the syntax and the types. An error is kBadBytes and names the
// field. All text in the result is printable.
raft::Result<Hello> ParseHello(std::string_view line);
raft::Result<Reply> ParseReply(std::string_view line);

// Appends the request to `out`. A kBegin needs `hello` and `folder`.
void Encode(const Request& request, const Hello& hello, std::string_view folder,
            std::string& out);

// For reports and transcripts. Fields with their default value are left out.
std::string Encode(const Reply& reply);

}  // namespace harness::subject
