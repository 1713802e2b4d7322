#include "sim/supervisor/files/layout.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "sim/supervisor/files/host_files.h"
#include "sim/supervisor/files/open_file.h"
#include "sim/supervisor/files/path.h"
#include "sim/supervisor/files/proc.h"
#include "sim/supervisor/host/library_cache.h"
#include "sim/supervisor/net/net.h"

#define COUNT(array) (sizeof(array) / sizeof(*(array)))

static const struct mount {
	const char *path;
	enum volume volume;
	mode_t permissions;
} mounts[] = {{FILES_HOME, VOLUME_DISK, 0700},    {"/tmp", VOLUME_DISK, 01777},
	      {"/var/tmp", VOLUME_DISK, 01777},   {"/proc", VOLUME_PROC, 0555},
	      {"/sys", VOLUME_SYS, 0555},         {"/dev", VOLUME_DEV, 0755},
	      {"/dev/shm", VOLUME_MEMORY, 01777}, {"/run", VOLUME_MEMORY, 0755},
	      {"/run/lock", VOLUME_MEMORY, 01777}};

struct fixed_file {
	const char *path, *text;
};

static const struct fixed_file links[] = {
	{"/dev/fd", "/proc/self/fd"},       {"/dev/stdin", "/proc/self/fd/0"},
	{"/dev/stdout", "/proc/self/fd/1"}, {"/dev/stderr", "/proc/self/fd/2"},
	{"/etc/mtab", "/proc/self/mounts"}, {"/etc/localtime", "/usr/share/zoneinfo/Etc/UTC"},
	{"/proc/mounts", "self/mounts"},    {"/var/run", "/run"},
	{"/var/lock", "/run/lock"}};

static_assert(KERNEL_USER_ID == 1000, "/etc/passwd and /etc/group name this ID");

