/* See nodes.h. */
#include "sim/world/versions/nodes.h"

#include "sim/world/guard/zones.h"
#include "sim/world/network/internal.h"
#include "sim/world/trace/decode.h"

/* The inputs that the base gets in place of the new version's. */
struct base_inputs {
	uint64_t bugs[BUG_WORDS];
	const struct telling *tells;
	void *options;
};

static struct base_inputs *make_inputs(struct world *world, const struct process *process)
{
	const struct versions *versions = versions_of(process);
	struct base_inputs *inputs = world_take(world, sizeof(*inputs));
	/* The app belongs to the new version, and may read its options on any node. */
	const size_t size = versions->code[VERSION_NEW]->options_size +
			    versions->code[VERSION_OLD]->options_size;

	for (unsigned bug = 0; bug < BUGS_MAX; bug++) {
		const unsigned own = versions->base_row[LIST_BUGS][bug];

		if (own != NO_ROW && world->groups[process->group].bugs[bug / 64] >> bug % 64 & 1)
			inputs->bugs[own / 64] |= UINT64_C(1) << own % 64;
	}
	inputs->tells = world_tellings(world, &versions->table[VERSION_OLD]);
	inputs->options = world_take(world, size + 1);
	versions_base_options(versions, world_node_options(world, process->id), inputs->options);
	return inputs;
}

void versions_prepare_boot(struct world *world, struct process *process)
{
	const struct group_setup *setup = &world->setup->groups[process->group];
	const struct group *group = &world->groups[process->group];
	const bool is_base = setup->keeps_version ? setup->starts_on_base : !process->upgraded;

	assert(setup->versions);
	if (is_base && !process->base_inputs)
		process->base_inputs = make_inputs(world, process);
	process->version = is_base ? VERSION_OLD : VERSION_NEW;
	process->code = setup->versions->code[process->version];
	process->protocol = &setup->versions->table[process->version];
	process->env.bugs = is_base ? process->base_inputs->bugs : group->bugs;
	process->tells = is_base ? process->base_inputs->tells : group->tells;
	process->options = is_base ? process->base_inputs->options
				   : world_node_options(world, process->id);
	world->versions.booted[process->version] |= UINT64_C(1) << process->id;
	world->versions.on_base &= ~(UINT64_C(1) << process->id);
	world->versions.on_base |= (uint64_t)is_base << process->id;
	if (world->setup->closely)
		zones_lend_inputs(world);
}

bool versions_understands(const struct process *process, const struct env_message *message)
{
	const struct protocol *table = process->protocol;

	if (message->kind == MESSAGE_PROTOCOL)
		return table->messages[message->type].handle != NULL;
	if (message->kind == MESSAGE_BROKEN)
		return table->disconnected != NULL;
	if (message->kind != MESSAGE_REQUEST && message->kind != MESSAGE_PROPOSAL)
		return true;
	switch (((const struct request_body *)message->body)->kind) {
	case REQUEST_VOTERS: return table->changes_voters;
	case REQUEST_TRANSFER: return table->transfers_leadership;
	case REQUEST_JOIN:
	case REQUEST_LEAVE: return table->changes_groups;
	default: return true;
	}
}

struct env_message *versions_message_for(struct world *world, struct env_message *message,
					 enum code_version version)
{
	const struct versions *versions = world->setup->groups[message->group].versions;

	if (message->kind != MESSAGE_PROTOCOL || message->from_base == (version == VERSION_OLD) ||
	    !(versions->recoded_messages >> message->type & 1))
		return message;
	const struct message_type *from = versions_message_type(world, message);
	const struct message_type *to = &versions->table[version].messages[message->type];
	const size_t count = to->element ? decode_element_count(from, message) : 0;
	struct env_message *copy = message_new(world, MESSAGE_PROTOCOL, message->from, message->to,
					       to->size + count * to->element);

	copy->group = message->group;
	copy->type = message->type;
	copy->count = count < UINT16_MAX ? (uint16_t)count : UINT16_MAX;
	copy->from_base = version == VERSION_OLD;
	copy->sent = message->sent;
	copy->at = message->at;
	versions_recode(from, message->body, to, copy->body, count);
	for (uint32_t i = 0; i < message->record_count; i++) {
		struct log_record *record = world_record(world, message_records(world, message)[i]);

		record->holders++;
		message_attach(world, copy, record);
	}
	return copy;
}

uint64_t versions_inspect_base(struct process *process, const struct inspector *inspector)
{
	const unsigned row = versions_own_row(
		process, LIST_INSPECTORS, (unsigned)(inspector - process->protocol->inspectors));

	assert(process->version == VERSION_OLD);
	if (row == NO_ROW)
		return 0;
	const struct inspector *own = &process->code->inspectors[row];
	const uint64_t value = own->get(&process->env, process->state);
	uint64_t named = 0;

	while (own->values && own->values[named] && named < value)
		named++;
	for (uint64_t i = 0;
	     own->values && own->values[named] && inspector->values && inspector->values[i]; i++)
		if (!strcmp(inspector->values[i], own->values[named]))
			return i;
	return value;
}
