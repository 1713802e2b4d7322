# Prints one row of the table of reports/figures.sh: a statistic of the input, with its 95%
# confidence interval, beside the published value.
#
# Input: one line per run, "VALUE CENSORED", in ascending order. The variables point, metric,
# statistic, published and required are the columns of scenarios/papers/published.csv.
# Exit status: 1 if a required comparison fails, and 2 without input.

{
	value[++count] = metric ~ /_ns$/ ? $1 / 1e6 : $1
	censored[count] = $2
	any_censored += $2
}

function choose(n, k) {
	return k ? choose(n - 1, k - 1) * n / k : 1
}

# Ongaro 2014, chapter 9: the probability of a split vote with s of n servers available. The latency
# l is a fraction of the timeout range.
function split_rate(s, n, l,    k, sum) {
	for (k = s - int(n / 2); k <= s; k++)
		sum += choose(s, k) * l ^ k * (1 - l) ^ (s - k)
	return sum
}

# The prediction for a point of raft-split-votes.yaml, such as "4 of 5 / 10ms". Its timeout range is
# 100ms. The thesis starts the timers when the last heartbeat is sent, so the time adds one latency.
function formula(    word, l, p) {
	split(point, word, " ")
	l = word[5] / 100
	p = split_rate(word[1], word[3], l)
	if (statistic == "split")
		return 100 * p
	if (metric == "failover_terms")
		return 1 / (1 - p)
	return 100 * ((1 + 1 / (word[1] + 1) + l) / (1 - p) + l - 1 / 4 + l)
}

function clamp(rank) {
	return rank < 1 ? 1 : rank > count ? count : rank
}

# The nearest rank, and the order statistics that bound it (normal approximation of the binomial).
function quantile(q,    margin, rank) {
	margin = 1.96 * sqrt(count * q * (1 - q))
	rank = clamp(int(count * q + 0.999999))
	measured = value[rank]
	bound = censored[rank]
	low = value[clamp(int(count * q - margin))]
	high = value[clamp(int(count * q + margin) + 2)]
}

function mean(    i, squares, margin) {
	for (i = 1; i <= count; i++)
		measured += value[i] / count
	for (i = 1; i <= count; i++)
		squares += (value[i] - measured) ^ 2
	margin = count > 1 ? 1.96 * sqrt(squares / (count - 1) / count) : 0
	bound = any_censored
	low = measured - margin
	high = measured + margin
}

# The percentage of runs with more than one term, and its Wilson score interval. All 12 rates must
# agree, so their intervals are simultaneous: z is the normal quantile for 5% / 12 (Bonferroni).
function split_votes(    i, splits, z, z2, margin) {
	for (i = 1; i <= count; i++)
		splits += value[i] > 1
	z = 2.865
	z2 = z ^ 2
	margin = z * sqrt(splits * (count - splits) / count + z2 / 4)
	measured = 100 * splits / count
	low = splits ? 100 * (splits + z2 / 2 - margin) / (count + z2) : 0
	high = 100 * (splits + z2 / 2 + margin) / (count + z2)
}

function show(x) {
	return sprintf(x >= 100 ? "%.0f" : x >= 10 ? "%.1f" : x >= 0.01 || !x ? "%.2f" : "%.3f", x)
}

function label() {
	if (metric == "failover_terms")
		return statistic == "split" ? "split votes (%)" : "mean terms"
	if (metric == "throughput")
		return "requests/s"
	return (metric ~ /^latency/ ? "latency" : metric ~ /^outage/ ? "outage" : statistic) " (ms)"
}

END {
	if (!count)
		exit 2
	if (statistic == "mean")
		mean()
	else if (statistic == "split")
		split_votes()
	else
		quantile(statistic == "median" ? 0.5 : substr(statistic, 2) / 100)
	if (published == "formula")
		published = formula()
	error = 100 * (measured - published) / published
	inside = !bound && low <= published + 0 && published + 0 <= high
	near = !bound && error >= -10 && error <= 10
	text = bound ? "over " show(measured) : show(measured) " (" show(low) " to " show(high) ")"
	printf "| %-15s | %-15s | %9s | %-22s | %s |\n", point, label(), show(published + 0), text,
		bound ? "censored" : inside ? "in interval" : \
		sprintf(near ? "%+.0f%%" : "**no**: %+.0f%%", error)
	exit (required == "interval" && !inside) || \
		(required ~ /%$/ && (bound || error ^ 2 > required ^ 2))
}
