/* See private_terms.h. */
#include "sim/check/promises/private_terms.h"

#include "sim/check/promises/surviving_promises.h"

static bool is_still_private(const struct world *world, const struct judged *node)
{
	return node->private_term.exists &&
	       node->private_term.messages_sent == world_protocol_messages_sent(world, node->id);
}

void private_term_enter(struct world *world, struct judged *node, uint64_t term)
{
	struct private_term state = node->private_term;

	if (!is_still_private(world, node))
		state = (struct private_term){
			.previous = node->term,
			.previous_entered = node->entered,
			.messages_sent = world_protocol_messages_sent(world, node->id)};
	judged_entered(world, node, term);
	state.exists = state.previous < node->term && !world_handler_has_sent(world);
	node->private_term = state;
}

void private_term_booted(struct world *world, struct judged *node)
{
	if (!is_still_private(world, node))
		return;
	assert(node->private_term.previous < node->term);
	/* The write may have survived, so the node may also continue in the new term. */
	surviving_note(world, node->id, &(struct held){.what = SAW_TERM_ENTERED, .a = node->term});
	node->term = node->private_term.previous;
	node->entered = node->private_term.previous_entered;
	node->private_term.exists = false;
}
