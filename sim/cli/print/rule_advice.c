/* See rule_advice.h. */
#include "sim/cli/print/rule_advice.h"

#include <string.h>

#include "sim/cli/args/cli.h"
#include "sim/external/external.h"
#include "sim/scenario/scenario.h"

struct syntax {
	const char *sdk;            /* The member `sdk` of a hello reply. */
	const char *place;          /* Where the declaration belongs. */
	const char *before, *after; /* They surround the quoted names. */
};

static struct syntax syntax_of(const struct protocol *protocol)
{
	static const struct syntax sdks[] = {
		{"python", "Protocol(...)", "inapplicable_checkers=[", "],"},
		{"go", "ordeal.Protocol", "InapplicableCheckers: []string{", "},"},
		{"rust", "Protocol", "inapplicable_checkers: &[", "],"},
	};

	if (!external_command(protocol))
		return (struct syntax){NULL, "struct protocol",
				       ".inapplicable_checkers = (const char *const[]){",
				       ", NULL},"};
	for (size_t i = 0; i < sizeof(sdks) / sizeof(sdks[0]); i++)
		if (strcmp(sdks[i].sdk, external_sdk(protocol)) == 0)
			return sdks[i];
	return (struct syntax){NULL, "hello reply", "\"inapplicable_checkers\": [", "],"};
}

bool rule_advice_print(FILE *out, unsigned indent, const struct scenario *scenario,
		       const struct finding_key *finding)
{
	unsigned checker = judge_named(finding->checker, strlen(finding->checker));
	const struct protocol *protocol = NULL;

	for (unsigned i = 0; i < scenario->group_count; i++)
		if (strcmp(scenario->groups[i].protocol->name, finding->protocol) == 0)
			protocol = scenario->groups[i].protocol;
	if (!protocol || checker == JUDGES || judges[checker].checks != ALGORITHM_RULE)
		return false;
	struct syntax syntax = syntax_of(protocol);

	fprintf(out, "%*snote: %s is a rule of one algorithm, and a correct design may differ.\n",
		(int)indent, "", finding->checker);
	fprintf(out, "%*s  If yours is safe without the rule, put this line in its %s:\n",
		(int)indent, "", syntax.place);
	fprintf(out, "%*s  %s", (int)indent, "", syntax.before);
	for (const char *const *name = protocol->inapplicable_checkers; name && *name; name++)
		if (strcmp(*name, finding->checker) != 0)
			fprintf(out, "\"%s\", ", *name);
	fprintf(out, "\"%s\"%s\n", finding->checker, syntax.after);
	return true;
}

void rule_advice_offer(struct advice_topic *topic, int status, const char *name)
{
	if (!*name || (topic->name[0] && gravest(topic->status, status) == topic->status))
		return;
	snprintf(topic->name, sizeof(topic->name), "%.*s", FINDING_ID_MAX - 1, name);
	topic->status = status;
}

void rule_advice_print_command(FILE *out, const char *label, const char *name,
			       const struct obligations *obligations)
{
	for (unsigned i = 0; !(name && *name) && obligations && i < obligations->count; i++)
		if (obligation_needs_action(&obligations->list[i]))
			name = obligation_rows[obligations->list[i].kind].condition;
	if (!name || !*name)
		return;
	fputs(label, out);
	shell_as_called(out, *name == '-' ? "ordeal explain --" : "ordeal explain");
	shell_word(out, name);
	fputc('\n', out);
}
