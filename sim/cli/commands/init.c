/* `ordeal init DIR`: copies a project from sim/cli/template/ into a directory. */
#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/base/tool.h"
#include "sim/cli/args/shipped.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/project/init_lab.h"
#include "sim/cli/project/init_update.h"
#include "sim/cli/project/init_workflow.h"
#include "sim/cli/project/sdk_checksums.h"
#include "sim/results/io/new_files.h"
#include "sim/scenario/spelling.h"

enum { TEMPLATE_BYTES_MAX = 1 << 20, FILES_MAX = 128, INCLUDE_DEPTH_MAX = 4 };

#define TEMPLATES "sim/cli/template"
#define LINK      "ordeal"
#define SUBFOLDER "simulation"

/* A template is a manifest, whose lines name a file of the project and its source in the data
 * directory. No source is a hidden file, so that packaging and Git treat it like any other data.
 * A line that repeats the previous source names a link to the previous file, in the same folder.
 * "TARGET/ SOURCE/" stands for the files of a folder, and "@ SOURCE" includes another manifest. */
struct project {
	struct project_file {
		const char *target;
		const char *source; /* A path, or NULL for a file that init itself composes. */
	} files[FILES_MAX + 3];     /* With INIT_LAB_FILE, SDK_CHECKSUMS_FILE and LINK. */
	size_t count;
	bool generated;        /* Each source is the text of the file, not a path. */
	struct input manifest; /* Owns the names. */
	char *lab_solution;    /* With --mit-lab: the folder of the solution's Raft. */
};

static char *join_path(const char *directory, const char *name)
{
	const char *slash = directory[strlen(directory) - 1] == '/' ? "" : "/";

	return text_printf("%s%s%s", directory, slash, name);
}

/* Reports every file of the project that exists. */
static bool targets_are_free(const struct project *project, const char *directory)
{
	bool all_free = true;

	for (size_t i = 0; i < project->count; i++) {
		char *path = join_path(directory, project->files[i].target);

		if (new_files_taken(directory, project->files[i].target)) {
			complain_of("%s already exists", path);
			all_free = false;
		}
		free(path);
	}
	return all_free;
}

/* Returns the project's folder, which the caller frees. In a repository, a project avoids the
 * user's files by moving to a subfolder, unless the directory already is a project. */
static char *choose_folder(const struct project *project, const char *directory)
{
	char *root = init_repository_root(directory);
	bool may_move = root && !new_files_taken(directory, "scenario.yaml");

	free(root);
	for (size_t i = 0; i < project->count && may_move; i++)
		if (new_files_taken(directory, project->files[i].target))
			return join_path(directory, SUBFOLDER);
	return copy_text(directory);
}

/* Returns the text of a file in a directory, or NULL after an error. The caller frees it. */
static char *read_source(const char *directory, const char *name)
{
	char *path = join_path(directory, name);
	struct input content;

	if (!input_read(path, TEMPLATE_BYTES_MAX, &content))
		complain_of("cannot read %s: %s", path, content.error);
	free(path);
	return content.text;
}

static bool copy_file(const char *data_dir, const char *name, const char *path,
		      struct new_files *created)
{
	char *text = read_source(data_dir, name);
	bool copied = text && new_files_write(created, path, text, strlen(text));

	free(text);
	return copied;
}

/* Copies a go.mod. If a newer Go is installed, the copy names that language version. */
static bool copy_go_module(const char *data_dir, const char *name, const char *path,
			   struct new_files *created)
{
	static const char directive[] = "\ngo 1.", release[] = "go1.";
	char *version = tool_output(
		(const char *[]){"env", "GOTOOLCHAIN=local", "go", "env", "GOVERSION", NULL});
	const char *installed = version ? strstr(version, release) : NULL;
	const long minor = installed ? strtol(installed + strlen(release), NULL, 10) : 0;
	char *text = read_source(data_dir, name), *rest = NULL;
	const char *line = text ? strstr(text, directive) : NULL;

	if (line && strtol(line + strlen(directive), &rest, 10) < minor) {
		char *newer = text_printf("%.*s%s%ld%s", (int)(line - text), text, directive, minor,
					  rest);

		free(text);
		text = newer;
	}
	const bool copied = text && new_files_write(created, path, text, strlen(text));

	free(text);
	free(version);
	return copied;
}

