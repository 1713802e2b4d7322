/* See decimal.h. Digits are copied from a table in groups of three, each with one 32-bit move. */
#include "sim/base/decimal.h"

#include <string.h>

#include "sim/gnu.h"

#define TEN(p) p "0" p "1" p "2" p "3" p "4" p "5" p "6" p "7" p "8" p "9"
#define HUNDRED(p)                                                                                 \
	TEN(p "0")                                                                                 \
	TEN(p "1")                                                                                 \
	TEN(p "2") TEN(p "3") TEN(p "4") TEN(p "5") TEN(p "6") TEN(p "7") TEN(p "8") TEN(p "9")

/* "000001002" and so on, up to "999". */
static const char groups[] = HUNDRED("0") HUNDRED("1") HUNDRED("2") HUNDRED("3") HUNDRED("4")
	HUNDRED("5") HUNDRED("6") HUNDRED("7") HUNDRED("8") HUNDRED("9");

enum { THOUSAND = 1000, MILLION = 1000000 };

/* Writes the last `digits` digits of a number below 1000. */
static always_inline char *write_group(char *to, uint64_t group, size_t digits)
{
	memcpy(to, groups + 3 * group + 3 - digits, sizeof(uint32_t));
	return to + digits;
}

static always_inline char *write_first_group(char *to, uint64_t group)
{
	if (group >= 100)
		return write_group(to, group, 3);
	return group >= 10 ? write_group(to, group, 2) : write_group(to, group, 1);
}

static always_inline char *write_below_million(char *to, uint32_t number)
{
	if (number < THOUSAND)
		return write_first_group(to, number);
	return write_group(write_first_group(to, number / THOUSAND), number % THOUSAND, 3);
}

static never_inline char *write_millions(char *to, uint64_t number)
{
	const uint32_t rest = (uint32_t)(number % MILLION);
	const uint64_t millions = number / MILLION;

	to = millions < MILLION ? write_below_million(to, (uint32_t)millions)
				: write_millions(to, millions);
	return write_group(write_group(to, rest / THOUSAND, 3), rest % THOUSAND, 3);
}

char *decimal_write_long(char *to, uint64_t number)
{
	return number < MILLION ? write_below_million(to, (uint32_t)number)
				: write_millions(to, number);
}
