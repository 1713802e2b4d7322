/* Reads the object files of the command under test, which make lists in objects.txt beside it. */
#ifndef TESTS_TREE_OBJECTS_H
#define TESTS_TREE_OBJECTS_H

/* Calls `visit` for each symbol, with its object's path in the source tree and its type in nm. */
void objects_visit_symbols(void (*visit)(const char *source, const char *name, char type));

#endif
