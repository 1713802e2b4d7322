/* See finding.h. */
#define XXH_INLINE_ALL
#include <xxhash.h> /* Must come first: it uses names that sim/gnu.h defines as macros. */

#include "sim/run/verdict/finding.h"

#include <inttypes.h>
#include <string.h>

#include "sim/base/cut.h"
#include "sim/check/rules.h"
#include "sim/world/guard/crash.h"

#define BASE_SUFFIX ".base"

enum { PLAIN_SUBJECT_MAX = 24 };

static size_t name_length(const char *text)
{
	return strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.+-");
}

static void copy_name(char name[FINDING_NAME_MAX], const char *text)
{
	snprintf(name, FINDING_NAME_MAX, "%.*s", FINDING_NAME_MAX - 1, text);
	while (*(name += name_length(name)))
		*name = '_';
}

uint32_t finding_hash(const char *text)
{
	return (uint32_t)XXH3_64bits(text, strlen(text));
}

void finding_key_set(struct finding_key *key, const char *protocol, const char *checker,
		     const char *rule, const char *subject)
{
	char suffix[PLAIN_SUBJECT_MAX + 2] = "", tags[2 * CRASH_TAG_LENGTH + 1] = "";

	memset(key, 0, sizeof(*key));
	copy_name(key->protocol, protocol);
	copy_name(key->checker, checker);
	copy_name(key->rule, rule);
	snprintf(key->subject, SUBJECT_MAX, "%.*s", SUBJECT_MAX - 1, subject);
	for (size_t used = 0; used + 1 < sizeof(tags); used += CRASH_TAG_LENGTH) {
		char *mark = strchr(key->subject, CRASH_TAG_MARK);

		if (!mark || strlen(mark) < CRASH_TAG_LENGTH)
			break;
		memcpy(tags + used, mark, CRASH_TAG_LENGTH);
		tags[used] = '.';
		memmove(mark, mark + CRASH_TAG_LENGTH, strlen(mark + CRASH_TAG_LENGTH) + 1);
	}
	size_t length = name_length(key->subject);
	const char *cause = strchr(key->subject, CRASH_CAUSE_SEPARATOR);

	if (cause)
		snprintf(suffix, sizeof(suffix), "/%08" PRIx32 ".%08" PRIx32,
			 (uint32_t)XXH3_64bits(key->subject, (size_t)(cause - key->subject)),
			 finding_hash(cause + 1));
	else if (key->subject[length] || length > PLAIN_SUBJECT_MAX)
		snprintf(suffix, sizeof(suffix), "/%08" PRIx32, finding_hash(key->subject));
	else if (length)
		snprintf(suffix, sizeof(suffix), "/%.*s", PLAIN_SUBJECT_MAX, key->subject);
	snprintf(key->id, FINDING_ID_MAX, "%s/%s/%s%s%s", key->protocol, key->checker, key->rule,
		 suffix, tags);
}

bool finding_key_parse(struct finding_key *key, const char *id)
{
	char copy[FINDING_ID_MAX], *rest = copy;

	snprintf(copy, sizeof(copy), "%s", id);
	const char *protocol = strsep(&rest, "/");
	const char *checker = strsep(&rest, "/");
	const char *rule = strsep(&rest, "/");

	if (!rule || !*protocol || !*checker || !*rule)
		return false;
	finding_key_set(key, protocol, checker, rule, rest ? rest : "");
	return strcmp(key->id, id) == 0;
}

bool finding_matches(const struct finding_key *stored, const struct finding_key *key)
{
	size_t length = strlen(stored->id);

	if (strncmp(stored->id, key->id, length) != 0)
		return false;
	return !key->id[length] || (key->id[length] == '.' && stored->subject[0] &&
				    strcmp(key->checker, judges[JUDGE_PROTOCOL_CRASHED].name) == 0);
}

bool finding_is_of_base(const char *id)
{
	const char *end = strchr(id, '/'), *suffix = strstr(id, BASE_SUFFIX "/");

	return suffix && suffix + strlen(BASE_SUFFIX) == end;
}

void finding_attribute_to_base(struct finding_key *key)
{
	const struct finding_key own = *key;

	if (finding_is_of_base(own.id))
		return;
	cut_format(key->protocol, sizeof(key->protocol), "%s" BASE_SUFFIX, own.protocol);
	cut_format(key->id, sizeof(key->id), "%s%s", key->protocol, own.id + strcspn(own.id, "/"));
}

bool finding_is_worse(const struct finding_key *key, enum restart_outcome other)
{
	return key->restart > RESTART_WORKS && key->restart > other;
}

/* A plug-in may have overwritten the violation, so the value indexes no table. */
const char *finding_restart_name(const struct finding_key *key)
{
	if (key->restart == RESTART_WORKS)
		return "works";
	if (key->restart == RESTART_NOT_READY)
		return "not-ready";
	return key->restart == RESTART_FAILS ? "fails" : NULL;
}

/* NO_PROCESS selects the group that clients talk to. */
static const char *protocol_name(const struct scenario *scenario, unsigned process)
{
	unsigned group = 0;

	while (group < scenario->group_count && process >= scenario->groups[group].nodes)
		process -= scenario->groups[group++].nodes;
	if (group == scenario->group_count)
		group = scenario->workload.group;
	return scenario->groups[group].protocol->name;
}

void finding_of_violation(const struct scenario *scenario, const struct violation *violation,
			  struct finding_key *key)
{
	unsigned process = violation->fact_count ? violation->fact[0].fact.process
						 : violation->process;

	finding_key_set(key, protocol_name(scenario, process), judges[violation->judge].name,
			rule_table[violation->rule_id].id, violation->subject);
	key->restart = violation->restart;
	key->never_started = violation->never_started;
}

void finding_of_run(const struct scenario *scenario, const struct run_result *result,
		    struct finding_key *key)
{
	if (result->check.violated)
		finding_of_violation(scenario, &result->check.first, key);
	else if (result->verdict == UNKNOWN)
		finding_key_set(key, protocol_name(scenario, NO_PROCESS), FINDING_INCONCLUSIVE,
				result->reason_id, "");
	else
		memset(key, 0, sizeof(*key));
}
