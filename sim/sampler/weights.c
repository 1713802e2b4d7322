/* The relative frequencies with which the sampler chooses each kind of fault. */
#include "sim/sampler/internal.h"

/* clang-format off */
#define ROW(kind, nemesis, failover, burst, point, absence) \
	[FAULT_##kind] = {true, {nemesis, failover, burst, point, absence}}
const struct weight_row weight_rows[FAULT_KINDS] = {
	/*                 nemesis, failover, burst, point, absence: see enum weight_use */
	ROW(CRASH,              16,        0,     0,     8,      2),
	ROW(PAUSE,               3,        3,     0,     3,      1),
	ROW(WIPE,                3,        0,     0,     0,      0),
	ROW(PARTITION,           7,        5,     0,     2,      4),
	ROW(CUT,                 5,        1,     0,     1,      0),
	ROW(LOSS,                1,        0,     0,     0,      0),
	ROW(DELAY,               5,        5,     0,     2,      0),
	ROW(SLOW_DISK,           3,        0,     0,     2,      0),
	ROW(WRITE_ERROR,         1,        0,     0,     1,      0),
	ROW(CLOCK_JUMP,          3,        0,     2,     0,      0),
	ROW(CLOCK_DRIFT,         2,        0,     1,     0,      0),
	ROW(BRIDGE,              1,        0,     0,     0,      0),
	ROW(RING,                1,        0,     0,     0,      0),
	ROW(CHAIN,               1,        0,     0,     0,      0),
	ROW(ISOLATE,             5,        2,     0,     3,      0),
	ROW(FULL_DISK,           1,        0,     0,     1,      0),
	ROW(LYING_SYNC,          1,        0,     0,     0,      0),
	ROW(ROT,                 1,        0,     0,     0,      0),
	ROW(DROP,                6,        0,     0,     0,      0),
	ROW(CORRUPT,             1,        0,     0,     0,      0),
	ROW(CORRUPT_UNDETECTED,  1,        0,     0,     0,      0),
	ROW(DUPLICATE,           1,        0,     0,     0,      0),
	ROW(REORDER,             1,        0,     0,     0,      0),
	ROW(BANDWIDTH,           1,        0,     0,     0,      0),
	ROW(FLAKY,               1,        0,     0,     0,      0),
	ROW(ADMIT,               0,        0,     0,     0,      0),
	ROW(DISMISS,             0,        0,     0,     0,      0),
	ROW(TRANSFER,            1,        0,     0,     0,      0),
	ROW(REPLACE,             0,        0,     0,     0,      0),
	ROW(RECONFIGURE,         0,        0,     0,     0,      0),
	ROW(POWER_CUT,           3,        0,     2,     8,      0),
	ROW(BUGGIFY,             0,        0,     0,     0,      0),
	ROW(HOLD,                4,        2,     0,     2,      1),
	ROW(REPLAY,              2,        0,     0,     0,      0),
	ROW(JOIN,                0,        0,     0,     0,      0),
	ROW(LEAVE,               0,        0,     0,     0,      0),
	ROW(UPGRADE,             0,        0,     0,     0,      0),
	ROW(SLOW_CPU,            0,        0,     0,     0,      0),
	ROW(RUN,                 0,        0,     0,     0,      0),
	ROW(STALLED_SYNC,        5,        0,     0,     2,      5),
	ROW(FREEZE,              4,        0,     0,     2,      3),
	ROW(READ_ERROR,          2,        0,     0,     0,      0),
	ROW(STALL,               0,        0,     0,     0,      0),
	ROW(DEAD_CONNECTION,     0,        0,     0,     0,      0),
	ROW(RESET_CONNECTION,    0,        0,     0,     0,      0),
	ROW(METADATA_ERROR,      0,        0,     0,     0,      0),
};
/* clang-format on */

unsigned weights_select(enum weight_use use, const unsigned *usable, unsigned weights[FAULT_KINDS])
{
	unsigned total = 0;

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++) {
		weights[kind] = !usable || usable[kind] ? weight_rows[kind].weight[use] : 0;
		total += weights[kind];
	}
	return total;
}

unsigned weights_sample(struct sample *sample, enum weight_use use)
{
	unsigned weights[FAULT_KINDS];

	weights_select(use, NULL, weights);
	return sample_weighted(sample, weights, FAULT_KINDS);
}
