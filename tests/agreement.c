/*
 * The judge of histories against the twin that tries every order, and against bad patterns.
 *
 * usage: agreement TIMES [KIND [SEED]]
 *
 * It checks TIMES small random histories of each kind whose name contains KIND. It adds one long
 * history for every hundred of these, and checks the minimal core of one for every twenty.
 */
#include "tests/transactions/twin.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static uint64_t seed = 2;

static unsigned tell(const char *name, const struct agreement *agreement)
{
	printf("%-40s %9u legal %9u illegal %9u differ %9u bad cores %9u large ones %9u wrong "
	       "first responses\n",
	       name, agreement->legal, agreement->illegal, agreement->differences,
	       agreement->bad_cores, agreement->large_cores, agreement->bad_accused);
	return agreement->differences + agreement->bad_cores + agreement->bad_accused +
	       agreement->unsure;
}

static unsigned each(const struct subject *subjects_of, const char *kind,
		     void (*how)(const struct subject *, unsigned, uint64_t, struct agreement *),
		     unsigned times)
{
	struct agreement agreement;
	unsigned wrong = 0;

	for (const struct subject *subject = subjects_of; subject->name; subject++) {
		if (!strstr(subject->name, kind))
			continue;
		how(subject, times, seed, &agreement);
		wrong += tell(subject->name, &agreement);
	}
	return wrong;
}

int main(int argc, char **argv)
{
	unsigned times = argc > 1 ? (unsigned)strtoul(argv[1], NULL, 10) : 0, wrong = 0;
	const char *kind = argc > 2 ? argv[2] : "";
	struct agreement agreement;

	if (!times) {
		fprintf(stderr, "usage: agreement TIMES [KIND [SEED]]\n");
		return 2;
	}
	if (argc > 3)
		seed = strtoull(argv[3], NULL, 10);
	wrong += each(subjects, kind, agree, times);
	wrong += each(long_subjects, kind, agree_at_length, (times + 99) / 100);
	wrong += each(core_subjects, kind, agree_on_cores, (times + 19) / 20);
	for (const struct transaction_subject *subject = transaction_subjects; subject->name;
	     subject++) {
		if (!strstr(subject->name, kind))
			continue;
		transactions_agree(subject, times, seed, &agreement);
		wrong += tell(subject->name, &agreement);
	}
	return wrong != 0;
}
