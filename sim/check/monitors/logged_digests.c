/* See logged_digests.h. The first digest of an index fixes it for the whole run. */
#include "sim/check/monitors/logged_digests.h"

#include "sim/base/cut.h"
#include "sim/check/ledger.h"

enum { QUOTED_MAX = 44 };

struct logged_digest {
	uint64_t hash;
	struct fact fact;
	char quoted[QUOTED_MAX]; /* Empty in a new record. */
};

void logged_digests_note(struct world *world, process_id node, const char *index,
			 const char *digest)
{
	if (!world->check || !index[0] || !digest[0])
		return;
	struct logged_digest now = {command_digest(digest, strlen(digest)), fact_now(world, node),
				    ""};
	struct logged_digest *first = monitor_record(
		world, &judged_of(world, node)->ledger->logged_digests,
		command_digest(index, strlen(index)), sizeof(*first));

	cut_format(now.quoted, sizeof(now.quoted), "%s", digest);
	if (!first->quoted[0])
		*first = now;
	check_count(world, JUDGE_STATE_MACHINE_SAFETY, first->fact.process != node);
	if (first->hash == now.hash)
		return;
	check_fact(world, &first->fact, "logged digest %s at index %s", first->quoted, index);
	check_fact_now(world, node, "logged digest %s at index %s", now.quoted, index);
	check_report(world, RULE_DIGEST_MISMATCH, node,
		     "all replicas must have the same state at an index");
}
