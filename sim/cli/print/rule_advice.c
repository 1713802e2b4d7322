/* See rule_advice.h. */
#include "sim/cli/print/rule_advice.h"

#include <string.h>

#include "sim/base/text.h"
#include "sim/cli/args/cli.h"
#include "sim/external/external.h"
#include "sim/scenario/scenario.h"

/* The declaration of inapplicable checkers. The last row serves a program without an SDK. */
static const struct syntax {
	const char *sdk;            /* The member `sdk` of a hello reply. */
	const char *before, *after; /* They surround the quoted names. */
} syntaxes[] = {
	{"c", ".inapplicable_checkers = (const char *const[]){", ", NULL},"},
	{"python", "inapplicable_checkers=[", "],"},
	{"go", "InapplicableCheckers: []string{", "},"},
	{"rust", "inapplicable_checkers: &[", "],"},
	{"java", ".inapplicableCheckers(", ")"},
	{"hello", "\"inapplicable_checkers\": [", "],"},
};
enum { SYNTAXES = sizeof(syntaxes) / sizeof(syntaxes[0]) };

static const struct syntax *syntax_of(const struct protocol *protocol)
{
	if (!external_command(protocol))
		return &syntaxes[0];
	for (size_t i = 1; i < SYNTAXES; i++)
		if (strcmp(syntaxes[i].sdk, external_sdk(protocol)) == 0)
			return &syntaxes[i];
	return &syntaxes[SYNTAXES - 1];
}

void rule_advice_print(FILE *out, unsigned checker, const struct protocol *protocol)
{
	const char *const *declared = protocol ? protocol->inapplicable_checkers : NULL;

	assert(checker < JUDGES);
	if (judges[checker].checks != ALGORITHM_RULE)
		return;
	fputs("To turn it off: This invariant is algorithm-specific, and a correct design may "
	      "differ.\n"
	      "  If yours is safe without it, add this to the protocol's declarations:\n",
	      out);
	for (const struct syntax *syntax = syntaxes; syntax < syntaxes + SYNTAXES; syntax++) {
		if (protocol && syntax != syntax_of(protocol))
			continue;
		fprintf(out, "  %-7s %s", syntax->sdk, syntax->before);
		for (const char *const *name = declared; name && *name; name++)
			if (strcmp(*name, judges[checker].name) != 0)
				fprintf(out, "\"%s\", ", *name);
		fprintf(out, "\"%s\"%s\n", judges[checker].name, syntax->after);
	}
}

void rule_advice_offer(struct advice_topic *topic, int status, const char *name)
{
	if (!*name || (topic->name[0] && gravest(topic->status, status) == topic->status))
		return;
	snprintf(topic->name, sizeof(topic->name), "%.*s", FINDING_ID_MAX - 1, name);
	topic->status = status;
}

void rule_advice_print_after(FILE *out, const char *label, const char *name)
{
	fputs(label, out);
	shell_as_called(out, *name == '-' ? "ordeal explain --" : "ordeal explain");
	shell_word(out, name);
	fputc('\n', out);
}

void rule_advice_print_command(FILE *out, const char *name, const struct obligations *obligations)
{
	for (unsigned i = 0; !(name && *name) && obligations && i < obligations->count; i++)
		if (obligation_needs_action(&obligations->list[i]))
			name = obligation_names[obligations->list[i].kind];
	if (!name || !*name)
		return;
	text_label(out, "explain");
	rule_advice_print_after(out, "", name);
}
