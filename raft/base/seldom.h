// Seldom: a value that is nearly never there.
#pragma once

#include <utility>

namespace raft {

// An optional value on the heap; copies have their own. While there is none it
// costs one pointer and its end one test, however long that of a T is: so what
// holds it can be moved and destroyed inline. T may be incomplete until then.
template <typename T>
class Seldom {
 public:
  Seldom() = default;
  Seldom(const Seldom& other)
      : value_(other.value_ == nullptr ? nullptr : Copy(*other.value_)) {}
  Seldom(Seldom&& other) noexcept
      : value_(std::exchange(other.value_, nullptr)) {}
  Seldom& operator=(Seldom other) noexcept {
    std::swap(value_, other.value_);
    return *this;
  }
  ~Seldom() {
    if (value_ != nullptr) [[unlikely]]
      Delete(value_);
  }

  // Null if there is none.
  T* get() { return value_; }
  const T* get() const { return value_; }
  // The value, which is a T() if there was none.
  T& Make() {
    if (value_ == nullptr) value_ = new T();
    return *value_;
  }

 private:
  [[gnu::noinline]] static T* Copy(const T& value) { return new T(value); }
  [[gnu::noinline]] static void Delete(T* value) noexcept { delete value; }

  T* value_ = nullptr;
};

}  // namespace raft
