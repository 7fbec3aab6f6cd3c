// Refuses to compile a file that uses another Boost's Asio than the library.
// The two copies would have the same symbols, and the linker would mix them.
// The flags of the component `cluster` include this file. It has no effect with
// the library's own Boost, or in a file without Asio.
#pragma once

#if defined(__cplusplus) && defined(RAFTPROOF_BOOST_VERSION) && \
    __has_include(<boost/version.hpp>)
#include <boost/version.hpp>
#if BOOST_VERSION != RAFTPROOF_BOOST_VERSION

namespace boost::asio {
class execution_context;
}  // namespace boost::asio

namespace raft::http {

// Compilers instantiate it at the end of the file, after all includes.
template <typename Context>
static void CheckAsioVersion() {
  static_assert(
      !requires { sizeof(Context); },
      "this file uses Asio of Boost " BOOST_LIB_VERSION
      ", but Raftproof was built with another Boost. Build both with the same "
      "one: see docs/install.md");
}
[[maybe_unused]] static void RequireAsioCheck() {
  CheckAsioVersion<boost::asio::execution_context>();
}

}  // namespace raft::http

#endif
#endif