/* The link lets the project's Makefile find an executable that is not on PATH. The project also
 * works without it, so a file system that has no symbolic links causes only a warning. */
static void link_executable(const char *path, struct new_files *created)
{
	char *executable = realpath("/proc/self/exe", NULL);

	if (!executable || !new_files_link(created, path, executable))
		complain_of("warning: cannot create the link %s (%s); put ordeal on PATH", path,
			    strerror(errno));
	free(executable);
}

/* Returns false if the file is no link, or if the file system needs a copy instead. */
static bool link_to_previous(const struct project *project, size_t index, const char *path,
			     struct new_files *created)
{
	const struct project_file *file = &project->files[index];

	return index > 0 && strcmp(file->source, file[-1].source) == 0 &&
	       new_files_link(created, path, basename(file[-1].target));
}

static bool is_sdk_file(const struct project *project, const struct project_file *file)
{
	if (project->generated)
		return strcmp(file->target, "ordeal.py") == 0;
	return file->source &&
	       strncmp(file->source, INIT_SDK_SOURCES, strlen(INIT_SDK_SOURCES)) == 0;
}

static bool has_sdk(const struct project *project)
{
	for (size_t i = 0; i < project->count; i++)
		if (is_sdk_file(project, &project->files[i]))
			return true;
	return false;
}

/* Lists the SDK files, which are already in `directory`. */
static bool write_checksums(const struct project *project, const char *directory, const char *path,
			    struct new_files *created)
{
	struct text list = {0};
	bool written = true;

	for (size_t i = 0; i < project->count && written; i++) {
		if (!is_sdk_file(project, &project->files[i]))
			continue;
		char *text = read_source(directory, project->files[i].target);

		written = text != NULL;
		if (written)
			sdk_checksums_add(&list, project->files[i].target, text, strlen(text));
		free(text);
	}
	if (written) {
		sdk_checksums_finish(&list);
		written = new_files_write(created, path, list.bytes, list.size);
	}
	free(list.bytes);
	return written;
}

/* Writes the whole project, and returns the path of its workflow, which the caller frees. After an
 * error, it removes the new files and returns NULL. */
static char *write_project(const struct project *project, const char *data_dir,
			   const char *directory, const char *ordeal_source)
{
	struct new_files created = {NULL, 0};
	char *text = read_source(data_dir, TEMPLATES "/ci.yml"), *workflow = NULL;
	char *nightly = text ? read_source(data_dir, TEMPLATES "/nightly.yml") : NULL;
	bool written = nightly != NULL;

	for (size_t i = 0; i < project->count && written; i++) {
		char *path = join_path(directory, project->files[i].target);
		const char *source = project->files[i].source;

		if (source && project->generated)
			written = new_files_write(&created, path, source, strlen(source));
		else if (source && strcmp(project->files[i].target, "go.mod") == 0)
			written = copy_go_module(data_dir, source, path, &created);
		else if (source)
			written = link_to_previous(project, i, path, &created) ||
				  copy_file(data_dir, source, path, &created);
		else if (strcmp(project->files[i].target, INIT_LAB_FILE) == 0)
			written = init_lab_write(project->lab_solution, directory, &created);
		else if (strcmp(project->files[i].target, SDK_CHECKSUMS_FILE) == 0)
			written = write_checksums(project, directory, path, &created);
		else
			link_executable(path, &created);
		free(path);
	}
	if (written)
		workflow = init_workflow_write(text, nightly, directory, ordeal_source, &created);
	new_files_end(&created, workflow != NULL);
	free(nightly);
	free(text);
	return workflow;
}

/* Returns the path of the language's manifest, or NULL after an error. The caller frees it. */
static char *find_manifest(const char *data_dir, const char *language)
{
	char *templates = join_path(data_dir, TEMPLATES), *found = NULL;
	const char *names[FILES_MAX + 1] = {"c"};
	struct dirent **entries = NULL;
	int entry_count = scandir(templates, &entries, NULL, alphasort);
	size_t count = 1;

	if (strcasecmp(language, names[0]) == 0)
		found = join_path(templates, "manifest");
	for (int i = 0; i < entry_count && !found && count < FILES_MAX; i++) {
		char *folder = join_path(templates, entries[i]->d_name);
		char *manifest = join_path(folder, "manifest");

		if (entries[i]->d_name[0] != '.' && access(manifest, F_OK) == 0) {
			names[count++] = entries[i]->d_name;
			if (strcasecmp(language, entries[i]->d_name) == 0)
				found = memory_checked(strdup(manifest));
		}
		free(manifest);
		free(folder);
	}
	if (!found)
		complain_unknown("language", language, names, count);
	while (entry_count > 0)
		free(entries[--entry_count]);
	free(entries);
	free(templates);
	return found;
}

