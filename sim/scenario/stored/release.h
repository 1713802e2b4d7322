/* The numbers of releases, and the key `release`. A patch release changes no default or metric. */
#ifndef SIM_SCENARIO_STORED_RELEASE_H
#define SIM_SCENARIO_STORED_RELEASE_H

/* A later release has a greater number, and none has 0. */
#define RELEASE(major, minor) (1000U * (major) + (minor))

/* Returns the number of a text such as "1.10.0", or 0 if it is invalid or NULL. */
unsigned release_number(const char *text);
unsigned release_current(void);
enum { RELEASE_TEXT_MAX = 16 };
/* Writes a text that has this number, and returns it. */
const char *release_text(unsigned number, char text[RELEASE_TEXT_MAX]);

#endif