static const struct fixed_file texts[] = {
	{"/etc/passwd",
	 "root:x:0:0:root:/root:/bin/sh\nordeal:x:1000:1000::" FILES_HOME ":/bin/sh\n"
	 "nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n"},
	{"/etc/group", "root:x:0:\nordeal:x:1000:\nnogroup:x:65534:\n"},
	{"/etc/timezone", "Etc/UTC\n"},
	{"/etc/ld.so.preload", ""},
	{"/proc/cpuinfo",
	 "processor\t: 0\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\n"
	 "model name\t: Simulated CPU\ncpu MHz\t\t: 1000.000\nphysical id\t: 0\n"
	 "siblings\t: 1\ncore id\t\t: 0\ncpu cores\t: 1\n"
	 "flags\t\t: fpu tsc cx8 cmov mmx fxsr sse sse2 lm\n\n"},
	{"/proc/filesystems", "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\nnodev\tdevtmpfs\n\text4\n"},
	{"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
	{"/proc/version", "Linux version 6.1.0 (ordeal) #1 SMP\n"},
	{"/proc/sys/fs/file-max", "1048576\n"},
	{"/proc/sys/kernel/ngroups_max", "65536\n"},
	{"/proc/sys/kernel/osrelease", "6.1.0\n"},
	{"/proc/sys/kernel/ostype", "Linux\n"},
	{"/proc/sys/kernel/pid_max", "4194304\n"},
	{"/proc/sys/kernel/threads-max", "32768\n"},
	{"/proc/sys/net/core/somaxconn", "4096\n"},
	{"/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999\n"},
	{"/proc/sys/vm/max_map_count", "1048576\n"},
	{"/proc/sys/vm/overcommit_memory", "1\n"},
	{"/proc/sys/vm/swappiness", "0\n"},
	{"/sys/devices/system/cpu/online", "0\n"},
	{"/sys/devices/system/cpu/possible", "0\n"},
	{"/sys/devices/system/cpu/present", "0\n"},
	{"/sys/devices/system/cpu/cpu0/topology/core_id", "0\n"},
	{"/sys/devices/system/cpu/cpu0/topology/physical_package_id", "0\n"},
	{"/sys/kernel/mm/transparent_hugepage/defrag",
	 "always defer defer+madvise madvise [never]\n"},
	{"/sys/kernel/mm/transparent_hugepage/enabled", "always madvise [never]\n"},
	{"/sys/kernel/mm/transparent_hugepage/hpage_pmd_size", "2097152\n"}};

/* Finds the directory of the first `size` bytes of an absolute path, and creates the missing ones.
 */
static int make_directory(struct disk *disk, const char *path, size_t size,
			  struct inode **directory)
{
	*directory = disk->root;
	for (size_t at = strspn(path, "/"); at < size; at += strspn(path + at, "/")) {
		char name[NAME_MAX + 1] = "";
		size_t length = strcspn(path + at, "/");
		struct path found;
		if (length > NAME_MAX)
			return -ENAMETOOLONG;
		memcpy(name, path + at, length);
		at += length;
		int error = path_walk(*directory, NULL, name, PATH_FOLLOW, &found);
		if (error)
			return error;
		*directory = found.inode ? found.inode
					 : inode_add(found.directory, found.name,
						     found.directory->volume, S_IFDIR | 0755);
		if (!S_ISDIR((*directory)->mode))
			return -ENOTDIR;
	}
	return 0;
}

/* Creates the parents of a path, and finds its entry without following a link there. */
static int find_entry(struct disk *disk, const char *path, struct path *found)
{
	const char *name = strrchr(path, '/') + 1;
	struct inode *directory;
	int error = make_directory(disk, path, (size_t)(name - path), &directory);

	if (error || (error = path_walk(directory, NULL, *name ? name : ".", 0, found)))
		return error;
	return found->directory ? 0 : -EISDIR;
}

/* Adds a system file, which hides the host's. If the host's tree is in the way, for example with a
 * regular file /var, the file goes to /lost+found. */
static struct inode *add(struct disk *disk, const char *path, mode_t mode)
{
	struct path found;

	if (find_entry(disk, path, &found) != 0)
		return inode_add(disk->root, "lost+found", VOLUME_HOST, mode);
	return inode_add(found.directory, found.name, found.directory->volume, mode);
}

static void add_mount(struct disk *disk, const struct mount *mount)
{
	struct inode *inode = add(disk, mount->path, S_IFDIR | mount->permissions);

	inode->volume = mount->volume;
	if (mount->volume == VOLUME_PROC)
		proc_fill(inode);
}

static void add_device(struct disk *disk, const char *path, unsigned major, unsigned minor)
{
	add(disk, path, S_IFCHR | 0666)->device = makedev(major, minor);
}

static void add_uuid(struct text *out, const uint16_t bits[8])
{
	text_add(out, "%04x%04x-%04x-4%03x-8%03x-%04x%04x%04x\n", bits[0], bits[1], bits[2],
		 bits[3] & 0xfffu, bits[4] & 0xfffu, bits[5], bits[6], bits[7]);
}

static void generate_uuid(const struct inode *inode, struct process *reader, struct text *out)
{
	uint16_t bits[8] = {0};

	(void)inode;
	if (reader)
		machine_random(reader->machine, bits, sizeof(bits));
	add_uuid(out, bits);
}

void layout_create(struct disk *disk)
{
	disk->root = inode_new(disk, VOLUME_HOST, S_IFDIR | 0755);
	disk->root->parent = disk->root;
	disk->root->host_path = copy_text("/");
	for (size_t i = 0; i < COUNT(mounts); i++)
		add_mount(disk, &mounts[i]);
	for (size_t i = 0; i < COUNT(links); i++)
		text_add(&add(disk, links[i].path, S_IFLNK | 0777)->text, "%s", links[i].text);
	for (size_t i = 0; i < COUNT(texts); i++)
		text_add(&add(disk, texts[i].path, S_IFREG | 0444)->text, "%s", texts[i].text);
	library_cache_build(&add(disk, "/etc/ld.so.cache", S_IFREG | 0444)->text);
	add(disk, "/proc/sys/kernel/random/uuid", S_IFREG | 0444)->generate = generate_uuid;
	add_device(disk, "/dev/null", 1, DEVICE_NULL);
	add_device(disk, "/dev/zero", 1, DEVICE_ZERO);
	add_device(disk, "/dev/full", 1, DEVICE_FULL);
	add_device(disk, "/dev/random", 1, DEVICE_RANDOM);
	add_device(disk, "/dev/urandom", 1, DEVICE_URANDOM);
	add_device(disk, "/dev/tty", 5, 0);
}

void layout_add_assertions(struct disk *disk)
{
	add_device(disk, FILES_ASSERTIONS, DEVICE_ASSERTIONS_MAJOR, DEVICE_NULL);
}

void layout_reset_memory(struct disk *disk)
{
	for (size_t i = 0; i < COUNT(mounts); i++)
		if (mounts[i].volume == VOLUME_MEMORY)
			add_mount(disk, &mounts[i]);
}

/* Puts a file into /etc, unless an earlier boot or the scenario has done so. */
static void put_default(struct disk *disk, const char *name, const struct text *text)
{
	char path[32];
	struct path found;

	snprintf(path, sizeof(path), "/etc/%s", name);
	if (find_entry(disk, path, &found) == 0 && (!found.inode || found.inode->host_path))
		text_add(&add(disk, path, S_IFREG | 0444)->text, "%s",
			 text->size ? text->bytes : "");
}

void layout_boot(struct disk *disk, struct machine *machine)
{
	static const char *const names[] = {"hosts",     "resolv.conf", "nsswitch.conf",
					    "host.conf", "gai.conf",    "hostname"};
	struct text text = {0};
	uint16_t bits[8];

	for (size_t i = 0; i < COUNT(names); i++, text.size = 0) {
		net_etc_file(machine, names[i], &text);
		put_default(disk, names[i], &text);
	}
	machine_random(machine, bits, sizeof(bits));
	for (size_t i = 0; i < COUNT(bits); i++)
		text_add(&text, i + 1 < COUNT(bits) ? "%04x" : "%04x\n", bits[i]);
	put_default(disk, "machine-id", &text);
	free(text.bytes);
	add_uuid(&add(disk, "/proc/sys/kernel/random/boot_id", S_IFREG | 0444)->text, bits);
	text_add(&add(disk, "/proc/sys/kernel/hostname", S_IFREG | 0444)->text, "%s\n",
		 machine->config.hostname);
}

int layout_put(struct disk *disk, const char *path, const void *bytes, size_t size, mode_t mode)
{
	struct path found;
	int error = find_entry(disk, path, &found);

	if (error)
		return error;
	if (found.inode && S_ISDIR(found.inode->mode))
		return -EISDIR;
	struct inode *inode = inode_add(found.directory, found.name, found.directory->volume,
					S_IFREG | (mode & ALLPERMS));
	if (!inode_writable(inode)) {
		text_append(&inode->text, size ? bytes : "", size);
		return 0;
	}
	int fault = disk->error;
	disk->error = 0;
	error = (int)lesser(content_write(&inode->content, bytes, size, 0), 0);
	content_synced(&inode->content, disk->sequence);
	disk->error = fault;
	return error;
}

/* Whether the path lies below a private folder, and is none itself. */
static bool is_hidden(const char *path)
{
	bool hidden = false;

	for (size_t i = 0; i < COUNT(mounts); i++) {
		size_t size = strlen(mounts[i].path);
		if (strcmp(path, mounts[i].path) == 0)
			return false;
		hidden |= mounts[i].volume <= VOLUME_MEMORY &&
			  strncmp(path, mounts[i].path, size) == 0 && path[size] == '/';
	}
	return hidden;
}

/* The new parent folders have inode numbers of their own. Otherwise the numbers of the node's
 * files, and with them the whole run, would depend on where Ordeal was started. */
static void expose(struct disk *disk, const char *path)
{
	const uint64_t created = disk->inodes_created, first_parent = UINT64_C(1) << 51;
	struct inode *newest = inode_hold(disk->inodes); /* The path may replace its parent. */
	struct path found;

	if (is_hidden(path) && find_entry(disk, path, &found) == 0 &&
	    inode_writable(found.directory) && !(found.inode && found.inode->host_path))
		host_files_attach(found.directory, found.name, path);
	for (struct inode *inode = disk->inodes; inode != newest; inode = inode->older)
		if (!inode->host_path)
			inode->number = first_parent + disk->parents_created++;
	disk->inodes_created = created;
	inode_release(newest);
}

void layout_expose(struct disk *disk, const char *path)
{
	char *real = *path == '/' ? realpath(path, NULL) : NULL;

	if (!real)
		return;
	expose(disk, real);
	expose(disk, path);
	free(real);
}