/* Adds a manifest line for each file of a folder, except for hidden files and subfolders. */
static bool expand_folder(const char *data_dir, const char *target, const char *source,
			  struct text *lines)
{
	char *folder = join_path(data_dir, source);
	struct dirent **entries = NULL;
	const int count = scandir(folder, &entries, NULL, alphasort);

	if (count < 0)
		complain_of("cannot read %s: %s", folder, strerror(errno));
	for (int i = 0; i < count; i++) {
		const char *name = entries[i]->d_name;
		char *path = join_path(folder, name);
		struct stat status;

		if (name[0] != '.' && stat(path, &status) == 0 && S_ISREG(status.st_mode))
			text_add(lines, "%s%s %s%s\n", target, name, source, name);
		free(path);
		free(entries[i]);
	}
	free(entries);
	free(folder);
	return count >= 0;
}

/* Adds the lines of a manifest, without comments, and with its folders and inclusions expanded. */
static bool expand_manifest(const char *data_dir, const char *path, unsigned depth,
			    struct text *lines)
{
	struct input manifest;
	bool valid = input_read(path, TEMPLATE_BYTES_MAX, &manifest);

	if (!valid)
		complain_of("cannot read %s: %s", path, manifest.error);
	for (char *rest = manifest.text; valid && rest;) {
		char *source = strsep(&rest, "\n"), *target = strsep(&source, " ");
		const bool includes = strcmp(target, "@") == 0;

		if (target[0] == '#')
			continue;
		if (!source || !source[0] || (includes && depth == INCLUDE_DEPTH_MAX)) {
			text_add(lines, "%s\n", target); /* The caller rejects it. */
		} else if (includes) {
			char *included = join_path(data_dir, source);

			valid = expand_manifest(data_dir, included, depth + 1, lines);
			free(included);
		} else if (source[strlen(source) - 1] == '/') {
			valid = expand_folder(data_dir, target, source, lines);
		} else {
			text_add(lines, "%s %s\n", target, source);
		}
	}
	free(manifest.text);
	return valid;
}

static bool read_manifest(const char *data_dir, const char *path, struct project *project)
{
	struct text lines = {0};
	const bool valid = expand_manifest(data_dir, path, 0, &lines);
	char *rest = NULL;

	text_append(&lines, "", 1);
	project->manifest.text = lines.bytes;
	if (!valid)
		return false;
	for (char *line = strtok_r(project->manifest.text, "\n", &rest); line;
	     line = strtok_r(NULL, "\n", &rest)) {
		char *space = strchr(line, ' ');

		if (!space || project->count == FILES_MAX) {
			complain_of("%s is damaged; accepted: up to %d lines \"TARGET SOURCE\"",
				    path, FILES_MAX);
			return false;
		}
		*space = '\0';
		project->files[project->count++] = (struct project_file){line, space + 1};
	}
	return true;
}

/* Replaces the path of a language's manifest with that of its template for blocking code, or with
 * NULL after an error. */
static void select_blocking(char **manifest)
{
	char *blocking = text_printf("%.*s/blocking/manifest",
				     (int)(strrchr(*manifest, '/') - *manifest), *manifest);

	free(*manifest);
	*manifest = blocking;
	if (access(blocking, F_OK) == 0)
		return;
	complain_of("--blocking needs --language go or --language python; to test blocking code in "
		    "another language, use --server instead");
	free(blocking);
	*manifest = NULL;
}

/* `language` is NULL for the project with an unmodified server. */
static bool read_template(const char *data_dir, const char *language, bool blocking,
			  struct project *project)
{
	char *manifest = language ? find_manifest(data_dir, language)
				  : join_path(data_dir, TEMPLATES "/server/server.manifest");

	if (manifest && blocking)
		select_blocking(&manifest);
	bool valid = manifest && read_manifest(data_dir, manifest, project);

	free(manifest);
	return valid;
}

