/* The matching of two versions' declarations, and the conversion of their messages and options. */
#include "tests/tests.h"

#include "sim/world/core/pcg.h"
#include "sim/world/versions/versions.h"
#include "tests/samples.h"

enum { FIELDS_MAX = 6, BODY_MAX = 8 * FIELDS_MAX, TYPES = 8 };

static const char *const names[] = {"a", "b", "c", "d", "e", "f", "g", "h"};
static const char *const other_names[] = {"A", "B", "C", "D", "E", "F", "G", "H"};
static char why[VERSIONS_WHY_MAX];

/* Options may be NULL. The result is valid until the next call. */
static const struct versions *match(const struct protocol *new, const struct protocol *old,
				    const void *new_options, const void *old_options)
{
	static const struct versions *last;

	if (last)
		free(last->invariants);
	free((void *)(uintptr_t)last);
	why[0] = '\0';
	last = versions_match((const struct protocol *[]){new, old},
			      (const void *[]){new_options, old_options}, why);
	return last;
}

/* ---- Fields ---------------------------------------------------------------------------------- */

struct random_layout {
	unsigned count;
	struct field fields[FIELDS_MAX + 1];
	size_t size;
};

static void generate_layout(struct pcg32 *pcg, struct random_layout *layout)
{
	*layout = (struct random_layout){.count = 1 + pcg32_below(pcg, FIELDS_MAX)};
	for (unsigned i = 0; i < layout->count; i++) {
		layout->fields[i] = (struct field){
			names[pcg32_below(pcg, TYPES)], (uint16_t)layout->size,
			(uint16_t)(1U << pcg32_below(pcg, 4)), FIELD_NUMBER};
		layout->size += layout->fields[i].width;
	}
}

static uint64_t value_of(const struct field *field, const uint8_t *body)
{
	uint64_t value = 0;

	for (unsigned byte = field->width; byte-- > 0;)
		value = value * 256 + body[field->offset + byte];
	return value;
}

/* The oracle sends a list of numbers. The receiver takes those that it expects, modulo their width.
 */
static void check_part(const struct random_layout *from, const uint8_t *sent,
		       const struct random_layout *to, const uint8_t *received)
{
	for (unsigned i = 0; i < to->count; i++) {
		const uint64_t value = i < from->count ? value_of(&from->fields[i], sent) : 0;
		const unsigned bits = 8U * to->fields[i].width;

		EQUAL(value_of(&to->fields[i], received),
		      bits == 64 ? value : value % (UINT64_C(1) << bits));
	}
}

static void fields_travel_by_position(void)
{
	enum { ELEMENTS = 2 };

	for (unsigned n = 0; n < samples_count(300, 3000, 30000); n++) {
		struct pcg32 pcg = pcg32_seeded(samples_seed(n), 0);
		struct random_layout fixed[VERSIONS], element[VERSIONS];
		struct message_type type[VERSIONS];
		uint8_t sent[(1 + ELEMENTS) * BODY_MAX], received[sizeof(sent)] = {0};

		for (unsigned v = 0; v < VERSIONS; v++) {
			generate_layout(&pcg, &fixed[v]);
			generate_layout(&pcg, &element[v]);
			type[v] = (struct message_type){.size = fixed[v].size,
							.fields = fixed[v].fields,
							.element = element[v].size,
							.element_fields = element[v].fields};
		}
		for (size_t i = 0; i < sizeof(sent); i++)
			sent[i] = (uint8_t)pcg32_next(&pcg);
		versions_recode(&type[0], sent, &type[1], received, ELEMENTS);
		check_part(&fixed[0], sent, &fixed[1], received);
		for (unsigned i = 0; i < ELEMENTS; i++)
			check_part(&element[0], sent + fixed[0].size + i * element[0].size,
				   &element[1], received + fixed[1].size + i * element[1].size);
		CU_ASSERT(versions_same_layout(&type[0], &type[0]));
		if (versions_same_layout(&type[0], &type[1]))
			CU_ASSERT(!memcmp(sent, received,
					  fixed[0].size + ELEMENTS * element[0].size));
	}
}

