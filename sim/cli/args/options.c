/*
 * Reads a command line by the command's table of options, with getopt_long.
 *
 * This file sees nothing of the simulator: getopt.h and the contract both have a `struct option`.
 */
#include <assert.h>
#include <ctype.h>
#include <getopt.h>
#include <string.h>

#include "sim/cli/args/cli.h"

enum { FLAGS_MAX = 64, FLAG_BASE = 256 };

/* Stores the value of a flag that has no parser. */
static bool keep(const struct flag *flag, void *target, const char *value,
		 char complaint[COMPLAINT_MAX])
{
	if (!flag->argument)
		return *(bool *)target = true;
	if (value[0])
		*(const char **)target = value;
	else
		snprintf(complaint, COMPLAINT_MAX, "the path must not be empty");
	return value[0];
}

static int take(const struct command *command, const struct flag *flag, void *settings,
		const char *value)
{
	char complaint[COMPLAINT_MAX] = "";
	void *target = settings ? (char *)settings + flag->at : NULL;

	if (flag->parse ? flag->parse(target, value, complaint)
			: keep(flag, target, value, complaint))
		return STATUS_GO_ON;
	complain_of("--%s %s: %s", flag->name, value ? value : "", complaint);
	fprintf(stderr, "  see: ordeal help %s\n", command->name);
	return STATUS_UNUSABLE;
}

/* Returns true if getopt took the next word as a value, although that word is an option. */
static bool took_option_as_value(char **argv)
{
	return optarg && optarg == argv[optind - 1] &&
	       (!strncmp(optarg, "--", 2) || !strcmp(optarg, "-h"));
}

static int complain_missing_value(const struct command *command, const struct flag *flag)
{
	complain_of(
		"--%s needs a value, but the next word is the option %s; to use that word as the "
		"value, write --%s=%s",
		flag->name, optarg, flag->name, optarg);
	fprintf(stderr, "  see: ordeal help %s\n", command->name);
	return STATUS_UNUSABLE;
}

static int refused(const struct command *command, int what, char **argv)
{
	if (what == ':')
		return complain_of("%s needs a value; see: ordeal help %s", argv[optind - 1],
				   command->name);
	if (optopt >= FLAG_BASE)
		return complain_of("--%s takes no value", command->flags[optopt - FLAG_BASE].name);
	if (optopt)
		return complain_of(
			"%s has no option -%c; options start with two dashes; see: ordeal help %s",
			command->name, isgraph((unsigned char)optopt) ? optopt : '?',
			command->name);
	return complain_of("%s has no option %.*s; see: ordeal help %s", command->name,
			   (int)strcspn(argv[optind - 1], "="), argv[optind - 1], command->name);
}

static bool is_written_in_full(const char *name, int argc, char **argv)
{
	const size_t length = strlen(name);

	for (int i = 1; i < argc; i++)
		if (!strncmp(argv[i], "--", 2) && !strncmp(argv[i] + 2, name, length) &&
		    strchr("=", argv[i][2 + length]))
			return true;
	return false;
}

int options_read(const struct command *command, int argc, char **argv, void *settings,
		 int *operands)
{
	struct option table[FLAGS_MAX + 2] = {{0}};
	size_t count = 0;

	for (const struct flag *flag = command->flags; flag->name; flag++) {
		assert(count < FLAGS_MAX);
		if (!(flag->in_full || flag->exact) || is_written_in_full(flag->name, argc, argv))
			table[count++] = (struct option){
				flag->name, flag->argument ? required_argument : no_argument, NULL,
				FLAG_BASE + (int)(flag - command->flags)};
	}
	table[count] = (struct option){"help", no_argument, NULL, 'h'};
	opterr = 0;
	optind = 1;
	for (;;) {
		int what = getopt_long(argc, argv, ":h", table, NULL);
		int status = STATUS_GO_ON;

		if (what == -1)
			break;
		if (what == 'h') {
			status = OPTIONS_HELP_REQUESTED;
		} else if (what == '?' || what == ':') {
			status = refused(command, what, argv);
		} else if (took_option_as_value(argv)) {
			status = complain_missing_value(command, &command->flags[what - FLAG_BASE]);
		} else {
			status = take(command, &command->flags[what - FLAG_BASE], settings, optarg);
		}
		if (status != STATUS_GO_ON)
			return status;
	}
	*operands = optind;
	return STATUS_GO_ON;
}
