#include "harness/flags/memory_limit.h"

#include <sys/resource.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <limits>
#include <string>
#include <string_view>

#include "raft/example/kv_server/cgroup/cgroup_memory.h"

namespace harness {
namespace {

constexpr uint64_t kUnlimited = std::numeric_limits<uint64_t>::max();

// The number behind `label` in a file of the kernel's.
std::optional<uint64_t> KernelNumber(const std::filesystem::path& path,
                                     std::string_view label) {
  std::ifstream file(path);
  std::string word;
  while (file >> word && word != label) {
  }
  uint64_t number = 0;
  return file >> number ? std::optional(number) : std::nullopt;
}

uint64_t OwnBytes(std::string_view label) {
  return KernelNumber("/proc/self/status", label).value_or(0) << 10;
}

uint64_t Difference(uint64_t limit, uint64_t used) {
  return limit - std::min(limit, used);
}

uint64_t SoftLimit(int resource) {
  rlimit limit = {};
  return getrlimit(resource, &limit) == 0 ? limit.rlim_cur : kUnlimited;
}

}  // namespace

void LimitMemory(std::optional<uint64_t> bytes) {
  // A sanitizer reserves terabytes, which count against the limit.
  constexpr uint64_t kSanitizerBytes = uint64_t{1} << 40;
  const uint64_t own = OwnBytes("VmData:");
  if (own > kSanitizerBytes) return;
  if (!bytes) {
    const auto free = KernelNumber("/proc/meminfo", "MemAvailable:");
    if (!free) return;
    const uint64_t swap =
        KernelNumber("/proc/meminfo", "SwapFree:").value_or(0);
    bytes =
        own + std::min((*free + swap) << 10, kv::ReadCgroupMemory().available);
  }
  rlimit limit = {};
  if (getrlimit(RLIMIT_DATA, &limit) != 0 || limit.rlim_cur <= *bytes) return;
  limit.rlim_cur = *bytes;
  setrlimit(RLIMIT_DATA, &limit);
}

uint64_t MemoryLimit() {
  return std::min(SoftLimit(RLIMIT_DATA), SoftLimit(RLIMIT_AS));
}

uint64_t MemoryLeft() {
  return std::min(Difference(SoftLimit(RLIMIT_DATA), OwnBytes("VmData:")),
                  Difference(SoftLimit(RLIMIT_AS), OwnBytes("VmSize:")));
}

uint64_t MemoryLeftInContainer() {
  return std::min(MemoryLeft(), kv::ReadCgroupMemory().available);
}

}  // namespace harness
