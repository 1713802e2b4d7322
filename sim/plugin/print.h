/*
 * A plug-in's printf() and its relatives. They write to the trace, whichever stream they are given.
 * The loader binds only the plug-in's imports to them, so Ordeal's own output is not affected.
 */
#ifndef SIM_PLUGIN_PRINT_H
#define SIM_PLUGIN_PRINT_H

#include <stdint.h>

/* Returns the address of the replacement for libc's function `name`, or 0 if there is none. */
uintptr_t plugin_print_function(const char *name);

#endif
