// What the compiler is told about the path that every entry takes.
//
// That path is many small functions in many files, and calls between them were
// half of its cost. There is no second, faster version of them: they are
// marked, and with link-time optimization become a few large ones.
#pragma once

// Before a definition, also in a .cc file: it becomes part of its callers.
// Before a statement: what that calls becomes part of it. Only clang can do so,
// and only release builds are worth the larger code.
#if defined(__clang__) && defined(NDEBUG)
#define RAFT_INLINE [[clang::always_inline]]
#else
#define RAFT_INLINE
#endif

// Before what is seldom needed: it stays out of its callers' way.
#define RAFT_COLD [[gnu::cold, gnu::noinline]]
