// A real Node on a simulated disk goes through writes, snapshots, backups,
// restores, forces, damage and a full disk, with an error or a crash at any
// file operation. It keeps every write that it must, and nothing fails without
// a cause.
//
// An input is 2 bytes that choose the options, and then steps of 3 bytes: a
// kind, a parameter and a seed.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <span>

#include "harness/wal/member/member_life.h"
#include "raft/base/check.h"

namespace {

constexpr size_t kOptionBytes = 2;
constexpr size_t kStepBytes = 3;
constexpr size_t kStepsMax = 60;

void Live(std::span<const uint8_t> input) {
  harness::member::MemberLife life(uint64_t{input[0]} << 8U | input[1]);
  input = input.subspan(kOptionBytes);
  input = input.first(std::min(input.size(), kStepsMax * kStepBytes));
  try {
    for (; input.size() >= kStepBytes; input = input.subspan(kStepBytes))
      life.Step(input[0], input[1], uint64_t{input[1]} << 8U | input[2]);
    life.Finish();
  } catch (const std::exception& failure) {
    raft::PanicWith("{}\n  The member's life:{}", failure.what(),
                    life.history());
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size >= kOptionBytes) Live({data, size});
  return 0;
}
