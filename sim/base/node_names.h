/*
 * Ordeal's first node is n1, but a program may call it n0. Results store Ordeal's names, and text
 * for people is translated when it is printed. Text in double quotes or backticks and paths belong
 * to the program, and are never translated.
 */
#ifndef SIM_BASE_NODE_NAMES_H
#define SIM_BASE_NODE_NAMES_H

/* Returns a copy of `text`, in which n1 is n0, n2 is n1 and so on if `from_zero` is set. The
 * caller frees it. */
char *node_names_translate(const char *text, bool from_zero);

/* Returns a copy of one line of a program's text that can be part of a translated sentence. It is
 * in backticks only if that is necessary. The caller frees it. */
char *node_names_protect(const char *line);

#endif
