/* Proposes a setting only if the file's value, or the values that fuzzing would sample, contradict
 * a measurement. A key in the file is no longer sampled, so needless advice narrows the search. */
#include <stdlib.h>

#include "sim/calibrate/internal.h"
#include "sim/run/requests/health.h"

json_t *calibrate_server(const struct calibration *state, unsigned group)
{
	if (!state->scenario->traits.configurable)
		return NULL;
	return settings_of_group(state->scenario->server->settings, group);
}

/* Rounds up to whole seconds. */
static json_t *seconds(nanoseconds time)
{
	return json_sprintf("%" PRId64 "s", (time + SECOND - 1) / SECOND);
}

void calibrate_advise_server(struct calibration *state, const char *key, json_t *value)
{
	const struct scenario *scenario = state->scenario;
	char *path = tree_path_find(scenario->server->groups[scenario->workload.group].written, key)
			     ? text_printf("cluster.%s.server.%s", asked_group(scenario)->name, key)
			     : text_printf("server.%s", key);

	calibrate_set(state->base, "%s: %s", path, json_string_value(value));
	put(state->settings, path, value);
	free(path);
}

void calibrate_note_outage(struct calibration *state, nanoseconds outage)
{
	state->outage = greater(state->outage, outage);
	if (state->scenario->traits.configurable &&
	    state->outage > scenario_patience(state->scenario))
		calibrate_advise_server(state, "timeout",
					seconds(lesser(state->outage, 1800 * SECOND)));
}

void calibrate_advise_load(struct calibration *state, nanoseconds period)
{
	/* A sampled rate needs a capacity of SAMPLED_RATE. The proposal is capacity / HEADROOM. */
	enum { SAMPLED_RATE = 100, HEADROOM = 4 };
	const struct workload_setup *load = &state->scenario->workload;
	const bool is_sampled = !tree_path_find(state->file, "workload.arrival") &&
				!tree_path_find(state->file, "workload.think") &&
				!load->script_count;
	const bool is_open = load->arrival != ARRIVAL_CLOSED;

	put(state->row, "declared",
	    is_open ? json_sprintf("%.1f/s", (double)SECOND / (double)load->interval)
		    : json_string(is_sampled ? "sampled" : "closed loop"));
	if (is_sampled ? period > SECOND / SAMPLED_RATE : is_open && load->interval < 2 * period) {
		const int64_t per_second = SECOND / HEADROOM / period;

		put(state->settings, "workload.rate",
		    per_second ? json_sprintf("%" PRId64 "/s", per_second)
			       : json_sprintf("1/%s", SHOWN(HEADROOM * period)));
		if (is_sampled)
			put_text(state->settings, "workload.arrival", "poisson");
	}
}

/* Fuzzing scales its delays to the shortest timeout. A failover cannot be faster than that, and a
 * randomized timeout is often up to twice its minimum. */
static void check_shortest_timeout(struct calibration *state)
{
	const struct system_traits *traits = &state->scenario->traits;
	const nanoseconds stated = health_shortest_timeout(state->scenario);
	const bool is_declared = traits->out_of_process && !traits->fixed_environment;

	if (!is_declared || !state->detection || state->detection >= stated)
		return;
	const int64_t milliseconds = greater(state->detection / 2 / MILLISECOND, 1);

	calibrate_report(state, WARNING,
			 "the longest recovery took %s; a failover took only %s, but "
			 "`shortest_timeout` is %s",
			 SHOWN(state->outage), SHOWN(state->detection), SHOWN(stated));
	if (traits->configurable)
		calibrate_advise_server(state, "shortest_timeout",
					json_sprintf("%" PRId64 "ms", milliseconds));
}

void calibrate_check_timeout(struct calibration *state)
{
	const struct scenario *scenario = state->scenario;
	const json_t *server = calibrate_server(state, scenario->workload.group);
	const nanoseconds patience = scenario_patience(scenario);
	const nanoseconds stated = server ? json_get_integer(server, "timeout") : patience;
	/* A protocol declares its timers exactly, and a recovery may take several of them. */
	const nanoseconds allowed = (server ? 1 : 4) * patience;
	const bool is_short = state->outage > allowed;

	put_text(state->row, "declared", SHOWN(stated));
	put(state->row, "time", json_integer(state->outage));
	calibrate_report(state, is_short ? WARNING : PASSED, "the longest recovery took %s",
			 SHOWN(state->outage));
	if (!is_short && state->outage > stated)
		put(state->row, "hint",
		    json_sprintf("a recovery may take %s, because %s", SHOWN(allowed),
				 server ? "TCP retransmissions add to the timeout"
					: "it can need several timeouts"));
	if (is_short && !scenario->traits.black_box)
		put_text(state->row, "hint", "raise the timeout that the protocol declares");
	/* Its default would grow with `timeout`, and so would the sampled delays. */
	if (is_short && server && !json_get_integer(server, "shortest_timeout")) {
		calibrate_advise_server(state, "shortest_timeout",
					json_string(SHOWN(greater(stated / 2, MILLISECOND))));
		put_text(state->row, "hint",
			 "`shortest_timeout` is only a cautious bound; set it to the server's "
			 "shortest election or peer timeout, if you know that");
	}
	check_shortest_timeout(state);
	if (scenario->workload.timeout < 4 * state->latency)
		put(state->settings, "workload.timeout",
		    seconds(greater(state->client_timeout, state->outage)));
}

void calibrate_check_duration(struct calibration *state)
{
	/* The load of a run should last for this many of the longest recovery. */
	enum { RECOVERIES = 4 };
	const struct scenario *scenario = state->scenario;
	const bool has_faults = scenario->fault_count || scenario->nemesis_count;
	const bool has_heal = tree_path_find(state->file, "run.heal");
	const bool is_fixed = tree_path_find(state->file, "run.duration") || has_heal ||
			      has_faults || scenario->workload.starts || scenario->warmup;
	const nanoseconds patience = scenario_patience(scenario);
	const nanoseconds needed = greater(state->boot, scenario->workload.starts) +
				   greater(RECOVERIES * state->outage, 2 * patience);
	/* A sampled length follows the timeout, which the advice corrects only for a server. */
	const bool is_short = is_fixed ? scenario->heal < needed
				       : !scenario->traits.configurable &&
						 state->outage > RECOVERIES * patience;

	put_text(state->row, "declared", is_fixed ? SHOWN(scenario->heal) : "sampled");
	put(state->row, "time", json_integer(needed));
	calibrate_report(state, is_short ? WARNING : PASSED, "a run with %d recoveries needs %s",
			 RECOVERIES, SHOWN(needed));
	if (is_short)
		put(state->settings, "run.duration",
		    seconds(needed + scenario->duration - scenario->heal));
	if (is_short && has_heal)
		put(state->settings, "run.heal", seconds(needed));
	if (has_faults)
		put_text(state->row, "hint", "without `faults` and `nemesis`, the search is wider");
}
