/* Gives each fault kind, scenario key and protocol option to each command as an option. */
#include "tests/tests.h"

#include "protocols/registry.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/short_options.h"
#include "sim/cli/commands/commands.h"
#include "sim/scenario/schema.h"
#include "sim/world/core/pcg.h"
#include "tests/cli/shell.h"
#include "tests/samples.h"

struct candidate {
	const char *protocol; /* The operand of a command that takes scenarios. */
	const char *name;
	const char *suitable; /* A value that a scenario would accept for the name. */
	unsigned one_in;      /* The sampling rate. */
};

/* These options keep a command short if it accepts the name. */
static const char *const limits[][2] = {{"jobs", "1"},   {"runs", "1"},    {"no-plots", ""},
					{"states", "9"}, {"streams", "1"}, {"budget", "1,1"}};

static bool has_option(const struct command *command, const char *name)
{
	for (const struct flag *flag = command->flags; flag->name; flag++)
		if (!strcmp(flag->name, name))
			return true;
	return false;
}

static void add_command(struct text *line, const struct command *command, const char *protocol)
{
	text_add(line, "DISPLAY= WAYLAND_DISPLAY= $ORDEAL %s %s", command->name,
		 has_option(command, "set") ? protocol : "operand");
	for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++)
		if (has_option(command, limits[i][0]))
			text_add(line, " --%s %s", limits[i][0], limits[i][1]);
}

/* A command refuses a name that is not its option, and gives any verdict for the others. */
static void try_option(const struct command *command, const char *protocol, const char *name,
		       const char *value)
{
	struct text line = {0};

	add_command(&line, command, protocol);
	text_add(&line, " --%s", name);
	if (value)
		text_add(&line, " '%s'", value);
	const int status = shell(line.bytes);
	const bool is_expected = has_option(command, name) ||
						 (has_option(command, SHORT_FLAG_OPEN) &&
						  short_option_is_known(name))
					 ? status >= STATUS_HELD && status <= STATUS_INCONCLUSIVE
					 : status == STATUS_UNUSABLE && *shell_err();

	if (!is_expected)
		fprintf(stderr, "status %d: %s\n%s", status, line.bytes, shell_err());
	CU_ASSERT(is_expected);
	free(line.bytes);
}

static void try_name(const struct candidate *candidate, struct pcg32 *random)
{
	const char *const values[] = {candidate->suitable, "xyzzy", NULL};
	char *name = copy_text(candidate->name);

	for (char *at = name; (at = strchr(at, '_'));)
		*at = '-';
	for (size_t i = 0; commands[i]; i++)
		for (size_t k = 0; k < sizeof(values) / sizeof(values[0]); k++)
			if (pcg32_below(random, candidate->one_in) == 0)
				try_option(commands[i], candidate->protocol, name, values[k]);
	free(name);
}

static const char *suitable_value(const struct key *key)
{
	const char *choices[CHOICES_MAX];

	if (key->fallback && *key->fallback && !key_derived(key))
		return key->fallback;
	switch (key->type) {
	case TYPE_CHOICE:
	case TYPE_JUDGE: return value_choices(key, choices, CHOICES_MAX) ? choices[0] : "none";
	case TYPE_DURATION:
	case TYPE_DISTRIBUTION: return "100ms";
	case TYPE_RANGE: return "100ms..200ms";
	case TYPE_PROBABILITY:
	case TYPE_OPTIONAL_PROBABILITY:
	case TYPE_PERCENT: return "10%";
	case TYPE_RATE:
	case TYPE_POINT_RATE: return "10/s";
	case TYPE_BYTES: return "1KB";
	case TYPE_FACTOR: return "2x";
	case TYPE_FLAG:
	case TYPE_EXEC: return "true";
	case TYPE_ENDPOINT:
	case TYPE_TARGET: return "n1";
	case TYPE_PROTOCOL: return "raft";
	case TYPE_APP: return "kv";
	case TYPE_SECTION: return "{}";
	case TYPE_FAULTS:
	case TYPE_NEMESES:
	case TYPE_KINDS: return "crash";
	default: return "3";
	}
}

static struct pcg32 begin_sample(unsigned number)
{
	shell_begin();
	return pcg32_seeded(samples_seed(number), 0);
}

static void fault_kinds_are_no_internal_error(void)
{
	struct pcg32 random = begin_sample(1);
	const unsigned one_in = samples_one_in(60, 30);

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		try_name(&(struct candidate){"raft", fault_kinds[kind].name, "leader", one_in},
			 &random);
	shell_end();
}

static void scenario_keys_are_no_internal_error(void)
{
	struct pcg32 random = begin_sample(2);
	const unsigned one_in = samples_one_in(600, 250);

	for (const struct key *key = schema; key->name; key++)
		try_name(&(struct candidate){"raft", key->name, suitable_value(key), one_in},
			 &random);
	shell_end();
}

static void protocol_options_are_no_internal_error(void)
{
	struct pcg32 random = begin_sample(3);
	const unsigned one_in = samples_one_in(600, 250);

	for (unsigned i = 0; protocols[i]; i++)
		for (const struct option *option = protocols[i]->options; option && option->name;
		     option++) {
			const struct key key = key_of_option(option);

			try_name(&(struct candidate){protocols[i]->name, key.name,
						     suitable_value(&key), one_in},
				 &random);
		}
	shell_end();
}

CU_TestInfo names_as_options_tests[] = {
	{"a fault kind as an option is no internal error", fault_kinds_are_no_internal_error},
	{"a scenario key as an option is no internal error", scenario_keys_are_no_internal_error},
	{"a protocol option as an option is no internal error",
	 protocol_options_are_no_internal_error},
	CU_TEST_INFO_NULL};