/* Generates the project of --from. project.sh describes its output. */
static bool generate_copy(const char *data_dir, const char *protocol, const char *language,
			  struct project *project)
{
	char *script = join_path(data_dir, TEMPLATES "/from/project.sh");
	const struct protocol *known = spelling_find_protocol(protocol);
	char *text = tool_output((const char *[]){"/bin/sh", script, data_dir,
						  known ? known->name : protocol, language, NULL});
	char *error = strsep(&text, "\f");

	project->manifest.text = error;
	while (text && project->count < FILES_MAX) {
		char *source = strsep(&text, "\f"), *target = strsep(&source, "\n");

		project->files[project->count++] = (struct project_file){target, source};
	}
	if (error && error[0])
		complain_of("%s", error);
	else if (text || !project->count)
		complain_of("%s failed; it needs awk, grep and sed", script);
	else
		project->generated = true;
	free(script);
	return project->generated;
}

static bool read_lab_template(const char *data_dir, const char *solution, struct project *project)
{
	char *manifest = join_path(data_dir, TEMPLATES "/mitlab/lab.manifest");

	project->lab_solution = init_lab_find(solution);
	bool valid = project->lab_solution && read_manifest(data_dir, manifest, project);

	project->files[project->count++] = (struct project_file){INIT_LAB_FILE, NULL};
	free(manifest);
	return valid;
}

struct settings {
	const char *language, *from, *source, *mit_lab;
	bool server, blocking, update;
};

static void print_next_steps(const struct settings *settings, const char *folder,
			     const char *workflow)
{
	printf("Created a %sproject in %s. To build, run and fuzz it:\n  make -C",
	       settings->server                           ? "server "
	       : strcasecmp(settings->language, "c") == 0 ? "plug-in "
							  : "",
	       folder);
	shell_word(stdout, folder);
	printf(" test\n%s %s\n",
	       settings->source[0] ? "For GitHub Actions, commit it with"
				   : "For GitHub Actions, set ORDEAL_SOURCE in",
	       workflow);
}

static bool create_project(const char *data_dir, const struct settings *settings,
			   const char *directory)
{
	struct project project = {.count = 0};
	bool created = settings->from ? generate_copy(data_dir, settings->from, settings->language,
						      &project)
		       : settings->mit_lab
			       ? read_lab_template(data_dir, settings->mit_lab, &project)
			       : read_template(data_dir, settings->language, settings->blocking,
					       &project);

	if (has_sdk(&project))
		project.files[project.count++] = (struct project_file){SDK_CHECKSUMS_FILE, NULL};
	project.files[project.count++] = (struct project_file){LINK, NULL};
	char *folder = choose_folder(&project, directory), *workflow = NULL;

	if (created && !targets_are_free(&project, folder))
		complain_of("nothing was written: init never overwrites a file; choose another "
			    "directory");
	else if (created)
		workflow = write_project(&project, data_dir, folder, settings->source);
	created = workflow != NULL;
	if (created)
		print_next_steps(settings, folder, workflow);
	free(workflow);
	free(folder);
	free(project.manifest.text);
	free(project.lab_solution);
	return created;
}

static bool update_sdk(const char *data_dir, const char *manifest, const char *folder)
{
	char *path = text_printf("%s/" TEMPLATES "/%s", data_dir, manifest);
	struct text files = {0};

	text_add(&files, "\n");
	const bool updated = expand_manifest(data_dir, path, 0, &files) &&
			     init_update(data_dir, folder, files.bytes);

	free(files.bytes);
	free(path);
	return updated;
}

/* Also redirects an existing LINK, because an older executable may reject the new SDK. */
static int update_project(const char *data_dir, const char *directory)
{
	const char *manifest = init_update_manifest(directory);

	if (!manifest && !new_files_taken(directory, "scenario.yaml"))
		return complain_of("%s is not a project; name the folder that has scenario.yaml",
				   directory);
	if (manifest && !update_sdk(data_dir, manifest, directory))
		return STATUS_UNUSABLE;
	if (!manifest) {
		printf("%s has no copy of an SDK.\n", directory);
		init_update_advise(data_dir);
	}
	char *link = join_path(directory, LINK), first;
	struct new_files created = {NULL, 0};

	if (readlink(link, &first, 1) > 0 && unlink(link) == 0)
		link_executable(link, &created);
	new_files_end(&created, true);
	free(link);
	return STATUS_HELD;
}

