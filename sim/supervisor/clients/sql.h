/* The executable of sim/sql, which the Makefile embeds. */
#ifndef SIM_SUPERVISOR_CLIENTS_SQL_H
#define SIM_SUPERVISOR_CLIENTS_SQL_H

#include <stddef.h>

extern const unsigned char sql_program[];
extern const size_t sql_program_size;

#endif
