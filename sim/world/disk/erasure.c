/*
 * Reed-Solomon coding for protocols, with the field arithmetic and the matrices of Intel's ISA-L.
 *
 * A plug-in may not link to a library, so the simulator offers the code. Only portable functions of
 * ISA-L are used: they allocate nothing, keep no state and do not depend on the CPU.
 */
#include "sim/world/guard/misuse.h"

#include <isa-l/erasure_code.h>

enum { MATRIX_SIZE = FRAGMENTS_MAX * FRAGMENTS_MAX };

/* Sets fragment `target` to the sum of the k `sources`, each multiplied by its coefficient. */
static void combine(uint8_t *fragments, size_t size, unsigned target, const uint8_t *sources,
		    const uint8_t *coefficients, unsigned k)
{
	uint8_t *sum = memset(fragments + target * size, 0, size);

	for (unsigned i = 0; i < k; i++)
		for (size_t at = 0; at < size; at++)
			sum[at] ^= gf_mul(coefficients[i], fragments[sources[i] * size + at]);
}

/* Computes the missing data fragments from the first k present ones. */
static void decode(uint8_t *fragments, size_t size, unsigned k, uint64_t present,
		   const uint8_t *generator)
{
	uint8_t rows[MATRIX_SIZE] = {0}, inverse[MATRIX_SIZE] = {0}, sources[FRAGMENTS_MAX] = {0};
	uint64_t left = present;

	for (size_t i = 0; i < k; i++, left &= left - 1) {
		sources[i] = (uint8_t)lowest_bit(left);
		memcpy(rows + i * k, generator + (size_t)sources[i] * k, k);
	}
	/* Any k rows of a Cauchy generator matrix are independent, so this cannot fail. */
	gf_invert_matrix(rows, inverse, (int)k);
	for (unsigned i = 0; i < k; i++)
		if (!(present >> i & 1))
			combine(fragments, size, i, sources, inverse + (size_t)i * k, k);
}

bool env_erasure_code(struct env *env, void *fragments, size_t size, unsigned k, unsigned count,
		      uint64_t present)
{
	uint8_t generator[MATRIX_SIZE] = {0}, data[FRAGMENTS_MAX] = {0};

	API_REQUIRE(env, k >= 1 && k <= count && count <= FRAGMENTS_MAX, "code",
		    "called env_erasure_code with k = %u and count = %u; accepted: 1 <= k <= count "
		    "<= %d",
		    k, count, FRAGMENTS_MAX);
	present &= first_bits(count);
	if (count_bits(present) < k)
		return false;
	gf_gen_cauchy1_matrix(generator, (int)count, (int)k);
	if (first_bits(k) & ~present)
		decode(fragments, size, k, present, generator);
	for (unsigned i = 0; i < k; i++)
		data[i] = (uint8_t)i;
	for (unsigned i = k; i < count; i++)
		if (!(present >> i & 1))
			combine(fragments, size, i, data, generator + (size_t)i * k, k);
	return true;
}
