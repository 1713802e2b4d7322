/* Decimal numbers for large result files, in which printf() would take as long as the simulation.
 */
#ifndef SIM_BASE_DECIMAL_H
#define SIM_BASE_DECIMAL_H

#include <stdint.h>

/* The digits of UINT64_MAX, and one byte. */
enum { DECIMAL_ROOM = 21 };

/* Part of decimal_write(). */
char *decimal_write_long(char *to, uint64_t number);

/* Writes a number without a final zero byte, and returns its end. `to` needs DECIMAL_ROOM bytes,
 * any of which may change. */
static inline char *decimal_write(char *to, uint64_t number)
{
	if (number >= 10)
		return decimal_write_long(to, number);
	*to = (char)('0' + number);
	return to + 1;
}

#endif