static void a_field_may_replace_padding(void)
{
	const struct message_type old = {
		.size = 16,
		.fields = (const struct field[]){{"ok", 0, 1, FIELD_FLAG},
						 {"unused", 1, 7, FIELD_BYTES},
						 {"index", 8, 8, FIELD_NUMBER},
						 {0}}};
	const struct message_type new = {
		.size = 24,
		.fields = (const struct field[]){{"ok", 0, 1, FIELD_FLAG},
						 {"hint", 1, 1, FIELD_FLAG},
						 {"unused", 2, 6, FIELD_BYTES},
						 {"index", 8, 8, FIELD_NUMBER},
						 {"term", 16, 8, FIELD_NUMBER},
						 {0}}};
	const uint8_t sent[24] = {1, [8] = 42};
	uint8_t received[24] = {0};

	versions_recode(&old, sent, &new, received, 0);
	CU_ASSERT(!memcmp(sent, received, sizeof(sent)));
}

/* ---- Rows ------------------------------------------------------------------------------------ */

/* Generates an edit whose meaning is known, and checks that the matching recovers it. */
static void check_random_edit(struct pcg32 *pcg)
{
	enum { REORDER, RENAME, REMOVE, EDITS };
	const unsigned edit = pcg32_below(pcg, EDITS), count = 1 + pcg32_below(pcg, TYPES);
	struct message_type all[TYPES + 1] = {0}, edited[TYPES + 1] = {0};
	unsigned origin[TYPES], kept = 0;

	for (unsigned i = 0; i < count; i++) {
		const unsigned place = edit == REORDER ? pcg32_below(pcg, kept + 1) : kept;
		const bool is_hit = pcg32_below(pcg, 3) == 0;

		all[i].name = names[i];
		if (edit == REMOVE && is_hit)
			continue;
		origin[kept] = i;
		origin[kept++] = origin[place];
		origin[place] = i;
		edited[kept - 1] = edited[place];
		edited[place].name = edit == RENAME && is_hit ? other_names[i] : names[i];
	}
	const struct protocol full = {.messages = all}, other = {.messages = edited};
	const struct versions *versions = match(&full, &other, NULL, NULL);

	CU_ASSERT_FATAL(versions != NULL);
	for (unsigned row = 0; row < kept; row++)
		EQUAL(versions->common_row[LIST_MESSAGES][row], origin[row]);
	versions = match(&other, &full, NULL, NULL);
	CU_ASSERT_FATAL(versions != NULL);
	for (unsigned row = 0; row < kept; row++)
		EQUAL(versions->base_row[LIST_MESSAGES][row], origin[row]);
	for (unsigned row = kept; row < count; row++) /* These exist only in the base. */
		CU_ASSERT_STRING_EQUAL(versions->table[VERSION_NEW].messages[row].name,
				       names[versions->base_row[LIST_MESSAGES][row]]);
	CU_ASSERT(!versions->table[VERSION_NEW].messages[count].name);
}

static void rows_are_matched_after_an_edit(void)
{
	for (unsigned n = 0; n < samples_count(300, 3000, 30000); n++) {
		struct pcg32 pcg = pcg32_seeded(samples_seed(n), 1);

		check_random_edit(&pcg);
	}
}

#define MESSAGES(...)                                                                              \
	{                                                                                          \
		.messages = (const struct message_type[])                                          \
		{                                                                                  \
			__VA_ARGS__,                                                               \
			{                                                                          \
				0                                                                  \
			}                                                                          \
		}                                                                                  \
	}
#define OPTIONS(...)                                                                               \
	{                                                                                          \
		.options = (const struct option[])                                                 \
		{                                                                                  \
			__VA_ARGS__,                                                               \
			{                                                                          \
				0                                                                  \
			}                                                                          \
		}                                                                                  \
	}

static void a_renaming_may_follow_an_insertion(void)
{
	const struct protocol old = MESSAGES({.name = "a"}, {.name = "b"});
	const struct protocol new = MESSAGES({.name = "added"}, {.name = "a"}, {.name = "renamed"});
	const struct versions *versions = match(&new, &old, NULL, NULL);

	CU_ASSERT_FATAL(versions != NULL);
	EQUAL(versions->common_row[LIST_MESSAGES][1], 2);
	EQUAL(versions->base_row[LIST_MESSAGES][0], NO_ROW);
}

