// MoveOnlyFunction: std::move_only_function, or a substitute where the standard
// library lacks it (libc++).
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>
#include <version>

#include "raft/base/check.h"

namespace raft {
namespace internal {

template <typename Signature>
class FallbackFunction;

template <typename T>
inline constexpr bool kIsFallbackFunction = false;
template <typename Signature>
inline constexpr bool kIsFallbackFunction<FallbackFunction<Signature>> = true;

// The part of std::move_only_function that this library uses: signatures
// without qualifiers, and no in-place construction. Owns its target, which is
// always on the heap. A move leaves the source empty.
template <typename R, typename... Args>
class FallbackFunction<R(Args...)> {
 public:
  FallbackFunction() = default;
  // NOLINTNEXTLINE(google-explicit-constructor): implicit in the standard.
  FallbackFunction(std::nullptr_t) noexcept {}

  // Empty if `target` is a null pointer or an empty FallbackFunction.
  template <typename F, typename Target = std::decay_t<F>>
    requires(!std::is_same_v<Target, FallbackFunction> &&
             std::is_invocable_r_v<R, Target&, Args...>)
  // NOLINTNEXTLINE(google-explicit-constructor): implicit in the standard.
  FallbackFunction(F&& target) {
    using Given = std::remove_cvref_t<F>;
    if constexpr (std::is_pointer_v<Given> || std::is_member_pointer_v<Given> ||
                  kIsFallbackFunction<Given>) {
      if (target == nullptr) return;
    }
    target_ = std::make_unique<Holder<Target>>(std::in_place,
                                               std::forward<F>(target));
  }

  // REQUIRES: not empty. The target may reassign or destroy this object as its
  // last action.
  R operator()(Args... args) {
    RAFT_CHECK(target_ != nullptr, "call of an empty function");
    return target_->Call(std::forward<Args>(args)...);
  }

  explicit operator bool() const noexcept { return target_ != nullptr; }
  friend bool operator==(const FallbackFunction& function,
                         std::nullptr_t) noexcept {
    return !function;
  }
  // NOLINTNEXTLINE(readability-identifier-naming): the standard's name.
  void swap(FallbackFunction& other) noexcept { target_.swap(other.target_); }

 private:
  struct Callable {
    virtual ~Callable() = default;
    virtual R Call(Args&&... args) = 0;
  };

  template <typename Target>
  struct Holder final : Callable {
    template <typename F>
    Holder(std::in_place_t, F&& given) : target(std::forward<F>(given)) {}
    R Call(Args&&... args) override {
      return std::invoke_r<R>(target, std::forward<Args>(args)...);
    }
    Target target;
  };

  std::unique_ptr<Callable> target_;
};

}  // namespace internal

#ifdef __cpp_lib_move_only_function
template <typename Signature>
using MoveOnlyFunction = std::move_only_function<Signature>;
#else
template <typename Signature>
using MoveOnlyFunction = internal::FallbackFunction<Signature>;
#endif

}  // namespace raft
