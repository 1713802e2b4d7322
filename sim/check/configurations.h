/* Configurations that take effect when they are appended to the log (SAW_CONFIG_ACTIVATED). */
#ifndef SIM_CHECK_CONFIGURATIONS_H
#define SIM_CHECK_CONFIGURATIONS_H

#include "sim/check/ledger.h"

enum { VOTERS_TEXT_MAX = 2 * SET_TEXT_MAX + 32 };
/* Writes "{n1, n2}" or "{n3, n4} jointly with {n1, n2}" into `text`, and returns it. */
const char *voters_text(const struct voters *voters, char text[VOTERS_TEXT_MAX]);

/* Ignores `from`, and the order of a joint configuration's two sets. */
static inline bool voters_equal(const struct voters *a, const struct voters *b)
{
	return (a->set == b->set && a->also == b->also) || (a->set == b->also && a->also == b->set);
}

/* Handles SAW_CONFIG_ACTIVATED. */
void configuration_activated(struct world *world, struct judged *judged, struct voters voters);

/* Requests a check of the node's configuration after the handler that is changing its log. */
static inline void configuration_may_change(struct world *world, struct judged *judged)
{
	if (unlikely(judged->ledger->configurations != 0))
		doubt(world, judged, DOUBT_CONFIGURATION);
}

/* Compares the configuration that the node reported last with its log and snapshot. */
void configuration_check_active(struct world *world, struct judged *judged);

/* Returns the latest configuration in the log that ends at `tip`, among entries below `term`. */
struct voters configuration_of_log(const struct world *world, const struct ledger *ledger,
				   ref_t tip, uint64_t term);

/* Are `holders` a quorum of the configuration at `entry`, or of a later one, committed or not, in
 * the log that ends at `tip`? If `tip` is 0, a later configuration may be in any log. */
bool configuration_commits(const struct world *world, const struct ledger *ledger, ref_t entry,
			   ref_t tip, uint64_t holders);

/* Are `nodes` a quorum of every live configuration? Without reports, a requested one counts. */
bool configurations_have_quorums(struct world *world, group_id id, uint64_t nodes);

#endif