static void one_renamed_type_may_move(void)
{
	const struct protocol old = MESSAGES({.name = "a"}, {.name = "b"});
	const struct protocol new = MESSAGES({.name = "renamed"}, {.name = "a"});
	const struct versions *versions = match(&new, &old, NULL, NULL);

	CU_ASSERT_FATAL(versions != NULL);
	EQUAL(versions->common_row[LIST_MESSAGES][1], 0);
}

static void an_error_names_the_difference(void)
{
	const struct protocol plain = MESSAGES({.name = "Ping"}, {.name = "Data", .element = 1});
	const struct protocol moved = MESSAGES(
		{.name = "Data", .element = 1},
		{.name = "Probe",
		 .size = 1,
		 .fields = (const struct field[]){{"n", 0, 1, FIELD_NUMBER}, {0}}});
	const struct protocol array = MESSAGES({.name = "Ping"}, {.name = "Data", .element = 8});
	const struct protocol flag = OPTIONS({.name = "batch", .kind = OPT_FLAG});
	const struct protocol number = OPTIONS({.name = "batch", .kind = OPT_COUNT});

	CU_ASSERT(!match(&moved, &plain, NULL, NULL));
	CONTAINS(why, "Ping");
	CONTAINS(why, "Probe");
	CU_ASSERT(!match(&array, &plain, NULL, NULL));
	CONTAINS(why, "Data");
	CU_ASSERT(!match(&flag, &number, NULL, NULL));
	CONTAINS(why, "batch");
	CU_ASSERT(!match(&(struct protocol){.shards = true}, &(struct protocol){0}, NULL, NULL));
	CONTAINS(why, "shards");
}

/* ---- Options --------------------------------------------------------------------------------- */

static void options_keep_their_meaning(void)
{
	struct values {
		int64_t first, second, third;
	};
	const struct protocol new = OPTIONS(
		{.name = "batch", .kind = OPT_COUNT, .offset = 0, .max = 100},
		{.name = "reads",
		 .kind = OPT_CHOICE,
		 .offset = 8,
		 .choices = (const char *const[]){"log", "index", "lease", NULL}});
	const struct protocol old = OPTIONS(
		{.name = "gone", .kind = OPT_COUNT, .offset = 0},
		{.name = "reads",
		 .kind = OPT_CHOICE,
		 .offset = 8,
		 .choices = (const char *const[]){"log", "lease", NULL}},
		{.name = "batch", .kind = OPT_COUNT, .offset = 16, .min = 1, .max = 10});
	struct protocol sized = old;
	const struct values new_defaults = {64, 0, 0}, old_defaults = {7, 0, 5};
	const struct values cases[][VERSIONS] = {
		{{64, 0, 0}, {7, 0, 5}}, {{3, 2, 0}, {7, 1, 3}}, {{99, 1, 0}, {7, 0, 10}}};

	sized.options_size = sizeof(struct values);
	const struct versions *versions = match(&new, &sized, &new_defaults, &old_defaults);

	CU_ASSERT_FATAL(versions != NULL);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct values base;

		versions_base_options(versions, &cases[i][VERSION_NEW], &base);
		CU_ASSERT(!memcmp(&base, &cases[i][VERSION_OLD], sizeof(base)));
	}
}

CU_TestInfo versions_tests[] = {
	{"fields travel by position", fields_travel_by_position},
	{"a field may replace padding", a_field_may_replace_padding},
	{"rows are matched after a reordering, renaming or removal",
	 rows_are_matched_after_an_edit},
	{"a renaming may follow an insertion", a_renaming_may_follow_an_insertion},
	{"one renamed type may move", one_renamed_type_may_move},
	{"an error names the difference", an_error_names_the_difference},
	{"options keep their meaning, or else the base's default", options_keep_their_meaning},
	CU_TEST_INFO_NULL,
};
