/* The numbers of releases, and the key `release`. A patch release changes no default or metric. */
#ifndef SIM_SCENARIO_STORED_RELEASE_H
#define SIM_SCENARIO_STORED_RELEASE_H

/* A later release has a greater number, and none has 0. */
#define RELEASE(major, minor) (1000U * (major) + (minor))

/* Returns the number of a text such as "1.10.0", or 0 if it is invalid or NULL. */
unsigned release_number(const char *text);
unsigned release_current(void);
/* Returns whether a release accepted ambiguous tables and names, which its files may still have. */
static inline bool release_was_tolerant(unsigned number)
{
	return number && number < RELEASE(2, 0);
}
struct node;
/* Returns the number of a scenario's or a sweep's key `release`, or 0. `root` may be NULL. */
unsigned release_of_tree(const struct node *root);
enum { RELEASE_TEXT_MAX = 16 };
/* Writes a text that has this number, and returns it. */
const char *release_text(unsigned number, char text[RELEASE_TEXT_MAX]);

#endif
