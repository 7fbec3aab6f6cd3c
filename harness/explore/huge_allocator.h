// HugeAllocator: memory for large tables that are looked into at random.
#pragma once

#include <sys/mman.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>

namespace harness {

// Asks for pages of 2 MiB: looking up where a small page lies costs as much as
// looking into it. They go back to the system when a table has grown out of
// them. Small blocks get what others get.
template <typename T>
class HugeAllocator {
 public:
  using value_type = T;

  HugeAllocator() = default;
  template <typename U>
  explicit HugeAllocator(const HugeAllocator<U>&) {}

  T* allocate(size_t count) {
    const size_t bytes = count * sizeof(T);
    if (bytes < kLarge) return std::allocator<T>().allocate(count);
    // A page more, so that the block can begin where one does.
    void* mapped = mmap(nullptr, Pages(bytes) + kPage, PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (mapped == MAP_FAILED) {
      if (const std::new_handler handler = std::get_new_handler()) handler();
      throw std::bad_alloc();
    }
    const size_t before = -reinterpret_cast<uintptr_t>(mapped) % kPage;
    char* block = static_cast<char*>(mapped) + before;
    if (before != 0) munmap(mapped, before);
    munmap(block + Pages(bytes), kPage - before);
    // Whether there are such pages is up to the system. What does not fill one
    // at the end lies in small ones.
    (void)madvise(block, bytes, MADV_HUGEPAGE);
    return reinterpret_cast<T*>(block);
  }
  void deallocate(T* block, size_t count) {
    const size_t bytes = count * sizeof(T);
    if (bytes < kLarge) return std::allocator<T>().deallocate(block, count);
    munmap(block, Pages(bytes));
  }
  friend bool operator==(const HugeAllocator&, const HugeAllocator&) = default;

 private:
  static constexpr size_t kPage = size_t{2} << 20;
  static constexpr size_t kLarge = kPage / 16;

  // Rounded up to whole pages.
  static size_t Pages(size_t bytes) { return bytes + -bytes % kPage; }
};

}  // namespace harness
