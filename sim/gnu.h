/*
 * The few things that C23 lacks and both gcc and clang have. No other file of the simulator uses an
 * extension; sim/ordeal.h, which stands alone, has its own two.
 */
#ifndef SIM_GNU_H
#define SIM_GNU_H

#include <stdint.h>

#define likely(fact)   __builtin_expect(!!(fact), 1)
#define unlikely(fact) __builtin_expect(!!(fact), 0)
#define printf_like(format_at, arguments_at)                                                       \
	__attribute__((format(printf, format_at, arguments_at)))
#define always_inline inline __attribute__((always_inline))
#define never_inline  __attribute__((noinline))
/* Marks a function that an ordinary event never calls, so that its callers optimize other paths. */
#define seldom_called __attribute__((cold))
/* Marks the definition of an exported function that link-time optimization should inline. */
#ifdef __clang__ /* It has a high limit for all functions: see sim/packaging/lto.sh. */
#define link_inline
#else
#define link_inline always_inline
#endif
/* Looks at memory that AddressSanitizer has fenced off: between a plug-in's variables, say. */
#define looks_anywhere __attribute__((no_sanitize("address")))

/* Where AddressSanitizer watches: nobody may touch these bytes, or all may again. */
#ifdef __SANITIZE_ADDRESS__ /* as gcc says it */
#define HAS_SANITIZER
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
#define HAS_SANITIZER
#endif
#endif
#ifdef HAS_SANITIZER
#include <sanitizer/asan_interface.h>
enum { SANITIZED = 1 };
#define forbid(bytes, size) ASAN_POISON_MEMORY_REGION(bytes, size)
#define permit(bytes, size) ASAN_UNPOISON_MEMORY_REGION(bytes, size)
#else
enum { SANITIZED = 0 };
#define forbid(bytes, size) ((void)(bytes), (void)(size))
#define permit(bytes, size) ((void)(bytes), (void)(size))
#endif

/* These bytes are written, though nobody reads them. */
#define must_write(bytes) __asm__ volatile("" : : "r"(bytes) : "memory")

__extension__ typedef unsigned __int128 uint128_t;
__extension__ typedef __int128 int128_t;
/* A vector of two words, which may be read from any object at any address. */
typedef uint64_t word_pair __attribute__((vector_size(16), aligned(1), may_alias));

/* Returns dividend / divisor, for a positive divisor. A 128-bit division is a slow library call. */
static inline int128_t divide_wide(int128_t dividend, int64_t divisor)
{
	if (likely(dividend == (int64_t)dividend))
		return (int64_t)dividend / divisor;
	return dividend / divisor;
}

/* Floor of log2; x is not 0. */
static inline unsigned log2_of(uint64_t x)
{
	return 63 - (unsigned)__builtin_clzll(x);
}
/* The least member of a set that is not empty. */
static inline unsigned lowest_bit(uint64_t set)
{
	return (unsigned)__builtin_ctzll(set);
}
/* The set of the first so many, at most 64. */
static inline uint64_t first_bits(unsigned count)
{
	return count ? UINT64_MAX >> (64 - count) : 0;
}
static inline unsigned count_bits(uint64_t set)
{
#if defined(__x86_64__) && !defined(__POPCNT__) /* gcc's built-in would call a library function.   \
						 */
	set -= set >> 1 & 0x5555555555555555u;
	set = (set & 0x3333333333333333u) + (set >> 2 & 0x3333333333333333u);
	return (unsigned)(((set + (set >> 4)) & 0x0F0F0F0F0F0F0F0Fu) * 0x0101010101010101u >> 56);
#else
	return (unsigned)__builtin_popcountll(set);
#endif
}

#endif