static int run_init(int argc, char **argv)
{
	struct settings settings = {.source = ""};
	int at = 0, status = command_read_options(&init_command, argc, argv, &settings, &at);

	if (status != STATUS_GO_ON)
		return status;
	if (argc - at != 1 || !argv[at][0])
		return complain_of("init needs one directory; see: ordeal help init");
	const bool selects_template = settings.language || settings.from || settings.mit_lab ||
				      settings.server || settings.blocking;

	if (settings.update && (selects_template || settings.source[0]))
		return complain_of("--update detects the kind of project; omit the other options");
	if (settings.server && settings.language)
		return complain_of("--server and --language exclude each other: a server can be in "
				   "any language");
	if (settings.blocking && (settings.server || settings.from))
		return complain_of("--blocking excludes --server and --from");
	if (!settings.server && !settings.language)
		settings.language = settings.mit_lab ? "go" : "c";
	if (settings.mit_lab &&
	    (settings.server || settings.from || strcasecmp(settings.language, "go") != 0))
		return complain_of("--mit-lab creates a project in Go; omit --server, --from and "
				   "--language");
	if (settings.from && settings.server)
		return complain_of("--from and --server exclude each other");
	const char *directory = argv[at], *data_dir = shipped_require_data_dir();

	if (data_dir && settings.update)
		return update_project(data_dir, directory);
	if (!data_dir || !create_project(data_dir, &settings, directory))
		return STATUS_UNUSABLE;
	return STATUS_HELD;
}

static const char *const examples[] = {
	"ordeal init my-protocol && make -C my-protocol test",
	"create a project, then build, run and fuzz its protocol",
	"ordeal init my-protocol --language python",
	"create a project whose nodes are written in Python",
	"ordeal init my-2pc --from 2pc --language python",
	"start from a textbook two-phase commit",
	"ordeal init my-server --server",
	"create a project that tests an unmodified server",
	NULL,
};
static const struct flag flags[] = {
	{"language", "c|python|go|rust|java", "the project's language (default: c)",
	 PARSE_TEXT(language)},
	{"blocking", NULL, "with go or python: write the nodes with goroutines or asyncio",
	 .at = offsetof(struct settings, blocking)},
	{"server", NULL, "create a scenario for an unmodified server, with a small example server",
	 .at = offsetof(struct settings, server)},
	{"from", "PROTOCOL",
	 "copy a built-in protocol, such as raft, without its planted bugs; with `--language "
	 "python`, "
	 "create a textbook raft, paxos or 2pc",
	 PARSE_TEXT(from)},
	{"mit-lab", "SRC",
	 "test the solution of MIT's Raft and key-value labs in the folder SRC, without changing "
	 "it",
	 PARSE_TEXT(mit_lab)},
	{"source", "URL",
	 "where the workflow gets Ordeal: a Git URL, or an archive from `make dist`, as a URL or a "
	 "path from the repository's root",
	 PARSE_TEXT(source)},
	{"update", NULL,
	 "replace an existing project's SDK and its link `ordeal`; edited SDK files are saved in "
	 "`DIR/sdk-edits-N`",
	 .at = offsetof(struct settings, update)},
	{.name = NULL},
};
static const struct command_status statuses[] = {
	{STATUS_HELD, "the project was created or updated"},
	{STATUS_UNUSABLE, "the arguments are invalid, one of the files exists, or a file cannot be "
			  "read or written"},
	{0, NULL},
};
const struct command init_command = {
	.name = "init",
	.usage = "init DIR [--language NAME] [--blocking | --from PROTOCOL | --server | --mit-lab "
		 "SRC]",
	.summary = "create a project with an example protocol",
	.what = "Creates a working project in DIR: a small primary-backup protocol with a custom "
		"invariant and planted bugs, a scenario, a Makefile, a README, a `.gitignore` and "
		"a GitHub Actions "
		"workflow. In C, the protocol is a plug-in. In another language, it is an external "
		"program, and the project includes that language's SDK. `make test` runs the "
		"scenario and fuzzes the protocol. The link `DIR/ordeal` points to this "
		"executable, "
		"so it need not be on PATH.\n\n"
		"DIR is created if it does not exist, and no file is overwritten. In a Git "
		"repository, the workflow goes to the root, and the project goes to `DIR/" SUBFOLDER
		"` if DIR has one of its files, such as a README. Any other conflict is an error, "
		"and nothing is written.",
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_init,
};
