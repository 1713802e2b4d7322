/* See samples.h. */
#include "tests/samples.h"

#include <assert.h>

#include "tests/levels.h"

enum { PERCENT = 100, SEED_MAX = 1000, SEED_STRIDE = 1000003 };

static unsigned read_variable(const char *name, unsigned least, unsigned most, unsigned absent)
{
	const char *text = getenv(name);
	char *end;

	if (!text || !*text)
		return absent;
	const unsigned long value = strtoul(text, &end, 10);

	if (*end || value < least || value > most) {
		fprintf(stderr, "%s is '%s'; accepted: %u to %u\n", name, text, least, most);
		exit(2);
	}
	return (unsigned)value;
}

static unsigned scale(void)
{
	return read_variable("TEST_SCALE", 0, PERCENT, PERCENT);
}

unsigned samples_count(unsigned quick, unsigned full, unsigned all)
{
	const unsigned scaled = all * scale() / PERCENT;

	assert(full <= all && all < SEED_STRIDE);
	return by_level(quick, full, scaled > full ? scaled : full);
}

unsigned samples_one_in(unsigned quick, unsigned full)
{
	const unsigned percent = scale();

	assert(quick > 0 && full > 0);
	return by_level(quick, full, percent * full > PERCENT ? PERCENT / percent : full);
}

unsigned samples_seed(unsigned number)
{
	levels_note_varying();
	return number + (read_variable("TEST_SEED", 1, SEED_MAX, 1) - 1) * SEED_STRIDE;
}
