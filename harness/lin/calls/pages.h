// Pages: a long array that grows without being copied, and whose beginning can
// be given back to the system while the rest is still in use.
#pragma once

#include <sys/mman.h>
#include <unistd.h>

#include <cstddef>
#include <new>
#include <type_traits>
#include <utility>

namespace harness {

template <typename T>
class Pages {
  static_assert(std::is_trivially_copyable_v<T>);

 public:
  Pages() = default;
  Pages(Pages&& other) noexcept { *this = std::move(other); }
  Pages& operator=(Pages&& other) noexcept {
    std::swap(data_, other.data_);
    std::swap(size_, other.size_);
    std::swap(bytes_, other.bytes_);
    std::swap(given_back_, other.given_back_);
    return *this;
  }
  ~Pages() {
    if (data_ == nullptr) return;
    munmap(reinterpret_cast<char*>(data_) + given_back_, bytes_ - given_back_);
  }

  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  T* begin() { return data_; }
  T* end() { return data_ + size_; }
  const T* begin() const { return data_; }
  const T* end() const { return data_ + size_; }
  T& operator[](size_t i) { return data_[i]; }
  const T& operator[](size_t i) const { return data_[i]; }

  void Add(const T& element) {
    if ((size_ + 1) * sizeof(T) > bytes_) Reserve(size_ + size_ / 16 + 1024);
    data_[size_++] = element;
  }
  void Reserve(size_t size) {
    const size_t page = PageSize();
    const size_t bytes = (size * sizeof(T) + page - 1) / page * page;
    if (bytes <= bytes_) return;
    void* const moved = data_ == nullptr
                            ? mmap(nullptr, bytes, PROT_READ | PROT_WRITE,
                                   MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)
                            : mremap(data_, bytes_, bytes, MREMAP_MAYMOVE);
    if (moved == MAP_FAILED) throw std::bad_alloc();
    data_ = static_cast<T*>(moved);
    bytes_ = bytes;
  }
  // The first `count` elements are not looked at any more: they are
  // unmapped, and the array must not grow afterwards.
  void GiveBack(size_t count) {
    constexpr size_t kWorthIt = size_t{1} << 22;
    const size_t page = PageSize();
    const size_t end = count * sizeof(T) / page * page;
    if (end < given_back_ + kWorthIt) return;
    munmap(reinterpret_cast<char*>(data_) + given_back_, end - given_back_);
    given_back_ = end;
  }

 private:
  static size_t PageSize() {
    static const auto kSize = static_cast<size_t>(sysconf(_SC_PAGESIZE));
    return kSize;
  }

  T* data_ = nullptr;
  size_t size_ = 0;
  size_t bytes_ = 0;       // Of the memory.
  size_t given_back_ = 0;  // Bytes from the beginning on.
};

}  // namespace harness
