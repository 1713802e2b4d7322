/* See sweep_views.h. */
#include "sim/results/sweep/sweep_views.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"

/* A view with its own copy of the request, which may outlive the caller's. */
struct owned_view {
	struct sweep_view view; /* It is the first member, so that the list can hold its address. */
	struct sweep_metric metrics[2];
	json_t *texts; /* The copied strings. Equal lists describe equal views. */
};

static struct {
	char *identity; /* Of the file. */
	struct sweep_view shape, **views;
	size_t count, read; /* The first `read` views are filled. */
	unsigned passes;
} table;

static void free_view(struct owned_view *owned)
{
	sweep_data_free(&owned->view.data);
	json_decref(owned->texts);
	free(owned);
}

static void open_table(const char *path)
{
	struct stat status = {};

	(void)stat(path, &status); /* Reading the file reports any error. */
	char *identity = text_printf("%ju %ju %jd %jd.%09ld%s", (uintmax_t)status.st_dev,
				     (uintmax_t)status.st_ino, (intmax_t)status.st_size,
				     (intmax_t)status.st_ctim.tv_sec, status.st_ctim.tv_nsec,
				     status.st_ino ? "" : path);
	const bool is_open = table.identity && !strcmp(identity, table.identity);

	free(table.identity);
	table.identity = identity;
	if (is_open)
		return;
	while (table.count)
		free_view((struct owned_view *)table.views[--table.count]);
	table.read = 0;
	sweep_data_free(&table.shape.data);
	sweep_data_read(path, NULL, &(struct sweep_view *){&table.shape}, 1);
}

static const struct sweep_data *data_of(const struct sweep_view *view,
					char error[SWEEP_PLOT_ERROR_MAX])
{
	if (!view->error[0])
		return &view->data;
	memcpy(error, view->error, sizeof(view->error));
	return NULL;
}

const struct sweep_data *sweep_views_shape(const char *path, char error[SWEEP_PLOT_ERROR_MAX])
{
	open_table(path);
	return data_of(&table.shape, error);
}

/* Replaces a string, which may be NULL, with a copy in `texts`. */
static void keep_text(json_t *texts, const char **text)
{
	json_t *copy = *text ? memory_checked(json_string_nocheck(*text)) : json_null();

	json_array_append_new(texts, copy);
	*text = json_string_value(copy);
}

static struct owned_view *copy_request(const struct sweep_metric *const metrics[2],
				       const struct sweep_splits *splits)
{
	struct owned_view *owned = array_new(1, sizeof(*owned));

	owned->texts = json_array();
	for (unsigned i = 0; i < 2 && metrics[i]; i++) {
		struct sweep_metric *metric = &owned->metrics[i];

		*metric = *metrics[i];
		metric->title = metric->requested = NULL;
		owned->view.metrics[i] = metric;
		keep_text(owned->texts, &metric->name);
		keep_text(owned->texts, &metric->column);
		keep_text(owned->texts, &metric->series_key);
		for (unsigned split = 0; split < SPLITS; split++)
			keep_text(owned->texts, &metric->only.of[split]);
		json_array_append_new(owned->texts, json_boolean(metric->whole_series));
	}
	if (splits)
		owned->view.splits = *splits;
	for (struct sweep_split *split = owned->view.splits.list;
	     split < owned->view.splits.list + owned->view.splits.count; split++) {
		json_array_append_new(owned->texts,
				      json_pack("[i, i]", (int)split->kind, split->fixed));
		for (unsigned i = 0; i < split->value_count; i++)
			keep_text(owned->texts, &split->values[i]);
	}
	return owned;
}

/* Returns the index of the view, which is added if it is new. */
static size_t find_view(const char *path, const struct sweep_metric *const metrics[2],
			const struct sweep_splits *splits)
{
	struct owned_view *owned = copy_request(metrics, splits);

	assert(metrics[0]);
	open_table(path);
	for (size_t i = 0; i < table.count; i++)
		if (json_equal(owned->texts, ((struct owned_view *)table.views[i])->texts)) {
			free_view(owned);
			return i;
		}
	table.views = (struct sweep_view **)array_reserve((void *)table.views, table.count, 1,
							  sizeof(*table.views));
	table.views[table.count] = &owned->view;
	return table.count++;
}

void sweep_views_want(const char *path, const struct sweep_metric *const metrics[2],
		      const struct sweep_splits *splits)
{
	find_view(path, metrics, splits);
}

const struct sweep_data *sweep_views_get(const char *path,
					 const struct sweep_metric *const metrics[2],
					 const struct sweep_splits *splits,
					 char error[SWEEP_PLOT_ERROR_MAX])
{
	const size_t index = find_view(path, metrics, splits);

	if (!data_of(&table.shape, error))
		return NULL;
	if (index >= table.read) {
		sweep_data_read(path, &table.shape.data, table.views + table.read,
				table.count - table.read);
		table.read = table.count;
		table.passes++;
	}
	return data_of(table.views[index], error);
}

unsigned sweep_views_passes(void)
{
	return table.passes;
}
