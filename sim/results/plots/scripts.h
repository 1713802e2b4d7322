/*
 * The gnuplot scripts of reports/, as the build turns them into C (reports/embed.awk): lists of
 * lines, ended by NULL.
 */
#ifndef SIM_RESULTS_SCRIPTS_H
#define SIM_RESULTS_SCRIPTS_H

extern const char *const script_style[];
extern const char *const script_latency[];
extern const char *const script_availability[];
extern const char *const script_leaders[];
extern const char *const script_transactions[];
extern const char *const script_ribbon[];
extern const char *const script_cdf[];
extern const char *const script_messages[];
extern const char *const script_load[];
extern const char *const script_blocked[];
extern const char *const script_survival[];
extern const char *const script_curves[];
extern const char *const script_heatmap[];
extern const char *const script_tail[];
extern const char *const script_nothing[];

#endif
