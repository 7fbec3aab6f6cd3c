#include "harness/lin/calls/functions.h"

#include <array>
#include <string>

namespace harness {
namespace {

struct Name {
  std::string_view name;  // Small letters only.
  Function function;
};

constexpr auto kNames = std::to_array<Name>({
    {"r", Function::kRead},
    {"read", Function::kRead},
    {"get", Function::kRead},
    {"load", Function::kRead},
    {"w", Function::kWrite},
    {"write", Function::kWrite},
    {"put", Function::kWrite},
    {"set", Function::kWrite},
    {"store", Function::kWrite},
    {"del", Function::kDelete},
    {"delete", Function::kDelete},
    {"cas", Function::kCompareAndSet},
    {"compareandset", Function::kCompareAndSet},
    {"compareandswap", Function::kCompareAndSet},
    {"append", Function::kAppend},
    {"enq", Function::kEnqueue},
    {"enqueue", Function::kEnqueue},
    {"offer", Function::kEnqueue},
    {"deq", Function::kDequeue},
    {"dequeue", Function::kDequeue},
    {"poll", Function::kDequeue},
    {"push", Function::kPush},
    {"pop", Function::kPop},
    {"insert", Function::kInsert},
    {"deletemin", Function::kDeleteMin},
    {"removemin", Function::kDeleteMin},
    {"extractmin", Function::kDeleteMin},
    {"popmin", Function::kDeleteMin},
    {"drain", Function::kDrain},
    {"add", Function::kAdd},
    {"rm", Function::kRemove},
    {"remove", Function::kRemove},
    {"has", Function::kContains},
    {"contains", Function::kContains},
    {"member", Function::kContains},
    {"inc", Function::kIncrement},
    {"incr", Function::kIncrement},
    {"increment", Function::kIncrement},
    {"dec", Function::kDecrement},
    {"decr", Function::kDecrement},
    {"decrement", Function::kDecrement},
    {"incrby", Function::kIncrement},
    {"decrby", Function::kDecrement},
    {"trylock", Function::kAcquire},
    {"tryacquire", Function::kAcquire},
    {"acq", Function::kAcquire},
    {"acquire", Function::kAcquire},
    {"lock", Function::kAcquire},
    {"rel", Function::kRelease},
    {"release", Function::kRelease},
    {"unlock", Function::kRelease},
    {"txn", Function::kTransaction},
    {"transaction", Function::kTransaction},
});

}  // namespace

std::optional<Function> FindFunction(std::string_view name) {
  std::string plain;
  for (const char c : name) {
    if (c == '-' || c == '_' || c == ':') continue;
    plain += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  for (const Name& known : kNames) {
    if (known.name == plain) return known.function;
  }
  return std::nullopt;
}

}  // namespace harness
