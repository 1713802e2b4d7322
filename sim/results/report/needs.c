/* Says whether ext4 and XFS, with their default options, can do what the simulated disks did. */
#include <assert.h>

#include "sim/results/report/parts.h"
#include "sim/supervisor/files/files.h"

enum { POSIX_NAMES = FILES_EFFECTS, LYING_SYNC, ROT, READ_ERROR, FULL_DISK, METADATA_ERROR, NEEDS };
enum { PLACES_SHOWN = 3 };

#define EXT4_GUIDE  "Linux, Documentation/admin-guide/ext4.rst"
#define EXT4_SOURCE "Linux, fs/ext4/inode.c"
#define CACHE_GUIDE "Linux, Documentation/block/writeback_cache_control.rst"
#define REBELLO     "Rebello et al., \"Can Applications Recover from fsync Failures?\", ATC 2020"

static const struct need {
	bool is_doubtful;
	const char *behaviour, *answer, *source;
} needs[NEEDS] = {
	[FILES_LOST_DATA] = {false, "a power cut loses unsynced data",
			     "Yes, until the kernel writes it back.",
			     EXT4_GUIDE ", commit; fsync(2)"},
	[FILES_LOST_NAME] = {false, "a power cut loses an unsynced creation, rename or removal",
			     "Yes, until the next commit of the journal.",
			     EXT4_GUIDE ", commit; fsync(2)"},
	[FILES_LOST_OLD_NAME] = {true,
				 "a power cut loses a directory operation that is over 5 s old",
				 "Only XFS, for up to 30 s. ext4 commits every 5 s.",
				 EXT4_GUIDE ", commit; fs.xfs.xfssyncd_centisecs"},
	[FILES_LOST_COMMITTED_NAME] =
		{true,
		 "a power cut loses a directory operation despite a later sync of another file",
		 "Unlikely. Both commit whole transactions, but promise only the synced file.",
		 "fsync(2)"},
	[FILES_LOST_FLUSHED_DATA] =
		{true,
		 "a power cut loses an O_DIRECT overwrite despite a later sync of another file",
		 "Only on two devices, or for the first write to preallocated space. A sync "
		 "flushes its device's whole cache.",
		 CACHE_GUIDE},
	[FILES_LOST_REPLACEMENT] =
		{false, "a rename over another file survives without the unsynced data",
		 "On ext4 during writeback, which the rename only starts. Not established for XFS.",
		 EXT4_SOURCE ", ext4_alloc_da_blocks"},
	[FILES_ZEROED_APPEND] = {false, "an append survives a power cut as zeros",
				 "On ext4 during writeback, with its default dioread_nolock. Not "
				 "established for XFS.",
				 EXT4_SOURCE ", ext4_map_blocks and mpage_map_and_submit_extent"},
	[FILES_TORN_PAGE] = {true, "a power cut tears a write within a 4 KiB page",
			     "Only on a device whose atomic writes are smaller than 4 KiB.",
			     "Linux, Documentation/ABI/stable/sysfs-block, physical_block_size"},
	[FILES_FAILED_SYNC] = {true, "the sync of a file fails, and the file system stays writable",
			       "Only if the write of a data block fails. After an error in the "
			       "journal, both refuse further changes.",
			       REBELLO},
	[FILES_FAILED_DIRECTORY_SYNC] =
		{true, "the sync of a directory fails, and the file system stays writable",
		 "Not after a device's write error: both then refuse further changes.", REBELLO},
	[POSIX_NAMES] =
		{true, "directory operations persist in any order (file_system: posix)",
		 "No. Their journals keep the order. Try again with file_system: journaled.",
		 "Linux documentation, \"Journal (jbd2)\" and \"XFS Logging Design\""},
	[LYING_SYNC] = {true, "a sync succeeds, but makes nothing durable",
			"Only on a device that ignores flushes.", CACHE_GUIDE},
	[ROT] = {false, "a file is silently damaged", "Yes. Both checksum only metadata.",
		 "Linux, Documentation/filesystems/ext4/checksums.rst; mkfs.xfs(8), crc"},
	[READ_ERROR] = {false, "a read fails", "Yes, if it reaches a faulty device.", "read(2)"},
	[FULL_DISK] = {false, "the disk is full", "Yes.", "write(2), ENOSPC"},
	[METADATA_ERROR] = {true, "a change of metadata fails, and the file system stays writable",
			    "Only if a read of metadata fails, or for lack of space. After an "
			    "error in the journal, both refuse further changes.",
			    "Linux man-pages: ENOSPC in rename, and EIO in unlink and truncate"}};

static unsigned need_of_step(const struct report *report, const json_t *step)
{
	const json_t *disk = json_object_get(report_disks(report, RECORDER_BOOT),
					     json_get_text(step, "node"));
	const unsigned effect = (unsigned)json_get_integer(step, "effect");

	assert(effect < FILES_EFFECTS);
	if (effect >= FILES_LOST_NAME && effect <= FILES_LOST_COMMITTED_NAME &&
	    strcmp(json_get_text_or(disk, "file_system", ""), "posix") == 0)
		return POSIX_NAMES;
	return effect;
}

/* Returns a new object whose keys are the files or the faults with this behaviour. */
static json_t *places_of(const struct report *report, unsigned need)
{
	static const unsigned of_fault[FAULT_KINDS] = {[FAULT_LYING_SYNC] = LYING_SYNC,
						       [FAULT_ROT] = ROT,
						       [FAULT_READ_ERROR] = READ_ERROR,
						       [FAULT_FULL_DISK] = FULL_DISK,
						       [FAULT_METADATA_ERROR] = METADATA_ERROR};
	struct world *world = report->run->world;
	json_t *places = json_object(), *step;
	char fault[FAULT_TEXT_MAX];
	size_t index;

	json_array_foreach(json_object_get(report->record, "steps"), index,
			   step) if (step_is(step, "effect") && need_of_step(report, step) == need)
		json_object_set(places, json_get_text(step, "path"), json_true());
	for (unsigned i = 0; need >= LYING_SYNC && i < faults_count(world); i++)
		if (of_fault[faults_fault(world, i)->kind] == need &&
		    report_has_fault(report, faults_state(world, i)))
			json_object_set(places, faults_describe(world, i, fault), json_true());
	return places;
}

void needs_write(FILE *out, const struct report *report)
{
	for (unsigned i = 0; i < NEEDS; i++) {
		json_t *places = places_of(report, i), *value;
		const char *place;
		size_t count = 0;

		json_object_foreach (places, place, value) {
			if (count++ == 0)
				fprintf(out, "%s:\n", needs[i].behaviour);
			if (count <= PLACES_SHOWN + 1)
				fprintf(out, "  %s\n", count <= PLACES_SHOWN ? place : "...");
		}
		if (count)
			fprintf(out, "  On default ext4 or XFS? %s\n  Source: %s\n",
				needs[i].answer, needs[i].source);
		json_decref(places);
	}
}

json_t *needs_caveats(const struct report *report)
{
	json_t *caveats = json_array();

	for (unsigned i = 0; i < NEEDS; i++) {
		json_t *places = places_of(report, i);

		if (needs[i].is_doubtful && json_object_size(places))
			json_array_append_new(caveats, json_string(needs[i].behaviour));
		json_decref(places);
	}
	return caveats;
}
