/* See cpu_quota.h. The file formats are described in cgroups(7) and proc(5). */
#include "sim/search/workers/cpu_quota.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A process's position in one cgroup hierarchy. */
struct cgroup {
	bool v2;
	const char *path;
};

static unsigned smaller(unsigned a, unsigned b)
{
	return a < b ? a : b;
}

static FILE *open_in(const char *directory, const char *name)
{
	char path[PATH_MAX];

	if (snprintf(path, sizeof(path), "%s/%s", directory, name) >= PATH_MAX)
		return NULL;
	return fopen(path, "re");
}

/* Returns the number at `index` on the file's first line, or 0 if there is none. */
static long long read_number(const char *directory, const char *name, unsigned index)
{
	FILE *file = open_in(directory, name);
	char line[64];
	long long number = 0;

	if (!file)
		return 0;
	char *next = fgets(line, sizeof(line), file);

	for (unsigned i = 0; next && i <= index; i++)
		number = strtoll(next, &next, 10);
	fclose(file);
	return number;
}

/* An unlimited cgroup has the quota "max" in v2 and -1 in v1. */
static unsigned directory_quota(const char *directory, bool v2)
{
	long long quota_us = read_number(directory, v2 ? "cpu.max" : "cpu.cfs_quota_us", 0);
	long long period_us = v2 ? read_number(directory, "cpu.max", 1)
				 : read_number(directory, "cpu.cfs_period_us", 0);

	if (quota_us <= 0 || period_us <= 0 || quota_us / period_us >= UINT_MAX)
		return UINT_MAX;
	return (unsigned)((quota_us - 1) / period_us + 1);
}

/* Walks from the cgroup up to `mount_point`, where the hierarchy's directory `root` is mounted. */
static unsigned ancestors_quota(const struct cgroup *cgroup, const char *root,
				const char *mount_point)
{
	size_t root_length = strcmp(root, "/") == 0 ? 0 : strlen(root);
	unsigned quota = UINT_MAX;
	char directory[PATH_MAX];

	if (strncmp(cgroup->path, root, root_length) != 0)
		return UINT_MAX;
	const char *relative = cgroup->path + root_length;

	if ((*relative && *relative != '/') ||
	    snprintf(directory, sizeof(directory), "%s%s/", mount_point, relative) >= PATH_MAX)
		return UINT_MAX;
	for (char *slash; (slash = strrchr(directory + strlen(mount_point), '/'));) {
		*slash = '\0';
		quota = smaller(quota, directory_quota(directory, cgroup->v2));
	}
	return quota;
}

/* Tests whether a comma-separated list contains "cpu". Overwrites the commas. */
static bool has_cpu_controller(char *list)
{
	while (list)
		if (strcmp(strsep(&list, ",\n"), "cpu") == 0)
			return true;
	return false;
}

/* Decodes in place the octal escapes that mountinfo uses for spaces and backslashes. */
static const char *unescape(char *path)
{
	for (char *at = path; (at = strchr(at, '\\')); at++)
		if (strspn(at + 1, "01234567") >= 3) {
			*at = (char)((at[1] - '0') * 64 + (at[2] - '0') * 8 + (at[3] - '0'));
			memmove(at + 1, at + 4, strlen(at + 4) + 1);
		}
	return path;
}

/* `line` has the form "ID PARENT DEVICE ROOT MOUNT_POINT OPTIONS... - TYPE SOURCE OPTIONS". */
static unsigned mount_quota(const struct cgroup *cgroup, char *line)
{
	enum { ROOT = 3, MOUNT_POINT, FIELDS };
	char *type = strstr(line, cgroup->v2 ? " - cgroup2 " : " - cgroup ");
	char *fields[FIELDS];

	if (!type || (!cgroup->v2 && !has_cpu_controller(strrchr(type, ' ') + 1)))
		return UINT_MAX;
	for (unsigned i = 0; i < FIELDS; i++)
		if (!(fields[i] = strsep(&line, " ")))
			return UINT_MAX;
	return ancestors_quota(cgroup, unescape(fields[ROOT]), unescape(fields[MOUNT_POINT]));
}

static unsigned hierarchy_quota(const char *process_directory, const struct cgroup *cgroup)
{
	FILE *mounts = open_in(process_directory, "mountinfo");
	unsigned quota = UINT_MAX;
	char *line = NULL;
	size_t capacity = 0;

	if (!mounts)
		return UINT_MAX;
	while (getline(&line, &capacity, mounts) > 0)
		quota = smaller(quota, mount_quota(cgroup, line));
	free(line);
	fclose(mounts);
	return quota;
}

unsigned cpu_quota(const char *process_directory)
{
	FILE *cgroups = open_in(process_directory, "cgroup");
	unsigned quota = UINT_MAX;
	char *line = NULL;
	size_t capacity = 0;

	if (!cgroups)
		return UINT_MAX;
	/* Each line is "ID:CONTROLLERS:PATH". The v2 hierarchy lists no controllers. */
	while (getline(&line, &capacity, cgroups) > 0) {
		char *rest = line;

		strsep(&rest, ":");
		char *controllers = strsep(&rest, ":");

		if (!rest)
			continue;
		struct cgroup cgroup = {.v2 = !controllers[0], .path = strsep(&rest, "\n")};

		if (cgroup.v2 || has_cpu_controller(controllers))
			quota = smaller(quota, hierarchy_quota(process_directory, &cgroup));
	}
	free(line);
	fclose(cgroups);
	return quota;
}
