/* Dates as spreadsheets, dashboards and logs write them. */
#ifndef SIM_TABLES_DATES_H
#define SIM_TABLES_DATES_H

/* Parses a date with an optional time and zone into seconds since 1970. `day_first` selects the
 * meaning of a date such as 01/02/2024. */
bool table_parse_any_date(const char *text, bool day_first, long double *seconds);

#endif
