// Passes values to a process that was forked before they existed.
#pragma once

#include <cstring>
#include <ranges>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>

namespace harness {

// Takes plain values, and strings, vectors, pairs and tuples of such values. A
// pointer is valid in the other process only if it points to code.
template <typename T>
void PackArgument(const T& value, std::string& bytes) {
  if constexpr (std::is_same_v<T, std::string>) {
    PackArgument(value.size(), bytes);
    bytes += value;
  } else if constexpr (std::ranges::range<T>) {
    PackArgument(value.size(), bytes);
    for (const auto& item : value) PackArgument(item, bytes);
  } else if constexpr (requires { std::tuple_size<T>::value; }) {
    std::apply([&](const auto&... part) { (PackArgument(part, bytes), ...); },
               value);
  } else {
    static_assert(std::is_trivially_copyable_v<T>);
    bytes.append(reinterpret_cast<const char*>(&value), sizeof(T));
  }
}

// The reverse. It removes the value from `bytes`.
template <typename T>
void UnpackArgument(T& value, std::string_view& bytes) {
  if constexpr (std::ranges::range<T>) {
    size_t size = 0;
    UnpackArgument(size, bytes);
    value.resize(size);
    for (auto& item : value) UnpackArgument(item, bytes);
  } else if constexpr (requires { std::tuple_size<T>::value; }) {
    std::apply([&](auto&... part) { (UnpackArgument(part, bytes), ...); },
               value);
  } else {
    std::memcpy(static_cast<void*>(&value), bytes.data(), sizeof(T));
    bytes.remove_prefix(sizeof(T));
  }
}

}  // namespace harness
